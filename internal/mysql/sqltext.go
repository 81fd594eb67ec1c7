// SPDX-License-Identifier: Apache-2.0

package mysql

// IdentifiedBy returns the clause that sets a password as a hash, for an account that has the given authentication
// plugin. The result uses caching_sha2_password unless the plugin is mysql_native_password.
func IdentifiedBy(plugin, password string) string { return identifiedBy(plugin, password) }

// PasswordMatches reports whether hash is an authentication string that IdentifiedBy could have written for password.
func PasswordMatches(password, hash string) bool {
	return password != "" && (isStored(password, hash) || nativeHash(password) == hash)
}
