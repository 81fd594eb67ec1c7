// SPDX-License-Identifier: Apache-2.0

// Package readreplica decides what happens to the asynchronous replicas of spec.readReplicas: how many pods run, which
// of them serve reads, and which is cloned, updated or removed next. It performs no I/O.
//
// Its only stored state is status.readReplicas. The caller must store the statuses of a Plan before it carries out the
// actions (ADR 0051).
package readreplica
