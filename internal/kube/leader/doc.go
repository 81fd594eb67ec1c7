// SPDX-License-Identifier: Apache-2.0

// Package leader lets an operator replica lose the leader Lease and acquire it again without a restart (ADR 0060).
//
// controller-runtime's own election ends the process when the Lease is lost, and a slow API server then leaves the
// operator in CrashLoopBackOff. Here every controller runs on every replica, and its work queue hands out requests only
// during a term: the time for which the replica holds the Lease.
package leader
