// SPDX-License-Identifier: Apache-2.0

// Package upgradecheck runs the Job that rehearses an upgrade on a copy, and writes status.rehearsal (ADR 0106). A
// rehearsal begins with the user's request, or when the preflight of an upgrade has stored it as Pending.
package upgradecheck
