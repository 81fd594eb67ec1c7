// SPDX-License-Identifier: Apache-2.0

// Package innodb converts the tables of a SQL script to InnoDB, the only storage engine that a cluster enables.
//
// mysqld substitutes InnoDB itself, but not if the script sets NO_ENGINE_SUBSTITUTION or TRADITIONAL. Changing the
// script's sql_mode instead would also change the mode that its routines and triggers are stored with.
package innodb
