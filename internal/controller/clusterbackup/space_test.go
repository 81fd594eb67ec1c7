// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestBackupSpaceIsLowBeforeTheNextBackupFails(t *testing.T) {
	const gi, fits, low = 1 << 30, mysqlv1.ReasonBackupFits, mysqlv1.ReasonBackupSpaceLow
	path := string(spec.DefaultPath("shop"))
	free := func(bytes int64) *task.Volume { return &task.Volume{Path: path, Bytes: 10 * gi, FreeBytes: bytes} }
	for name, test := range map[string]struct {
		volume    *task.Volume
		running   bool
		was, want mysqlv1.Reason
	}{
		"room for two backups":       {volume: free(4 * gi), want: fits},
		"room for just one":          {volume: free(3 * gi), was: fits, want: low},
		"a backup takes its room":    {volume: free(2 * gi), running: true, was: fits, want: fits},
		"a little was freed":         {volume: free(3*gi + 600<<20), was: low, want: low},
		"the volume was expanded":    {volume: free(5 * gi), was: low, want: fits},
		"the archiver is restarting": {was: low, want: low},
		"another path":               {volume: &task.Volume{Path: "local://old", Bytes: gi}},
		"a large export":             {volume: &task.Volume{Path: path, Bytes: 1e4 * gi, FreeBytes: 50 * gi, Inodes: 1e9, FreeInodes: 1e6}, want: fits},
		"few inodes": {
			volume: &task.Volume{Path: path, Bytes: 10 * gi, FreeBytes: 9 * gi, Inodes: 655360, FreeInodes: 100000},
			want:   mysqlv1.ReasonBackupInodesLow,
		},
	} {
		s := stateWith(finished(mysqlv1.OperationCompleted, time.Hour))
		s.backups[0].Status.Size, s.archiver.Status.Volume = "2Gi", test.volume
		if test.running {
			s.backups = append(s.backups, finished(mysqlv1.OperationRunning, 0))
		}
		if status := map[mysqlv1.Reason]metav1.ConditionStatus{fits: "True", low: "False"}[test.was]; status != "" {
			s.cluster.Status.Conditions = []metav1.Condition{
				{Type: string(mysqlv1.ConditionBackupSpaceAvailable), Status: status, Reason: string(test.was)},
			}
		}
		got, applies := s.backupSpaceAvailable()
		if got.Reason != test.want || applies != (test.want != "") {
			t.Errorf("%s: got %+v, %t; want %q", name, got, applies, test.want)
		}
		if got.Status == metav1.ConditionFalse && test.volume != nil && !strings.Contains(got.Message, "lower spec.backup.retentionDays") {
			t.Errorf("%s: %q has no remedy", name, got.Message)
		}
		s.settings.StoragePath = "s3://bucket"
		if _, applies := s.backupSpaceAvailable(); applies {
			t.Errorf("%s: the condition applies to a bucket", name)
		}
	}
}
