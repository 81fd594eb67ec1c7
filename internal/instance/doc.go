// SPDX-License-Identifier: Apache-2.0

// Package instance is the manager of one MySQL instance, and PID 1 of its container. It provisions the datadir, runs
// mysqld, stores and applies the operator's commands (called orders in the code), and streams its state.
//
// One loop owns the state. Each pass derives it from the marker file and from what it observes:
//
//	             ┌────────── leftovers removed ───────────┐
//	EMPTY ──Initialize──▶ INITIALIZING ──▶ datadir ──┐    │ (interrupted at any point)
//	  └─────Clone───────▶ CLONING ────────▶ datadir ─┤────┘
//	                                                 ▼
//	  role FENCED ──▶ FENCED      no role, replica ──▶ STARTING ──▶ RUNNING ⟲ role.Engine
//	  primary ──▶ OFFLINE (scan) ── order, or all peers confirm ──▶ STARTING ──▶ (recovery, HA rule A2) ──▶ RUNNING
//	  former primary ──▶ OFFLINE ── the source has all its transactions ──▶ STARTING ──▶ RUNNING
//	                       ▲  └─ otherwise errant ── Rewind: save, new server_uuid, truncate ──┐
//	                       └───────────────────────────────────────────────────────────────────┘
//	  replica without a source ──▶ RUNNING with the receiver stopped, or OFFLINE; an election reads its GTID set
//	  mysqld exits unexpectedly ──▶ DOWN (replica) or OFFLINE (primary)
//	  SIGTERM ──▶ STOPPING; a primary first waits for a switchover
//	  datadir without a readable marker ──▶ QUARANTINED; the volume is not touched
//
// Orders arrive on other goroutines. They are validated and stored with fsync before they wake the loop (invariant I4).
//
// This package holds the high-availability logic only. Other features run beside the loop; see package component.
package instance
