// SPDX-License-Identifier: Apache-2.0

// Package statements reads from performance_schema what the clients of one mysqld have executed: totals, a latency
// histogram, and statistics for each query. It omits the work of the operator's accounts and of the applier, and no
// text that it returns contains a literal. See ADR 0048.
package statements
