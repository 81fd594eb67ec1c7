// SPDX-License-Identifier: Apache-2.0

// Package site decides which of two sites accepts writes, and what the other follows (ADR 0076). It does no I/O.
package site
