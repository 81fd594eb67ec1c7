// SPDX-License-Identifier: Apache-2.0

// Package partition tells an open primary when a successor may be opening on the other side of a network partition
// (ADR 0097).
package partition
