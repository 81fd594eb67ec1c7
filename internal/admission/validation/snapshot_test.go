// SPDX-License-Identifier: Apache-2.0

package validation_test

import (
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
)

func TestSnapshotBackupRefusesWhatItWouldIgnore(t *testing.T) {
	const snapshot = mysqlv1.BackupVolumeSnapshot
	for want, spec := range map[string]mysqlv1.MySQLBackupSpec{
		"":                             {Method: snapshot, VolumeSnapshotClassName: "fast"},
		"spec.volumeSnapshotClassName": {Method: mysqlv1.BackupPhysical, VolumeSnapshotClassName: "fast"},
		"spec.method":                  {Method: snapshot, BackupType: mysqlv1.BackupIncremental},
		"spec.additionalPaths":         {Method: snapshot, AdditionalPaths: []mysqlv1.StoragePath{"s3://copy"}},
	} {
		var fields []string
		for _, err := range validation.ValidateBackup(&mysqlv1.MySQLBackup{Spec: spec}) {
			fields = append(fields, err.Field)
		}
		if got := strings.Join(fields, " "); got != want {
			t.Errorf("%+v has errors in %q, want %q", spec, got, want)
		}
	}
}
