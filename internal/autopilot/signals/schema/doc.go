// SPDX-License-Identifier: Apache-2.0

// Package schema finds redundant and unused indexes, and AUTO_INCREMENT columns that are running out of values. It has
// no clock and does no I/O.
package schema
