// SPDX-License-Identifier: Apache-2.0

package naming

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// AccountBackup is the account that backup Jobs clone and dump with. It cannot replicate: the archiver and incremental
// backups read binlogs as AccountCatchup, which is unlocked only on a primary and never acknowledges.
const AccountBackup = AccountPrefix + "backup"

// BackupPassword derives the password of AccountBackup from the password of AccountClone. Deriving it avoids adding a
// key to the Secret SecretInternal of existing clusters.
func BackupPassword(clonePassword string) string {
	return derivedPassword(clonePassword, AccountBackup)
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

// SecretEnv returns the name of the Secret from which backup pods take the given environment variables. The name and
// the UID are those of the Secret's owner.
func SecretEnv(name, uid string, variables []string) string {
	return WithSuffix(name, "env-"+ShortHash(uid, strings.Join(variables, ",")))
}

// AnnotationEnvVersion on the pod of a Deployment is the resourceVersion of its Secret SecretEnv, so that a new
// password replaces the pod. A hash would let readers of the pod test guesses of the password.
const AnnotationEnvVersion = Group + "/env-version"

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

// DirBeforeRestore is a directory of the data volume. It holds replaced data until the instance has the restored data.
const DirBeforeRestore = "before-restore"

// DirStaging is the directory of the data volume in which a restore Job builds the data of a new cluster.
const DirStaging = "staging"

// OwnerRestore is the field owner of status.restore, status.appliedRestores and status.origin.
const OwnerRestore = "mysql-operator/restore"

// OwnerBackup is the field owner of status.backup, the backup conditions and the objects that backups need.
const OwnerBackup = "mysql-operator/backup"

// ContainerTask is the container of a backup pod that runs the task.
const ContainerTask = "task"

// LabelTaskOwner is the UID of the object that owns a backup Job. It is set on the Job and on its pod.
const LabelTaskOwner = Group + "/task-owner"

// LabelUsesPVC returns the label of the backup pods that mount a PVC. The name is hashed to fit into a label key.
func LabelUsesPVC(pvc string) string { return Group + "/pvc-" + ShortHash(pvc) }

// ServiceTasks returns the name of the headless Service of a cluster's backup pods.
func ServiceTasks(cluster string) string { return cluster + "-tasks" }

// BackupNetworkPolicy returns the name of the NetworkPolicy of a cluster's backup pods. The dot keeps it distinct from
// the NetworkPolicy of any other cluster's instances.
func BackupNetworkPolicy(cluster string) string { return cluster + ".backup" }

// AnnotationServesBackups is set on instance pods. The operator of release 0.5.0 requires it, after a downgrade.
const AnnotationServesBackups = Group + "/serves-backups"

// LabelTrigger is set on the MySQLBackups that the operator creates. Its value is one of the Trigger constants.
const LabelTrigger = Group + "/trigger"

// LabelBackupSettings identifies the timeline and the settings that an automatic backup was created for.
const LabelBackupSettings = Group + "/backup-settings"

// Values of LabelTrigger.
const (
	// TriggerAutomatic is the first backup of a timeline or storage path, or the backup after an archive gap.
	TriggerAutomatic = "automatic"
	// TriggerCluster is a run of spec.backup.schedule.
	TriggerCluster = "cluster-schedule"
	// TriggerSchedule is a run of a MySQLBackupSchedule.
	TriggerSchedule = "backup-schedule"
	// TriggerRebuild is the backup before a standby is rebuilt.
	TriggerRebuild = "rebuild"
	// TriggerFinal is the backup of deletionPolicy BackupThenDelete.
	TriggerFinal = "final"
)

// Annotations on the MySQLBackups of a MySQLBackupSchedule.
const (
	// AnnotationSchedule is the name of the MySQLBackupSchedule.
	AnnotationSchedule = Group + "/schedule"
	// AnnotationKeep is the number of the schedule's backups to retain.
	AnnotationKeep = Group + "/keep"
)

// AnnotationFinalBackupFailed is set on a deleted MySQLCluster whose deletionPolicy BackupThenDelete has fallen back to
// Retain. Its value is the cause.
const AnnotationFinalBackupFailed = Group + "/final-backup-failed"

// AnnotationFinalBackupAccepted is set on a deleted MySQLCluster whose deletionPolicy BackupThenDelete has decided to
// delete the PVCs. Its value is the UID of the final MySQLBackup, so it has no effect in a copied manifest.
const AnnotationFinalBackupAccepted = Group + "/final-backup-accepted"

// BackupFinalizer is set on a MySQLBackup with deletionPolicy Delete.
const BackupFinalizer = Group + "/delete-data"

// ShortHash returns eight hexadecimal digits that stand for the given values in a name.
func ShortHash(values ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(values, "\x00")))
	return hex.EncodeToString(sum[:4])
}

// WithSuffix returns NAME-SUFFIX as a DNS label, which a Job name must be. NAME is shortened to fit, so the suffix must
// make the result unique.
func WithSuffix(name, suffix string) string {
	const maxLabel = 63
	name = strings.ReplaceAll(name, ".", "-")
	return strings.TrimRight(name[:min(len(name), maxLabel-len(suffix)-1)], "-") + "-" + suffix
}

// AnnotationPruneTimelines on a MySQLCluster lists, separated by commas, the timelines of deleted clusters of the same
// name that its retention may prune.
const AnnotationPruneTimelines = Group + "/prune-timelines"

func derivedPassword(clonePassword, account string) string {
	mac := hmac.New(sha256.New, []byte(clonePassword))
	mac.Write([]byte(account))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}
