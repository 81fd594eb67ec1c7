// SPDX-License-Identifier: Apache-2.0

// Package positions records how far each binlog consumer has read (ADR 0105). The primary writes the record, and every
// instance keeps a copy, so that all hold the binlogs and the next primary continues it.
package positions
