// SPDX-License-Identifier: Apache-2.0

// Package anomaly learns the usual latency of each statement, and finds the statements that have become slow or that
// examine too many rows. It has no clock and does no I/O.
package anomaly
