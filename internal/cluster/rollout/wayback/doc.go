// SPDX-License-Identifier: Apache-2.0

// Package wayback decides which replica keeps the earlier MySQL series after an upgrade, for how long, and which
// revision it runs meanwhile (ADR 0107). Package rollout stores the result, and makes the return.
//
// The package is pure.
package wayback
