// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// objectWithSpec returns the object shop in namespace prod with the given fields in its spec.
func objectWithSpec[T any](t *testing.T, fields string) *T {
	t.Helper()
	object := new(T)
	if err := yaml.UnmarshalStrict([]byte(`{metadata: {name: shop, namespace: prod}, spec: {`+fields+`}}`), object); err != nil {
		t.Fatal(err)
	}
	return object
}

func clusterWithSpec(t *testing.T, fields string) *mysqlv1.MySQLCluster {
	t.Helper()
	const base = `version: 9.7.4, storage: {size: 1Gi}, resources: {limits: {memory: 1Gi}}, `
	return objectWithSpec[mysqlv1.MySQLCluster](t, base+fields)
}

// checkErrorFields maps each spec to the fields that must be reported, separated by spaces and without "spec.".
func checkErrorFields(t *testing.T, validate func(fields string) field.ErrorList, cases map[string]string) {
	t.Helper()
	for fields, want := range cases {
		var got []string
		errs := validate(fields)
		for _, err := range errs {
			got = append(got, strings.TrimPrefix(err.Field, "spec."))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want errors for %q", fields, errs, want)
		}
	}
}

func noon() time.Time { return time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC) }

func TestClusterBackupSettingsAreValidatedOnCreate(t *testing.T) {
	checkErrorFields(t, func(fields string) field.ErrorList {
		c := clusterWithSpec(t, fields)
		if errs := Validate(c); len(errs) > 0 {
			t.Errorf("%s: the cluster would not be reconciled: %v", fields, errs)
		}
		return append(ValidateCreate(c), ValidateRecovery(c, noon())...)
	}, map[string]string{
		`backup: {}, deletionPolicy: BackupThenDelete`:                                    "",
		`backup: {schedule: "0 2 * * *", timeZone: Europe/Berlin, storagePath: s3://abc}`: "",
		`backup: {schedule: nightly, verifySchedule: "0 0 30 2 *"}`:                       "backup.schedule backup.verifySchedule",
		`backup: {schedule: "@daily", timeZone: Berlin}`:                                  "backup.timeZone",
		`backup: {storagePath: /backups}`:                                                 "backup.storagePath",
		`backup: {storagePath: local://data-shop-2/backups}`:                              "backup.storagePath",
		`backup: {serviceAccountName: "a b"}`:                                             "backup.serviceAccountName",
		`backup: {resources: {limits: {memory: 100Mi}}}`:                                  "backup.resources.limits[memory]",
		`bootstrap: {recovery: {storagePath: s3://abc/../x}}`:                             "bootstrap.recovery.storagePath",
		`bootstrap: {recovery: {target: {time: "2026-12-01T13:00:00Z"}}}`:                 "bootstrap.recovery.target.time",
	})
}

func TestClusterWithInvalidStoredBackupSettingsRemainsUpdatable(t *testing.T) {
	old := clusterWithSpec(t, "")
	old.Annotations = map[string]string{naming.AnnotationV1Alpha1Backup: `{"schedule":"nightly","storagePath":"/x"}`}
	if errs := ValidateCreate(old); len(errs) > 0 {
		t.Errorf("an exported manifest is rejected: %v", errs)
	}
	update := func(fields string) *mysqlv1.MySQLCluster {
		c := clusterWithSpec(t, fields)
		c.Annotations = old.Annotations
		return c
	}
	checkErrorFields(t, func(fields string) field.ErrorList { return ValidateUpdate(old, update(fields)) }, map[string]string{
		`replicas: 5`: "",
		`backup: {schedule: nightly, storagePath: /x, retentionDays: 3}`: "",
		`backup: {schedule: "@daily", storagePath: /x}`:                  "",
		`backup: {schedule: weekly, storagePath: /x}`:                    "backup.schedule",
	})
	for fields, want := range map[string][]string{
		``:                                nil,
		`replicas: 5`:                     {warningInvalidBackup},
		`backup: {storagePath: s3://abc}`: nil,
	} {
		if diff := cmp.Diff(want, NewWarnings(old, update(fields)), cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s: warnings (-want +got):\n%s", fields, diff)
		}
	}
	if got := NewWarnings(update(`backup: {}`), old); len(got) != 1 || got[0] != warningAnnotation {
		t.Errorf("removing spec.backup gives %q, want the warning that the annotation applies again", got)
	}
}

func TestBackupWarningsNameWhatIsLostWithNamespace(t *testing.T) {
	cluster := func(fields string) []string { return Warnings(clusterWithSpec(t, fields)) }
	backup := func(fields string) []string { return BackupWarnings(objectWithSpec[mysqlv1.MySQLBackup](t, fields)) }
	for i, c := range []struct {
		got  []string
		want string
	}{
		{cluster(`backup: {storagePath: s3://abc}`), ""},
		{cluster(`backup: {volumeSize: 5Gi}`), ""},
		{cluster(`deletionPolicy: BackupThenDelete`), "<name>-backups, which is lost with this namespace"},
		{cluster(`backup: {storagePath: local://other}`), "PVC are lost with this namespace"},
		{cluster(`backup: {storagePath: s3://abc, volumeSize: 5Gi}`), "volumeSize: has no effect"},
		{cluster(`backup: {storagePath: s3://abc, encryptionSecretRef: {name: key}}`), "key is lost with this namespace"},
		{backup(`backupPath: local://other`), "PVC are lost with this namespace"},
		{backup(`backupPath: local://other, additionalPaths: ["s3://abc"]`), ""},
		{backup(`encryptionSecretRef: {name: key}`), "key is lost with this namespace"},
	} {
		got := strings.Join(c.got, "\n")
		if len(c.got) != min(len(c.want), 1) || !strings.Contains(got, c.want) || len(got) > 200 {
			t.Errorf("case %d: got %q, want one short warning with %q", i, c.got, c.want)
		}
	}
}

func TestValidateBackupReportsInvalidFields(t *testing.T) {
	checkErrorFields(t, func(fields string) field.ErrorList {
		return ValidateBackup(objectWithSpec[mysqlv1.MySQLBackup](t, fields))
	}, map[string]string{
		`mysqlClusterRef: {name: shop, namespace: prod}, additionalPaths: ["nfs://nas/x"]`: "",
		`mysqlClusterRef: {name: shop, namespace: other}`:                                  "mysqlClusterRef.namespace",
		`backupPath: ws://abc, additionalPaths: ["s3://abc", "s3://A"]`:                    "backupPath additionalPaths[1]",
		`backupPath: s3://abc/x, additionalPaths: ["s3://abc/x/"]`:                         "additionalPaths[0]",
		`additionalPaths: ["s3://abc/", "s3://abc"]`:                                       "additionalPaths[1]",
	})
}

func TestValidateScheduleReportsInvalidFields(t *testing.T) {
	checkErrorFields(t, func(fields string) field.ErrorList {
		return ValidateSchedule(objectWithSpec[mysqlv1.MySQLBackupSchedule](t, fields))
	}, map[string]string{
		`schedule: "@daily", databaseHost: "::1", databaseName: "a; $(b)", s3Bucket: abc, s3Prefix: /x/`: "",
		`databaseHost: DB_1.example.com.`:                 "",
		`schedule: "61 * * * *", timeZone: Local`:         "schedule timeZone",
		`mysqlClusterRef: {name: shop, namespace: other}`: "mysqlClusterRef.namespace",
		`databaseHost: "db:3306", databaseUser: "root\n"`: "databaseHost databaseUser",
		`s3Bucket: abc/x`:               "s3Bucket",
		`s3Bucket: ABC`:                 "s3Bucket",
		`s3Bucket: abc, s3Prefix: ../x`: "s3Prefix",
		`backupPath: abc`:               "backupPath",
	})
}

func TestValidateRestoreReportsInvalidFields(t *testing.T) {
	checkErrorFields(t, func(fields string) field.ErrorList {
		return ValidateRestore(objectWithSpec[mysqlv1.MySQLRestore](t, fields), noon())
	}, map[string]string{
		`target: {time: "2026-12-01T12:59:59.5+01:00"}`:   "",
		`target: {time: "2026-12-01T12:00:30Z"}`:          "",
		`target: {time: "2026-12-01T12:02:00Z"}`:          "target.time",
		`target: {time: "2026-12-01 10:00:00"}`:           "target.time",
		`mysqlClusterRef: {name: shop, namespace: other}`: "mysqlClusterRef.namespace",
	})
}
