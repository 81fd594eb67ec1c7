// SPDX-License-Identifier: Apache-2.0

// Package check decides whether a server can be imported, and by which method.
package check
