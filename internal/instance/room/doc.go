// SPDX-License-Identifier: Apache-2.0

// Package room makes room in the container's memory for work whose size depends on the number of tables: a clone, a
// logical backup, and InnoDB's dictionary. It takes the memory from the buffer pool, which package online resizes, and
// refuses a clone or a backup that cannot fit (ADR 0089). A restore Job uses it too, as a donor.
//
// Nothing is stored. mysqld does not outlive the manager, and starts with its normal pool and an empty dictionary.
package room
