// SPDX-License-Identifier: Apache-2.0

package mycnf

// NativeKeys is the variable with which InnoDB enforces foreign keys, as it does in every series before 9.7. Without
// it, MySQL 9.7.4 leaves orphans when a delete cascades through three levels, and refuses some cascading updates.
const NativeKeys = "innodb_native_foreign_keys"

// NativeKeysFlags returns the option that turns it on, unless the settings decide otherwise. Triggers on cascades need
// the other implementation.
func NativeKeysFlags(s Settings) []string {
	const triggers = "enable_cascade_triggers"
	_, chosen := Value(s.Config, NativeKeys)
	if _, set := Value(s.Config, triggers); chosen || set && s.LeavesOn(triggers) {
		return nil
	}
	return formatFlags([]option{{loosePrefix + NativeKeys, "ON"}})
}
