// SPDX-License-Identifier: Apache-2.0

// Package upgrade holds the decisions about a change of the MySQL version: what blocks it, and what happens to an
// instance whose mysqld does not match its data. It also finds the accounts that a change of settings would lock out.
// Package rollout decides when pods restart.
package upgrade
