// SPDX-License-Identifier: Apache-2.0

package sites

import (
	"context"
	"strings"
	"testing"

	"k8s.io/utils/clock"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// noOperation is the obstacle that remains for a cluster without instances.
const noOperation = "no open primary"

// leavingSite returns a primary site that is asked to switch over, and its reconciler.
func leavingSite(t *testing.T) (*mysqlv1.MySQLCluster, *Reconciler) {
	t.Helper()
	api, c := server.Client(t), &mysqlv1.MySQLCluster{}
	c.Namespace, c.Name, c.UID = server.Namespace(t), "db", "uid"
	c.Spec.Sites = &mysqlv1.SitesSpec{Self: "east", Primary: mysqlv1.SiteTerm{Site: "west", Term: 2}}
	c.Status.Sites = &mysqlv1.SitesStatus{Role: mysqlv1.SitePrimary, Ticket: "uid/1", Primary: mysqlv1.SiteTerm{Site: "east", Term: 1}}
	return c, &Reconciler{
		Tasks: taskpod.Runner{Client: kube.NewClient(api, api), Uncached: api}, Clock: clock.RealClock{},
		Observe: func(instances.Key) clusterstate.Observation { return clusterstate.Observation{} },
	}
}

func TestSwitchoverWaitsUntilStagingDatabasesAreDropped(t *testing.T) {
	c, r := leavingSite(t)
	expect := func(when string, waits bool) {
		t.Helper()
		want := map[bool]string{true: "MySQLTableRestore undo", false: noOperation}[waits]
		if f := r.observe(t.Context(), c, &memory{}); f.Staging != waits || !strings.Contains(f.Obstacle, want) {
			t.Errorf("%s: staging is %t with the obstacle %q, want %q", when, f.Staging, f.Obstacle, want)
		}
	}
	api, undo := server.Client(t), &mysqlv1.MySQLTableRestore{Spec: mysqlv1.MySQLTableRestoreSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: "db"}, Target: &mysqlv1.RecoveryTarget{Time: "2020-01-02T03:04:05Z"},
		Objects: []mysqlv1.RestoreObject{{Database: "app", Table: "t", AsTable: "u"}},
	}}
	undo.Namespace, undo.Name, undo.Finalizers = c.Namespace, "undo", []string{naming.TableRestoreFinalizer}
	expectRefusal(t, api.Create(t.Context(), undo), "")
	expect("before the first attempt", false)
	for _, phase := range []mysqlv1.OperationPhase{mysqlv1.OperationRunning, mysqlv1.OperationFailed} {
		undo.Status.Attempts, undo.Status.Phase = 1, phase
		expectRefusal(t, api.Status().Update(t.Context(), undo), "")
		expect(string(phase), true)
	}
	c.Status.Sites.Role = mysqlv1.SiteClosing
	expect("while closing", true)
	c.Status.Sites.Role = mysqlv1.SiteStandby
	expect("at a standby", false)
	c.Status.Sites.Role, c.Name = mysqlv1.SitePrimary, "other"
	expect("for another cluster", false)
	c.Name, undo.Finalizers = "db", nil
	expectRefusal(t, api.Update(t.Context(), undo), "")
	expect("after the cleanup", false)
}

func TestSwitchoverWaitsIfTableRestoresAreUnknown(t *testing.T) {
	c, r := leavingSite(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if got := r.observe(ctx, c, &memory{}).Obstacle; !strings.Contains(got, "cannot list MySQLTableRestores") {
		t.Errorf("the obstacle is %q", got)
	}
}

func TestSwitchoverWaitsForAnIndexBuildButNotForAMeasurement(t *testing.T) {
	c, r := leavingSite(t)
	for creating, want := range map[string]string{"": noOperation, "keelson_1": "index keelson_1; to continue"} {
		c.Status.Autopilot = &mysqlv1.AutopilotStatus{Indexes: &mysqlv1.IndexesStatus{Job: "job", Creating: creating}}
		if got := r.observe(t.Context(), c, &memory{}).Obstacle; !strings.Contains(got, want) {
			t.Errorf("the obstacle is %q, want %q", got, want)
		}
	}
}
