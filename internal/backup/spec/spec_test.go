// SPDX-License-Identifier: Apache-2.0

package spec_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

func TestParseLocationAcceptsValidPaths(t *testing.T) {
	for path, want := range map[string]spec.Location{
		"s3://shop-backups":        {Scheme: "s3", Host: "shop-backups"},
		"s3://shop.backups/":       {Scheme: "s3", Host: "shop.backups"},
		"s3://shop/Env=prod/db_1/": {Scheme: "s3", Host: "shop", Path: "Env=prod/db_1"},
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
		"":                    "write s3://BUCKET/PREFIX",
		"s3":                  "write s3://BUCKET/PREFIX",
		"/var/backups":        "write s3://BUCKET/PREFIX",
		"gs://bucket":         "write s3://BUCKET/PREFIX",
		"s3://":               "not a bucket name",
		"s3://ab":             "not a bucket name",
		"s3://minio:9000/b":   "AWS_ENDPOINT_URL",
		"local:///backups":    "not a PVC name",
		"nfs://host:2049/a":   "not a lower-case host name",
		"local://pvc/a/../b":  `".." is not allowed`,
		"local://pvc/./b":     `"." is not allowed`,
		"local://pvc//b":      "repeated slash",
		"local://pvc//":       "repeated slash",
		"s3://bucket/a b":     "may contain only",
		"s3://bucket/a$(ID)b": "may contain only",
	} {
		if _, err := spec.ParseLocation(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("ParseLocation(%q) = %v; want an error with %q", path, err, want)
		}
	}
}

func TestParseScheduleRefusesInvalidInput(t *testing.T) {
	for _, test := range []struct{ cron, zone, want string }{
		{"", "", "write minute, hour"},
		{"0 0 2 * * *", "", "write minute, hour"},
		{"61 2 * * *", "", "above maximum"},
		{"0 2 30 2 *", "", "never fires"},
		{", 2 * * *", "", "never fires"},
		{"@every 1h", "", "@every is not supported"},
		{"TZ=UTC", "", "set timeZone"},
		{"CRON_TZ=UTC 0 2 * * *", "", "set timeZone"},
		{"0 2 * * *", "Berlin", "unknown time zone"},
		{"0 2 * * *", "Local", "unknown time zone"},
	} {
		if _, err := spec.ParseSchedule(test.cron, test.zone); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("ParseSchedule(%q, %q) = %v; want an error with %q", test.cron, test.zone, err, test.want)
		}
	}
}

func mustSchedule(t *testing.T, cron, zone string) spec.Schedule {
	t.Helper()
	schedule, err := spec.ParseSchedule(cron, zone)
	if err != nil {
		t.Fatal(err)
	}
	return schedule
}

// at parses a time in UTC. The empty string is the zero time.
func at(text string) time.Time {
	t, _ := time.Parse("2006-01-02 15:04", text)
	return t
}

func TestScheduleNextNeitherSkipsNorRepeatsARun(t *testing.T) {
	for name, test := range map[string]struct {
		cron, zone string
		times      []string
	}{
		"UTC":      {"@daily", "", []string{"2026-01-01 12:00", "2026-01-02 00:00", "2026-01-03 00:00"}},
		"leap day": {"0 0 29 2 *", "", []string{"2026-01-01 00:00", "2028-02-29 00:00"}},
		"skipped time": {"30 2 * * *", "Europe/Berlin", []string{
			"2026-03-28 01:30", "2026-03-29 01:00", "2026-03-30 00:30",
		}},
		"repeated time": {"30 2 * * *", "Europe/Berlin", []string{
			"2026-10-24 00:30", "2026-10-25 00:30", "2026-10-26 01:30",
		}},
		"start in the repeated hour": {"30 2 * * *", "Europe/Berlin", []string{"2026-10-25 01:10", "2026-10-26 01:30"}},
		"skipped midnight": {"0 0 * * *", "America/Santiago", []string{
			"2026-09-05 04:00", "2026-09-06 04:00", "2026-09-07 03:00",
		}},
		"hourly in autumn": {"30 * * * *", "Europe/Berlin", []string{
			"2026-10-24 23:30", "2026-10-25 00:30", "2026-10-25 01:30", "2026-10-25 02:30",
		}},
		"hourly in spring": {"30 * * * *", "Europe/Berlin", []string{"2026-03-29 00:30", "2026-03-29 01:30"}},
	} {
		schedule := mustSchedule(t, test.cron, test.zone)
		for i, want := range test.times[1:] {
			got := schedule.Next(at(test.times[i]))
			if !got.Equal(at(want)) || !schedule.Due(got, got) {
				t.Errorf("%s: Next(%s) = %s, due %t; want %s", name, test.times[i], got, schedule.Due(got, got), want)
			}
		}
	}
}

func TestScheduleDueOnlyForAPastScheduledTime(t *testing.T) {
	schedule, now := mustSchedule(t, "0 2 * * *", ""), at("2026-01-10 03:00")
	for planned, want := range map[string]bool{
		"": false, "2026-01-10 02:00": true, "2026-01-03 02:00": true, "2026-01-11 02:00": false, "2026-01-10 01:00": false,
	} {
		if got := schedule.Due(at(planned), now); got != want {
			t.Errorf("Due(%q) = %t; want %t", planned, got, want)
		}
	}
}

func TestScheduleLatestReturnsTheLastMissedRun(t *testing.T) {
	schedule, now := mustSchedule(t, "0 2 * * *", ""), at("2026-01-10 03:00")
	for after, want := range map[string]string{
		"": "2026-01-10 02:00", "2026-01-10 01:59": "2026-01-10 02:00", "2026-01-10 02:00": "", "2026-02-01 00:00": "",
	} {
		if got := schedule.Latest(at(after), now); !got.Equal(at(want)) {
			t.Errorf("Latest(%q) = %s; want %q", after, got, want)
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
