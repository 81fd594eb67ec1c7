// SPDX-License-Identifier: Apache-2.0

package naming

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
)

// AccountBackup is the account that backup Jobs clone and dump with. It cannot replicate: the archiver and incremental
// backups read binlogs as AccountCatchup, which is unlocked only on a primary and never acknowledges.
const AccountBackup = AccountPrefix + "backup"

// BackupPassword derives the password of AccountBackup from the password of AccountClone. Deriving it avoids adding a
// key to the Secret SecretInternal of existing clusters.
func BackupPassword(clonePassword string) string {
	mac := hmac.New(sha256.New, []byte(clonePassword))
	mac.Write([]byte(AccountBackup))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// SecretBackup returns the name of the Secret with which backup pods connect to a cluster. It has the keys KeyCACert,
// KeyTLSCert, KeyTLSKey, KeyBackupPassword and KeyCatchupPassword.
func SecretBackup(cluster string) string { return cluster + "-backup-client" }

// Keys of the Secret SecretBackup.
const (
	KeyTLSCert        = "tls.crt"
	KeyTLSKey         = "tls.key"
	KeyBackupPassword = "backup-password"
)

// KeyAgeIdentity is the key of an encryption Secret.
const KeyAgeIdentity = "identity"

// BackupPVC returns the name of the default backup PVC.
func BackupPVC(cluster string) string { return cluster + "-backups" }

// Archiver returns the name of the binlog archiver's Deployment.
func Archiver(cluster string) string { return cluster + "-archiver" }

// Labels on backup pods and Jobs. These pods must not have LabelCluster, which selects instance pods.
const (
	// LabelBackupOf is the name of the cluster that a backup, restore, drill or archiver pod works for.
	LabelBackupOf = Group + "/backup-of"
	// LabelTask is the kind of task that a backup pod runs.
	LabelTask = Group + "/task"
)

// EnvRestoreReplaces is the cluster UID whose data an in-place restore has replaced. An instance that finds such data
// sets it aside when it starts.
const EnvRestoreReplaces = "KEELSON_RESTORE_REPLACES"

// OwnerRestore is the field owner of status.restore and status.origin.
const OwnerRestore = "mysql-operator/restore"
