// SPDX-License-Identifier: Apache-2.0

// Package ledger records the writes that were acknowledged to a test's clients, and summarizes them.
package ledger
