// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestJobLearnsWhetherItBuildsAStandby(t *testing.T) {
	for _, test := range []struct {
		name            string
		bootstrap, want bool
	}{{"", false, false}, {"", true, true}, {naming.RestoreRebuild, false, true}, {"undo", true, false}} {
		cluster := &mysqlv1.MySQLCluster{}
		cluster.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{Standby: test.bootstrap}}
		cluster.Status.Restore = &mysqlv1.ClusterRestoreStatus{Name: test.name, From: &mysqlv1.RecoverySpec{SourceCluster: "prod/db"}}
		if pod, err := jobPod(resources.Input{Cluster: cluster}); err != nil || pod.Task.Restore.Standby != test.want {
			t.Errorf("%+v: got %+v, %v", test, pod.Task.Restore, err)
		}
	}
}
