// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// validateSnapshotClass refuses a class that would be ignored.
func validateSnapshotClass(class string, method mysqlv1.BackupMethod, parent *field.Path) field.ErrorList {
	if class == "" || method == mysqlv1.BackupVolumeSnapshot {
		return nil
	}
	return field.ErrorList{field.Forbidden(parent.Child("volumeSnapshotClassName"),
		"applies only to the method VolumeSnapshot; set that method, or remove the field")}
}

func validateSnapshotBackup(s mysqlv1.MySQLBackupSpec, path *field.Path) field.ErrorList {
	errs := validateSnapshotClass(s.VolumeSnapshotClassName, s.Method, path)
	if s.Method != mysqlv1.BackupVolumeSnapshot {
		return errs
	}
	if s.BackupType == mysqlv1.BackupIncremental {
		errs = append(errs, field.Forbidden(path.Child("method"), "a VolumeSnapshot is always a full backup; remove method, "+
			"and the incremental backup builds on the newest backup, which may be a snapshot"))
	}
	if len(s.AdditionalPaths) > 0 {
		errs = append(errs, field.Forbidden(path.Child("additionalPaths"),
			"a VolumeSnapshot has only one copy; remove the field, or set method to Physical"))
	}
	return errs
}

func warnOfSnapshot(method mysqlv1.BackupMethod, parent string) []string {
	if method != mysqlv1.BackupVolumeSnapshot {
		return nil
	}
	return []string{parent + ".method: a VolumeSnapshot is lost with its storage system or this namespace, and " +
		"encryptionSecretRef does not encrypt it; also take Physical backups to object storage"}
}
