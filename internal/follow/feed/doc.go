// SPDX-License-Identifier: Apache-2.0

// Package feed serves the committed transactions of an outside MySQL server to a following primary, which replicates
// from it by GTID over mutual TLS (ADR 0073). It stores nothing: the follower's GTID set says where to resume.
//
// A problem with the source appears only in the Status. The follower keeps receiving heartbeats, because most errors
// would stop its receiver permanently.
package feed
