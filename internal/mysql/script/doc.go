// SPDX-License-Identifier: Apache-2.0

// Package script runs users' SQL files. It splits them as the mysql client does, but has none of that client's commands
// except DELIMITER, so a file cannot start a program or read another file.
package script
