// SPDX-License-Identifier: Apache-2.0

// Package plannertest is a deterministic simulator of a cluster that the planner controls. Time is virtual, and the
// order of events depends only on the seed:
//
//	faults ──▶ network ──▶ operators: stale caches, planner.Plan, compare-and-swap, orders one by one
//	   │                        │
//	   ▼                        ▼
//	pods, nodes, volumes ── managers: store an order, then apply it step by step
//	                            │
//	                        mysqlds: binlogs, acknowledgements, appliers ◀── clients and their ledger
//
// The invariants are checked after each event: every member of the stored in-sync set holds every acknowledged write
// (I1), no instance acknowledges outside the newest history (I2), no instance accepts an older order (I4), the last
// copy is not overwritten (I6), and no GTID is generated twice (I10). After the faults end, the cluster must become
// healthy or report what is missing.
//
// Scale-in runs the real decisions of package scaling beside the planner (scale.go).
//
// Run plays a random scenario, Minimise removes what a failure does not need, and Script plays a scripted scenario.
//
// A GTID set is modeled as one counter per source, because every instance receives a source's transactions in order.
// The payload of a transaction is its index among all transactions.
package plannertest
