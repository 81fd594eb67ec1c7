// SPDX-License-Identifier: Apache-2.0

// Package spill kills the sessions whose temporary data would exhaust a disk.
//
// MySQL has no limit for this data, and a full disk harms more than the statement that filled it. The kubelet evicts
// the pod before the node's disk is full. mysqld aborts if any commit cannot flush its binlog cache. A commit that does
// not fit into the binlog waits for space, and blocks all others.
package spill
