// SPDX-License-Identifier: Apache-2.0

package status

import (
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

func TestReadyWaitsForInitialSQL(t *testing.T) {
	const applied = mysqlv1.ConditionInitialSQLApplied
	healthy := []kube.Condition{yes(mysqlv1.ConditionReady, mysqlv1.ReasonAllInstancesReady, ""), yes(mysqlv1.ConditionAvailable, "", "")}
	for stored, want := range map[kube.Condition]string{
		{}: "InitialSQLPending Initializing",
		no(applied, mysqlv1.ReasonInitialSQLRunning, ""):  "InitialSQLRunning Initializing",
		no(applied, mysqlv1.ReasonInitialSQLFailed, ""):   "InitialSQLFailed Degraded",
		yes(applied, mysqlv1.ReasonInitialSQLSkipped, ""): "AllInstancesReady Running",
	} {
		cluster := &mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{InitialSQL: &mysqlv1.InitialSQL{}}}
		cluster.Status.Conditions = kube.SetCondition(nil, stored, 1, time.Time{})
		list := WithInitialSQL(healthy, cluster)
		if got := string(list[0].Reason) + " " + Phase(Facts{}, list); got != want {
			t.Errorf("with %+v: got %s, want %s", stored, got, want)
		}
	}
}
