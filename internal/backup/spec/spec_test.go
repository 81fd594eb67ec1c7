// SPDX-License-Identifier: Apache-2.0

package spec_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestParseLocationAcceptsValidPaths(t *testing.T) {
	for path, want := range map[string]spec.Location{
		"s3://shop-backups":        {Scheme: "s3", Host: "shop-backups"},
		"s3://shop.backups/":       {Scheme: "s3", Host: "shop.backups"},
		"s3://shop/Env=prod/db_1/": {Scheme: "s3", Host: "shop", Path: "Env=prod/db_1"},
		"azure://db-backups/a":     {Scheme: "azure", Host: "db-backups", Path: "a"},
		"gs://db_backups.example":  {Scheme: "gs", Host: "db_backups.example"},
		"local://pvc/a/b":          {Scheme: "local", Host: "pvc", Path: "a/b"},
		"nfs://10.0.0.1/export":    {Scheme: "nfs", Host: "10.0.0.1", Path: "export"},
		"nfs://[fd00::1]/export":   {Scheme: "nfs", Host: "[fd00::1]", Path: "export"},
	} {
		got, err := spec.ParseLocation(path)
		if err != nil || got != want || got.String() != strings.TrimSuffix(path, "/") {
			t.Errorf("ParseLocation(%q) = %#v, %v; want %#v", path, got, err, want)
		}
	}
}

func TestParseLocationRefusesInvalidPaths(t *testing.T) {
	for path, want := range map[string]string{
		"":                     "write s3://BUCKET/PREFIX",
		"s3":                   "write s3://BUCKET/PREFIX",
		"/var/backups":         "write s3://BUCKET/PREFIX",
		"ftp://server":         "write s3://BUCKET/PREFIX",
		"s3://":                "not a bucket name",
		"s3://ab":              "not a bucket name",
		"s3://minio:9000/b":    "AWS_ENDPOINT_URL",
		"azure://a.blob.net/c": "AZURE_STORAGE_ACCOUNT",
		"azure://a--b":         "not a container name",
		"azure://ab":           "not a container name",
		"gs://Backups":         "not a bucket name",
		"local:///backups":     "not a PVC name",
		"nfs://host:2049/a":    "not a lower-case host name",
		"local://pvc/a/../b":   `".." is not allowed`,
		"local://pvc/./b":      `"." is not allowed`,
		"local://pvc//b":       "repeated slash",
		"local://pvc//":        "repeated slash",
		"s3://bucket/a b":      "may contain only",
		"s3://bucket/a$(ID)b":  "may contain only",
	} {
		if _, err := spec.ParseLocation(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("ParseLocation(%q) = %v; want an error with %q", path, err, want)
		}
	}
}

func TestForClusterFillsInDefaults(t *testing.T) {
	const annotation = `{"retentionDays":3,"schedule":"0 2 * * *"}`
	for name, test := range map[string]struct {
		backup     *mysqlv1.BackupSpec
		annotation string
		enabled    bool
		schedule   string
		days       int32
	}{
		"no backups":            {days: 7},
		"empty spec":            {backup: &mysqlv1.BackupSpec{}, enabled: true, days: 7},
		"annotation":            {annotation: annotation, enabled: true, schedule: "0 2 * * *", days: 3},
		"spec wins":             {backup: &mysqlv1.BackupSpec{}, annotation: annotation, enabled: true, days: 7},
		"unreadable annotation": {annotation: "nightly", days: 7},
		"negative retention":    {annotation: `{"retentionDays":-1}`, enabled: true, days: 7},
	} {
		c := &mysqlv1.MySQLCluster{}
		c.Name, c.Annotations = "shop", map[string]string{naming.AnnotationV1Alpha1Backup: test.annotation}
		c.Spec.Backup, c.Spec.Storage.Size = test.backup, resource.MustParse("20Gi")
		want := mysqlv1.BackupSpec{
			Schedule: test.schedule, TimeZone: "UTC", RetentionDays: test.days, StoragePath: "local://shop-backups",
			VolumeSize: new(resource.MustParse("40Gi")), Method: "Physical", BinlogArchive: "Enabled",
		}
		got, enabled := spec.ForCluster(c)
		if diff := cmp.Diff(want, got); diff != "" || enabled != test.enabled {
			t.Errorf("%s: enabled = %t, settings (-want +got):\n%s", name, enabled, diff)
		}
	}
}

func TestBackupPathsFollowReplicas(t *testing.T) {
	backup := mysqlv1.MySQLBackupSpec{AdditionalPaths: []mysqlv1.StoragePath{"b", "c"}}
	if diff := cmp.Diff([]mysqlv1.StoragePath{"a", "b", "c"}, spec.BackupPaths(backup, "a")); diff != "" {
		t.Error(diff)
	}
	backup.BackupPath, backup.Replicas = "own", new(int32(2))
	if diff := cmp.Diff([]mysqlv1.StoragePath{"own", "b"}, spec.BackupPaths(backup, "a")); diff != "" {
		t.Error(diff)
	}
}

func TestOnlyScheduledBackupsYield(t *testing.T) {
	const path = "local://shop-backups"
	backup := func(id, trigger, schedule string) *mysqlv1.MySQLBackup {
		b := spec.NewBackup("prod", id, "shop", trigger)
		b.Annotations = map[string]string{naming.AnnotationSchedule: schedule}
		b.Status = mysqlv1.MySQLBackupStatus{Phase: mysqlv1.OperationCompleted, BackupPath: path, SnapshotID: id + "-" + naming.ShortHash("")}
		return b
	}
	list := spec.Backups{
		backup("6", naming.TriggerCluster, ""), backup("5", naming.TriggerSchedule, "hourly"), backup("4", naming.TriggerAutomatic, ""),
		backup("3", naming.TriggerSchedule, "monthly"), backup("2", naming.TriggerFinal, ""), backup("1", "", "hourly"),
	}
	for to, want := range map[int]string{0: "46", 1: "456"} {
		var got string
		for _, id := range list.Yielding(list[to], path) {
			got += id[:1]
		}
		if got != want {
			t.Errorf("%s yield to backup %s, want %s", got, list[to].Name, want)
		}
	}
}
