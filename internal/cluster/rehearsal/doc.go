// SPDX-License-Identifier: Apache-2.0

// Package rehearsal decides when an upgrade is rehearsed on a copy, and what the result means for it (ADR 0106).
package rehearsal
