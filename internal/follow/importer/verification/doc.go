// SPDX-License-Identifier: Apache-2.0

// Package verification records which tables of an import are known to equal the source's, and decides which changes
// the feed omits until a table has been copied again (ADR 0082). It does no I/O.
package verification
