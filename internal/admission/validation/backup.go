// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	backupspec "github.com/keelson-dev/mysql-operator/internal/backup/spec"
)

// ValidateBackup returns the errors in a MySQLBackup that its CRD does not find.
func ValidateBackup(b *mysqlv1.MySQLBackup) field.ErrorList {
	path, cluster := field.NewPath("spec"), b.Spec.MySQLClusterRef.Name
	errs := slices.Concat(
		validateClusterRef(b.Spec.MySQLClusterRef, b.Namespace, path.Child("mysqlClusterRef")),
		validateStoragePath(b.Spec.BackupPath, cluster, path.Child("backupPath")),
		validateAccess(b.Spec.StorageAccess, path),
		validateSnapshotBackup(b.Spec, path),
	)
	seen := []mysqlv1.StoragePath{b.Spec.BackupPath}
	for i, storage := range b.Spec.AdditionalPaths {
		path := path.Child("additionalPaths").Index(i)
		errs = append(errs, validateStoragePath(storage, cluster, path)...)
		if slices.ContainsFunc(seen, func(other mysqlv1.StoragePath) bool { return backupspec.SamePath(storage, other) }) {
			errs = append(errs, field.Invalid(path, storage, "each copy needs a different path; remove the duplicate"))
		}
		seen = append(seen, storage)
	}
	return errs
}

// BackupWarnings returns what is allowed but risky in a MySQLBackup.
func BackupWarnings(b *mysqlv1.MySQLBackup) []string {
	return slices.Concat(
		warnOfPVC("spec.backupPath", backupspec.BackupPaths(b.Spec, "")...),
		warnOfEncryption(b.Spec.StorageAccess, "spec"),
		warnOfSnapshot(b.Spec.Method, "spec"),
	)
}

// ValidateRestore returns the errors in a MySQLRestore that its CRD does not find.
func ValidateRestore(r *mysqlv1.MySQLRestore, now time.Time) field.ErrorList {
	path := field.NewPath("spec")
	return slices.Concat(
		validateClusterRef(r.Spec.MySQLClusterRef, r.Namespace, path.Child("mysqlClusterRef")),
		validateTarget(r.Spec.Target, now, path.Child("target")),
	)
}
