// SPDX-License-Identifier: Apache-2.0

package mycnf

// NativeKeys is the variable with which InnoDB enforces foreign keys, as it does in every series before 9.7. Without
// it, MySQL 9.7.4 leaves orphans when a delete cascades through three levels, and refuses some cascading updates.
const NativeKeys = "innodb_native_foreign_keys"

// NativeKeysFlags returns the option that turns it on, unless the settings have the variable.
func NativeKeysFlags(s Settings) []string {
	if _, chosen := Value(s.Config, NativeKeys); chosen {
		return nil
	}
	return formatFlags([]option{{loosePrefix + NativeKeys, "ON"}})
}
