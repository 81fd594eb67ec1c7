// SPDX-License-Identifier: Apache-2.0

// Package agent is the feed's pod during an import. It serves the source's transactions to the primary, compares the
// tables, and carries out each step of a cutover that the operator has stored (ADR 0075). It stores nothing.
package agent
