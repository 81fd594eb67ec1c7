// SPDX-License-Identifier: Apache-2.0

// Package resize decides how the CPU and memory of a running pod change in place. It is pure.
//
// mysqld must never be sized for more memory than its container has. So the container grows before the buffer pool, and
// the buffer pool shrinks before the container.
package resize
