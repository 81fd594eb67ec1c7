// SPDX-License-Identifier: Apache-2.0

// Package bootstrap provisions an empty instance, by creating the cluster's initial datadir or by cloning a donor.
//
//	Initialize:  mysqld --initialize ──▶ incoming/ ───────────────────────────▶ rename to data/
//	Clone:       scratch/ server ── CLONE INSTANCE … DATA DIRECTORY ──▶ incoming/ ──▶ rename to data/
//
// The contents of incoming/ and scratch/ are leftovers and are removed at every start. A datadir is valid only once the
// marker records it as complete, which is the last step (invariant I3). No local GTID is generated (invariant I9).
package bootstrap
