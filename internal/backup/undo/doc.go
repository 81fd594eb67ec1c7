// SPDX-License-Identifier: Apache-2.0

// Package undo copies tables from a temporary server, which holds an earlier state, into the primary of a running
// cluster. It loads them into staging databases, compares checksums, and gives them their names with one RENAME TABLE.
// ADR 0067 gives the reasons for the design.
package undo
