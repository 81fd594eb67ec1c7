// SPDX-License-Identifier: Apache-2.0

// Package sqldump completes the output of mysqldump with exact tables and rows, and adapts it, so that a new server of
// a supported series can load it.
package sqldump
