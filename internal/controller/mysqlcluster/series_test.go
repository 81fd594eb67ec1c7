// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// The API server applies this rule even while the webhook is down.
func TestSeriesChangeIsComparedWithTheData(t *testing.T) {
	c := server.Client(t)
	cluster := plain(server.Namespace(t))
	cluster.Spec.Version = "8.0.32"
	if err := c.Create(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		data, to string
		refused  bool
	}{
		{"8.0.32", "9.7.4", true},
		{"8.0.32", "8.4.2", false},
		{"8.0.32", "9.7.4", true},
		{"8.0.32", "8.0.32", false},
		{"8.0.32", "8.4.2", false},
		{"8.4.2", "8.0.32", true},
		{"8.4.2", "9.7.4", false},
		{"9.7.4", "8.4.2", true},
	} {
		cluster.Status.MySQL = &mysqlv1.MySQLStatus{Version: step.data}
		if err := c.Status().Update(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
		changed := cluster.DeepCopy()
		changed.Spec.Version = step.to
		switch err := c.Update(t.Context(), changed); {
		case step.refused:
			mustRefuse(t, err, "one step at a time")
		case err != nil:
			t.Fatalf("from %s to %s with data of %s: %v", cluster.Spec.Version, step.to, step.data, err)
		default:
			cluster = changed
		}
	}
}

func TestFailedBackupBlocksTheUpgrade(t *testing.T) {
	backup := &mysqlv1.MySQLBackup{ObjectMeta: metav1.ObjectMeta{Name: "before"}}
	if got := backupChecks(backup); got.Gate == "" || got.PreflightFailed != "" {
		t.Errorf("an unfinished backup: %+v", got)
	}
	backup.Status.Phase = mysqlv1.OperationFailed
	if got := backupChecks(backup); !strings.Contains(got.PreflightFailed, "delete MySQLBackup before") {
		t.Errorf("a failed backup: %+v", got)
	}
}
