// SPDX-License-Identifier: Apache-2.0

// Package guard decides which query the query guard cancels and which connection it closes. It has no clock and does
// no I/O.
package guard
