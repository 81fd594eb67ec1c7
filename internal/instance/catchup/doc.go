// SPDX-License-Identifier: Apache-2.0

// Package catchup estimates how long an instance needs to apply what it has received, which is how long it would stay
// closed as a new primary. It also finds the table or statement that a lagging applier is working on, and on the
// operator's order kills the sessions that block it.
package catchup
