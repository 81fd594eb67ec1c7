// SPDX-License-Identifier: Apache-2.0

// Package online keeps the dynamic variables of the running mysqld equal to the my.cnf that it would get at its next
// start. That one rule applies new settings without a restart, resizes the buffer pool after a change of the memory
// limit, and reverts a manual SET GLOBAL or SET PERSIST.
//
// Requested settings are stored only after mysqld has accepted all of them, so a refused value cannot keep it from
// starting.
package online
