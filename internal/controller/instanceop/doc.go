// SPDX-License-Identifier: Apache-2.0

// Package instanceop holds the writes to one instance, its pod or its PVC that several controllers make. The callers
// decide when to make them.
package instanceop
