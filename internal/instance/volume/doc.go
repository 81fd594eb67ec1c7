// SPDX-License-Identifier: Apache-2.0

// Package volume checks whether a volume is writable and how much space it has left. mysqld cannot be asked for this:
// with a stalled disk it keeps answering from memory.
package volume
