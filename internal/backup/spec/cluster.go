// SPDX-License-Identifier: Apache-2.0

package spec

import (
	"cmp"
	"encoding/json"
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const maxRetentionDays = 365

// ForCluster returns the backup settings of a cluster with all defaults filled in: spec.backup, or else the annotation
// in which release 0.2.0 stored it. If the cluster has neither, enabled is false and the settings are the defaults,
// which apply to a MySQLBackup of that cluster.
//
// S3SecretRef stays unset, because its default depends on the storage path; see StorageSecret.
func ForCluster(c *mysqlv1.MySQLCluster) (settings mysqlv1.BackupSpec, enabled bool) {
	if c.Spec.Backup != nil {
		settings, enabled = *c.Spec.Backup.DeepCopy(), true
	} else {
		settings, enabled = fromAnnotation(c.Annotations[naming.AnnotationV1Alpha1Backup])
	}
	settings.TimeZone = cmp.Or(settings.TimeZone, "UTC")
	settings.RetentionDays = cmp.Or(settings.RetentionDays, mysqlv1.DefaultRetentionDays)
	settings.StoragePath = cmp.Or(settings.StoragePath, DefaultPath(c.Name))
	settings.Method = cmp.Or(settings.Method, mysqlv1.BackupPhysical)
	settings.BinlogArchive = cmp.Or(settings.BinlogArchive, mysqlv1.BinlogArchiveEnabled)
	if settings.VolumeSize == nil {
		size := c.Spec.Storage.Size.DeepCopy()
		size.Add(c.Spec.Storage.Size)
		settings.VolumeSize = &size
	}
	return settings, enabled
}

func fromAnnotation(text string) (mysqlv1.BackupSpec, bool) {
	var old *struct {
		Schedule      string              `json:"schedule"`
		RetentionDays int32               `json:"retentionDays"`
		StoragePath   mysqlv1.StoragePath `json:"storagePath"`
	}
	if json.Unmarshal([]byte(text), &old) != nil || old == nil {
		return mysqlv1.BackupSpec{}, false
	}
	// The API server does not validate an annotation.
	days := min(max(old.RetentionDays, 0), maxRetentionDays)
	return mysqlv1.BackupSpec{Schedule: old.Schedule, RetentionDays: days, StoragePath: old.StoragePath}, true
}

// DefaultPath returns the storage path of the default backup PVC.
func DefaultPath(cluster string) mysqlv1.StoragePath {
	return mysqlv1.StoragePath(SchemeLocal + "://" + naming.BackupPVC(cluster))
}

// StorageSecret returns the name of the Secret for a path in an object store.
func StorageSecret(access mysqlv1.StorageAccess, path mysqlv1.StoragePath) string {
	switch scheme, _, _ := strings.Cut(string(path), "://"); {
	case access.S3SecretRef != nil:
		return access.S3SecretRef.Name
	case scheme == SchemeAzure:
		return mysqlv1.DefaultAzureSecret
	case scheme == SchemeGCS:
		return mysqlv1.DefaultGCSSecret
	}
	return mysqlv1.DefaultS3Secret
}

// PodsKey identifies the content of spec.backup.pods. It is empty if the field is not set.
func PodsKey(settings mysqlv1.BackupSpec) string {
	if settings.Pods == nil {
		return ""
	}
	text, _ := json.Marshal(settings.Pods) //nolint:errchkjson // only strings
	return string(text)
}

// MergeAccess returns access with its unset fields taken from defaults.
func MergeAccess(access, defaults mysqlv1.StorageAccess) mysqlv1.StorageAccess {
	return mysqlv1.StorageAccess{
		S3SecretRef:         cmp.Or(access.S3SecretRef, defaults.S3SecretRef),
		EncryptionSecretRef: cmp.Or(access.EncryptionSecretRef, defaults.EncryptionSecretRef),
		ServiceAccountName:  cmp.Or(access.ServiceAccountName, defaults.ServiceAccountName),
	}
}

// BackupPaths returns the storage path of each copy of a backup.
func BackupPaths(backup mysqlv1.MySQLBackupSpec, defaultPath mysqlv1.StoragePath) []mysqlv1.StoragePath {
	paths := append([]mysqlv1.StoragePath{cmp.Or(backup.BackupPath, defaultPath)}, backup.AdditionalPaths...)
	if backup.Replicas != nil {
		paths = paths[:min(max(int(*backup.Replicas), 1), len(paths))]
	}
	return paths
}

// SchedulePath returns the storage path of a MySQLBackupSchedule. It is empty if the cluster's path applies.
func SchedulePath(schedule mysqlv1.MySQLBackupScheduleSpec) mysqlv1.StoragePath {
	if schedule.S3Bucket == "" {
		return schedule.BackupPath
	}
	location := Location{Scheme: SchemeS3, Host: schedule.S3Bucket, Path: strings.Trim(schedule.S3Prefix, "/")}
	return mysqlv1.StoragePath(location.String())
}
