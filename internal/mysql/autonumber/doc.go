// SPDX-License-Identifier: Apache-2.0

// Package autonumber finds the tables whose rows an ALTER TABLE has numbered. Each server that applies the statement
// assigns the numbers in its own order of the rows.
package autonumber
