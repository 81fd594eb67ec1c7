// SPDX-License-Identifier: Apache-2.0

// Package verification compares the rows, definitions and accounts of the replicas with the primary's while all of them
// serve (ADR 0100).
//
// The primary leads. In each step, it and the replicas open snapshots at nearly the same position and sum a few spans
// of one table, or several small tables in turn. Equal sums settle a span. Unequal ones are divided and read again, and
// become a difference only if the positions were the same, or the primary had locked the span.
//
// The ledger holds the progress and the results. Every instance stores a copy, so that a new primary continues.
package verification
