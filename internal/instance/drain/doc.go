// SPDX-License-Identifier: Apache-2.0

// Package drain lets the short transactions of the router's clients finish before a switchover closes the primary.
//
// Once every router pod holds new connections, each session that came through one is closed when it is idle and outside
// a transaction. Its client reconnects, and is held until there is a primary. Other sessions are left alone, because
// they would reconnect to this server.
//
// A drain only reduces errors. The primary closes after Timeout whatever the drain has achieved (ADR 0085).
package drain
