// SPDX-License-Identifier: Apache-2.0

// Package oversize keeps a statement that got one primary OOM-killed from killing the next (ADR 0088). MySQL cannot
// interrupt every statement, and clients retry. So the primary tells its members the size of such a statement while it
// still runs, and those that then lose the primary refuse statements of that size for a time.
package oversize
