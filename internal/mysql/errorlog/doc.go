// SPDX-License-Identifier: Apache-2.0

// Package errorlog parses mysqld's error log, and removes the statements and the values of rows that it quotes.
package errorlog
