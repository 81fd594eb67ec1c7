// SPDX-License-Identifier: Apache-2.0

// Package mycnf turns the settings of a cluster into mysqld's configuration. It is pure.
//
// Where an option goes matters for data safety:
//
//   - Render writes my.cnf: the sizes derived from the memory limit and the volume, overridden by the user's
//     settings, which Merge collects from mysql.config and mysql.myCnf.
//   - SafetyFlags returns the command line, with every option that data safety depends on. SET PERSIST overrides
//     my.cnf but not the command line, and a crashed primary must not restart writable (HA rule C5).
//
// The operator owns the command-line variables. OwnedKeys lists them with reasons, and validation and Render check
// them with Owned. The API's CEL rules and docs/reference/config.md are derived from the same list.
package mycnf
