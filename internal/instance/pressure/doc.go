// SPDX-License-Identifier: Apache-2.0

// Package pressure keeps an instance working when clients exhaust its container's CPU or memory (ADR 0078). It lowers
// the CPU priority of client sessions, interrupts the largest ones before the kernel would kill mysqld, and restores
// the buffer pool of a server that has recovered from such a kill.
package pressure
