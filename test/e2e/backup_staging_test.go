// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// sourceWithRows returns a cluster, and a point in its archive at which the table t has the rows 1 and 2.
func sourceWithRows(t *testing.T) (*mysqlv1.MySQLCluster, mysqlv1.RecoverySpec) {
	t.Helper()
	c := manifest(t, namespaceWithS3(t, startS3(t)), "one_instance")
	c.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: storagePath}
	a := application(t, backedUp(t, c))
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
	target := &mysqlv1.RecoveryTarget{Time: serverTime(t, a)}
	a.write(t, "DELETE FROM t")
	return c, mysqlv1.RecoverySpec{StoragePath: storagePath, SourceCluster: c.Name, Target: target}
}

func TestBackupRestoresIntoTheFirstVolume(t *testing.T) {
	source, from := sourceWithRows(t)
	restores := func(t *testing.T, c *mysqlv1.MySQLCluster, pvc string, attempts int32) {
		t.Helper()
		c = ready(t, c, backupTimeout)
		application(t, c).expect(t, listRows, "1,2")
		if r := c.Status.Restore; r.PVC != pvc || r.Attempts != attempts || c.Status.Origin.Timing.Transactions == 0 {
			t.Errorf("status.restore is %+v with %+v; want PVC %q and %d failed attempts", r, r.Point, pvc, attempts)
		}
	}
	t.Run("after its Job was killed", func(t *testing.T) {
		c := beginRecovery(t, source.Namespace, "killed", from)
		eventually(t, backupTimeout, func() error {
			if r := read(t, c).Status.Restore; r == nil || r.Progress == nil {
				return fmt.Errorf("the Job has not begun: %+v", r)
			}
			return nil
		})
		must(t, env.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(c.Namespace), client.GracePeriodSeconds(0),
			client.MatchingLabels(backuppod.OwnerSelector(c, task.KindRestore))))
		restores(t, c, naming.PVC("killed-0"), 1)
	})
	t.Run("unless the Job cannot run beside the instance", func(t *testing.T) {
		c := manifest(t, source.Namespace, "one_instance")
		c.Name, c.Spec.Bootstrap = "apart", &mysqlv1.BootstrapSpec{Recovery: &from}
		jobs := &metav1.LabelSelector{MatchLabels: map[string]string{naming.LabelTask: string(task.KindRestore)}}
		c.Spec.Placement.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: corev1.LabelHostname, LabelSelector: jobs}},
		}}
		must(t, env.Create(t.Context(), c))
		restores(t, c, "", 0)
	})
}
