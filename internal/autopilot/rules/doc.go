// SPDX-License-Identifier: Apache-2.0

// Package rules decides what the autopilot changes, keeps, reverts and recommends. It is pure: Propose maps the
// signals, the policy, the stored state and the time to the next state. docs/autopilot.md describes the rules.
package rules
