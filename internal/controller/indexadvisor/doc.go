// SPDX-License-Identifier: Apache-2.0

// Package indexadvisor runs the Jobs that measure indexes on a copy and create them (ADR 0077). It writes
// status.autopilot.indexes, from which the autopilot's controller derives recommendations.
package indexadvisor
