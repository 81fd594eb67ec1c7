// SPDX-License-Identifier: Apache-2.0

// Package overlap uploads a clone while it arrives and is checked (ADR 0110).
//
// It only guesses which parts will not change. The repository compares each with the final data, so a wrong guess
// costs time and never affects the content of a backup.
package overlap
