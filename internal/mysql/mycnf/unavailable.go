// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"slices"
	"strings"
)

// encrypting are the switches that need a keyring. Without one, the first makes CREATE TABLE fail, and the others keep
// mysqld from starting.
const encrypting = `default_table_encryption innodb_redo_log_encrypt innodb_undo_log_encrypt`

// NeedsKeyring reports whether a setting works only with a keyring, which no instance has.
func (e Entry) NeedsKeyring() bool {
	if listed(encrypting, e.Name) {
		return !slices.Contains([]string{"OFF", "FALSE", "0"}, strings.ToUpper(e.Value))
	}
	// mysqld ignores a loose option of a keyring plugin. Those of a migration are its own, and make it exit.
	return strings.HasPrefix(e.Name, "keyring_migration_") || strings.HasPrefix(e.Name, "keyring_") && !e.Loose
}

// NeedsOtherBuild reports whether a key is a build option that the official image lacks.
func NeedsOtherBuild(key string) bool {
	return listed(`innodb_numa_interleave debug debug_sync_timeout`, key)
}
