// SPDX-License-Identifier: Apache-2.0

// Package scheduler makes scheduled events run on the primary, and only there (ADR 0041).
//
// A replica stores every replicated event as REPLICA_SIDE_DISABLED, whatever its state on the source. The
// primary therefore records the state of each event in a replicated table, and a new primary restores the recorded
// states without binary logging. mysqld starts with its event scheduler off, and the component turns it on only on an
// open primary.
package scheduler
