// SPDX-License-Identifier: Apache-2.0

package naming

// AccountLoader is the account with which a table restore writes to the primary. It lacks AccountPrefix, so that an
// instance treats its sessions as those of clients, and kills them when it is demoted.
const AccountLoader = "keelson-loader"

// LoaderPassword derives the password of AccountLoader from the password of AccountClone, as BackupPassword does.
func LoaderPassword(clonePassword string) string {
	return derivedPassword(clonePassword, AccountLoader)
}

// SecretLoader returns the name of the Secret with KeyLoaderPassword. It is separate from SecretBackup, so that other
// backup pods cannot write. The dot keeps it distinct from the Secrets of any other cluster.
func SecretLoader(cluster string) string { return cluster + ".loader" }

// KeyLoaderPassword is the key of the Secret SecretLoader.
const KeyLoaderPassword = "loader-password"

// TableRestoreFinalizer is set on a MySQLTableRestore while the cluster may hold its staging databases.
const TableRestoreFinalizer = Group + "/drop-staging"

// StagingDatabases begins the names of the staging databases of all table restores.
const StagingDatabases = "_keelson_restore_"

// StagingPrefix returns the beginning of the names of a table restore's staging databases.
func StagingPrefix(restoreUID string) string { return StagingDatabases + ShortHash(restoreUID) }
