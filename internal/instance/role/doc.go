// SPDX-License-Identifier: Apache-2.0

// Package role moves the local mysqld step by step from its current state to the stored role. It is called repeatedly;
// each call goes as far as it can and reports what it is waiting for. It does not manage processes.
//
//	replica:  (no source: stop receiver) → close → disable semi-sync source → lock accounts → start applier →
//	          (with a source that has all local transactions: start receiver) → accept reads
//	primary:  apply backlog, remove channel → set count → admit members, evict others → read barrier →
//	          (open: all members hold the executed set and are connected → writable → online) or
//	          (drain: move the router's sessions → read-only → no commit waits → disconnect clients →
//	          disable semi-sync source)
//
// Safety depends on the order of the steps; see HA rules A1, A5, A6, B3, F2, F7, F8 and F9.
package role
