// SPDX-License-Identifier: Apache-2.0

// Package agent runs in the pod <name>-site. It exchanges states with the other site, lets that site read this one, and
// feeds a standby's primary. It stores nothing, and does nothing before the operator's first request (ADR 0076).
package agent
