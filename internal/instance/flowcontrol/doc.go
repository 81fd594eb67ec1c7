// SPDX-License-Identifier: Apache-2.0

// Package flowcontrol enforces spec.failover.maxCatchUpTime. While even the best in-sync replica falls behind, the
// primary delays commits with binlog_group_commit_sync_delay, until they arrive as fast as that replica applies them.
//
// The operator only delivers the bound. The primary asks the replicas itself, so the delay also begins and ends while
// no operator runs. See ADR 0084.
package flowcontrol
