// SPDX-License-Identifier: Apache-2.0

// Package lostfound saves the transactions that a rewind or a re-clone discards to a directory outside the data
// directory, and limits the space that they take.
package lostfound
