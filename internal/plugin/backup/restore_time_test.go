// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
)

func TestRestoreTimeScalesTheLastMeasurement(t *testing.T) {
	at := metav1.NewTime(time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC))
	busy := mysqlv1.RestoreTiming{Method: mysqlv1.BackupPhysical, BackupBytes: 768 << 20, BackupMilliseconds: 60_000, Transactions: 1000, ReplayMilliseconds: 60_000}
	idle := mysqlv1.RestoreTiming{Method: mysqlv1.BackupPhysical, BackupBytes: 768 << 20, BackupMilliseconds: 60_000, Transactions: 3, ReplayMilliseconds: 400}
	backups := spec.Backups{{Status: mysqlv1.MySQLBackupStatus{Phase: mysqlv1.OperationCompleted, Size: "1792Mi"}}}
	for want, test := range map[string]struct {
		drill      mysqlv1.RestoreTiming
		copiedFrom string
	}{
		"unknown until a drill":                         {drill: mysqlv1.RestoreTiming{Method: mysqlv1.BackupLogical, BackupMilliseconds: 1}, copiedFrom: "another"},
		"about 7m, at the speed of the drill":           {drill: busy},
		"about 7m, at the speed of the restore":         {drill: idle, copiedFrom: "own"},
		"about 2m plus the replay of 5000 transactions": {drill: idle},
	} {
		c := &mysqlv1.MySQLCluster{Name: "db"}
		c.Status.HA = &mysqlv1.HAStatus{ClusterUID: "own"}
		c.Status.Backup = &mysqlv1.ClusterBackupStatus{
			RecoverableFrom: &at, RecoverableTo: &at, LastVerifiedTime: &at, DrillTiming: test.drill, TransactionsSinceFullBackup: 5000,
		}
		others := []mysqlv1.MySQLCluster{{Status: mysqlv1.MySQLClusterStatus{Origin: &mysqlv1.OriginStatus{
			Timeline: test.copiedFrom, Timing: busy, Time: metav1.NewTime(at.Add(time.Hour)),
		}}}}
		if got := restoreTime(c, others, backups); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
