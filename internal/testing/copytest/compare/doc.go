// SPDX-License-Identifier: Apache-2.0

// Package compare reads what a generated database holds and how it behaves, and lists the differences between two.
//
// It imports nothing of the product, whose mistakes it would repeat. SHOW CREATE and information_schema lose characters
// and digits, so labels and defaults are read from rows of a temporary table, floats as bits, and JSON node by node.
package compare
