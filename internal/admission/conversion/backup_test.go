// SPDX-License-Identifier: Apache-2.0

package conversion

import (
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestBackupConversionAppliesFlatChanges(t *testing.T) {
	const annotation = `{"retentionDays":7,"schedule":"nightly"}`
	type flatSpec = mysqlv1alpha1.BackupSpec
	type stored struct {
		Annotation string
		Backup     *mysqlv1.BackupSpec
	}
	full := func(schedule string) *mysqlv1.BackupSpec {
		return &mysqlv1.BackupSpec{
			Schedule: schedule, TimeZone: "Europe/Berlin",
			EncryptionSecretRef: &mysqlv1.ObjectReference{Name: "key"},
		}
	}
	for name, c := range map[string]struct {
		before      stored
		read, write *flatSpec
		after       stored
	}{
		"new settings become v1 fields": {
			write: &flatSpec{Schedule: "@daily", RetentionDays: 3, StoragePath: "s3://abc"},
			after: stored{Backup: &mysqlv1.BackupSpec{Schedule: "@daily", RetentionDays: 3, StoragePath: "s3://abc"}},
		},
		"an unchanged annotation stays": {
			before: stored{Annotation: annotation},
			read:   &flatSpec{Schedule: "nightly", RetentionDays: 7}, write: &flatSpec{Schedule: "nightly", RetentionDays: 7},
			after: stored{Annotation: annotation},
		},
		"a changed annotation becomes v1 fields": {
			before: stored{Annotation: annotation},
			read:   &flatSpec{Schedule: "nightly", RetentionDays: 7}, write: &flatSpec{Schedule: "@daily"},
			after: stored{Backup: &mysqlv1.BackupSpec{Schedule: "@daily"}},
		},
		"v1-only fields survive a change": {
			before: stored{Backup: full("")},
			read:   &flatSpec{}, write: &flatSpec{Schedule: "@daily"},
			after: stored{Backup: full("@daily")},
		},
		"removal also removes an annotation that the field had overridden": {
			before: stored{Annotation: annotation, Backup: full("@daily")},
			read:   &flatSpec{Schedule: "@daily"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := &mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{Backup: c.before.Backup}}
			if c.before.Annotation != "" {
				cluster.Annotations = map[string]string{naming.AnnotationV1Alpha1Backup: c.before.Annotation}
			}
			view := toFlat(t, cluster)
			mustEqual(t, "spec.backup in v1alpha1", c.read, view.Spec.Backup)
			view.Spec.Backup = c.write
			got := fromFlat(t, view)
			mustEqual(t, "stored settings", c.after, stored{got.Annotations[naming.AnnotationV1Alpha1Backup], got.Spec.Backup})
		})
	}
}
