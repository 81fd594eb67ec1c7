// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestDonorsSpareTheBestFailoverCandidate(t *testing.T) {
	// One letter for each instance: in sync, ready but not in sync, or down. The primary is c-0.
	for states, want := range map[string][]string{
		"s":     {"c-0"},
		"sdd":   {"c-0"},
		"ssd":   {"c-1"},
		"sss":   {"c-2", "c-1"},
		"sdr":   {"c-2"},
		"srsss": {"c-3", "c-4", "c-1", "c-2"},
	} {
		c := &mysqlv1.MySQLCluster{Status: mysqlv1.MySQLClusterStatus{HA: &mysqlv1.HAStatus{Primary: "c-0"}}}
		for i, state := range states {
			c.Status.Instances = append(c.Status.Instances,
				mysqlv1.InstanceStatus{Name: naming.Instance("c", i), Ready: state != 'd', InSync: state == 's'})
		}
		if got := donors(c); !slices.Equal(got, want) {
			t.Errorf("donors(%s) = %v, want %v", states, got, want)
		}
	}
}

func TestAheadOrdersTheQueue(t *testing.T) {
	type change = func(*mysqlv1.MySQLBackup)
	incremental := func(b *mysqlv1.MySQLBackup) { b.Spec.BackupType = mysqlv1.BackupIncremental }
	active := func(b *mysqlv1.MySQLBackup) { b.Status.Phase, b.Status.Attempts = mysqlv1.OperationRunning, 1 }
	noSecret := func(b *mysqlv1.MySQLBackup) {
		(&state{backup: b}).wait(mysqlv1.ReasonSecretMissing, "")
	}
	backup := func(name string, created int64, changes ...change) *mysqlv1.MySQLBackup {
		b := &mysqlv1.MySQLBackup{Name: name, UID: types.UID(name), CreationTimestamp: metav1.Unix(created, 0)}
		for _, apply := range changes {
			apply(b)
		}
		return b
	}
	for name, test := range map[string]struct {
		queue spec.Backups
		want  []string
	}{
		"oldest first":     {spec.Backups{backup("a", 2), backup("b", 1)}, []string{"b", ""}},
		"full wins a tie":  {spec.Backups{backup("a", 1, incremental), backup("b", 1)}, []string{"b", ""}},
		"active one first": {spec.Backups{backup("a", 1), backup("b", 2, active)}, []string{"b", ""}},
		"a missing Secret": {spec.Backups{backup("a", 1, noSecret), backup("b", 2, incremental), backup("c", 3)}, []string{"", "a", ""}},
	} {
		for i, b := range test.queue {
			if got := ahead(b, test.queue); got != test.want[i] {
				t.Errorf("%s: %s waits for %q, want %q", name, b.Name, got, test.want[i])
			}
		}
	}
}

func TestFormatSizeRoundsUp(t *testing.T) {
	for bytes, want := range map[int64]string{0: "0", 900: "1Ki", 9000: "9Ki", 1<<20 + 1: "1025Ki", 311<<20 + 1: "312Mi", 50 << 30: "50Gi"} {
		if got := formatSize(bytes); got != want {
			t.Errorf("formatSize(%d) = %s, want %s", bytes, got, want)
		}
	}
}
