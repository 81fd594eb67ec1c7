// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	backupspec "github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	warningFinalBackup = "spec.deletionPolicy: the final backup goes to the PVC <name>-backups, which is lost with this " +
		"namespace; set spec.backup.storagePath to an s3://, azure:// or gs:// path"
	warningVolumeSize = "spec.backup.volumeSize: has no effect, because storagePath is not the default PVC"
	warningAnnotation = "metadata.annotations: backups use the settings in " + naming.AnnotationV1Alpha1Backup +
		" while spec.backup is not set; remove the annotation to stop them"
	warningInvalidBackup = "spec.backup: the schedule or the storage path is invalid, so backups do not work; " +
		"the condition BackedUp gives the cause"
)

// ValidateClusterBackup returns the errors in the backup settings of a cluster, which are spec.backup or the annotation
// of release 0.2.0. They are not part of Validate: that release accepted any schedule and path, and a cluster that has
// invalid ones must still be reconciled.
func ValidateClusterBackup(c *mysqlv1.MySQLCluster) field.ErrorList {
	settings, enabled := backupspec.ForCluster(c)
	if !enabled {
		return nil
	}
	path := field.NewPath("spec", "backup")
	errs := slices.Concat(
		validateCron(settings.Schedule, path.Child("schedule")),
		validateCron(settings.VerifySchedule, path.Child("verifySchedule")),
		validateTimeZone(settings.TimeZone, path.Child("timeZone")),
		validateResources(&settings.Resources, path.Child("resources")),
		validateAccess(settings.StorageAccess, path),
	)
	if pods := settings.Pods; pods != nil {
		metadata := mysqlv1.InheritedMetadata{Labels: pods.Labels, Annotations: pods.Annotations}
		errs = append(errs, validateInherited(metadata, path.Child("pods"))...)
	}
	if len(settings.Resources.Claims) > 0 {
		errs = append(errs, field.Forbidden(path.Child("resources", "claims"), "backup pods have no resource claims; remove the field"))
	}
	if settings.StoragePath != backupspec.DefaultPath(c.Name) {
		errs = append(errs, validateStoragePath(settings.StoragePath, c.Name, path.Child("storagePath"))...)
	}
	return errs
}

// validateBackupField ignores the annotation, so that a manifest exported from release 0.2.0 can be applied again.
func validateBackupField(c *mysqlv1.MySQLCluster) field.ErrorList {
	if c.Spec.Backup == nil {
		return nil
	}
	return ValidateClusterBackup(c)
}

// validateBackupEnv is not part of ValidateClusterBackup, whose errors stop the backups of an existing cluster.
func validateBackupEnv(c *mysqlv1.MySQLCluster) (errs field.ErrorList) {
	if c.Spec.Backup == nil || c.Spec.Backup.Pods == nil {
		return nil
	}
	for _, v := range c.Spec.Backup.Pods.Env {
		if backupspec.HoldsCredential(v.Name, v.Value) {
			errs = append(errs, field.Forbidden(field.NewPath("spec", "backup", "pods", "env").Key(v.Name).Child("value"),
				"everyone who may read this MySQLCluster would see the password in the URL; put the URL into a Secret, and set secretKeyRef"))
		}
	}
	return errs
}

// ValidateRecovery returns the errors in bootstrap.recovery of a new cluster. The field is immutable, so an update is
// not checked.
func ValidateRecovery(c *mysqlv1.MySQLCluster, now time.Time) field.ErrorList {
	if c.Spec.Bootstrap == nil || c.Spec.Bootstrap.Recovery == nil {
		return nil
	}
	recovery, path := c.Spec.Bootstrap.Recovery, field.NewPath("spec", "bootstrap", "recovery")
	return slices.Concat(
		validateStoragePath(recovery.StoragePath, c.Name, path.Child("storagePath")),
		validateAccess(recovery.StorageAccess, path),
		validateTarget(recovery.Target, now, path.Child("target")),
	)
}

func clusterBackupWarnings(c *mysqlv1.MySQLCluster) []string {
	settings, enabled := backupspec.ForCluster(c)
	if !enabled && c.Spec.DeletionPolicy != mysqlv1.DeletionBackupThenDelete {
		return nil
	}
	warnings := slices.Concat(warnOfStorage(c, settings.StoragePath), warnOfEncryption(settings.StorageAccess, "spec.backup"),
		warnOfSnapshot(settings.Method, "spec.backup"))
	if enabled && c.Spec.Backup == nil {
		warnings = append(warnings, warningAnnotation)
	}
	return warnings
}

func warnOfStorage(c *mysqlv1.MySQLCluster, storage mysqlv1.StoragePath) []string {
	if backupspec.SamePath(storage, backupspec.DefaultPath(c.Name)) {
		if c.Spec.DeletionPolicy == mysqlv1.DeletionBackupThenDelete { // That backup is then the only copy.
			return []string{warningFinalBackup}
		}
		return nil
	}
	warnings := warnOfPVC("spec.backup.storagePath", storage)
	location, _ := backupspec.ParseLocation(string(storage))
	if c.Spec.Backup != nil && c.Spec.Backup.VolumeSize != nil && location.Host != naming.BackupPVC(c.Name) {
		warnings = append(warnings, warningVolumeSize)
	}
	return warnings
}

// warnOfInvalidBackup covers the errors that admission tolerates. The others are reported as errors.
func warnOfInvalidBackup(old, updated *mysqlv1.MySQLCluster) []string {
	if errs := ValidateClusterBackup(updated); len(Introduced(ValidateClusterBackup(old), slices.Clone(errs))) < len(errs) {
		return []string{warningInvalidBackup}
	}
	return nil
}
