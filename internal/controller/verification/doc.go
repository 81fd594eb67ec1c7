// SPDX-License-Identifier: Apache-2.0

// Package verification tells the primary which replicas to compare with itself, stores what it finds in
// status.verification, and decides which replicas are repaired (ADR 0101). The controllers of the members, the read
// replicas and the backups act on that status.
package verification
