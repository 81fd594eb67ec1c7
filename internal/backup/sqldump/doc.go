// SPDX-License-Identifier: Apache-2.0

// Package sqldump adapts the output of mysqldump, so that a new server of a supported series can load it.
package sqldump
