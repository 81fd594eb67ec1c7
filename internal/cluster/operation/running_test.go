// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
)

type change func(*mysqlv1.MySQLCluster)

// cluster returns a cluster of MySQL 8.4.2 at rest, after the changes.
func cluster(changes ...change) *mysqlv1.MySQLCluster {
	c := &mysqlv1.MySQLCluster{Name: "db", Spec: mysqlv1.MySQLClusterSpec{Version: "8.4.2"}}
	good := revision.Of(c)
	c.Status = mysqlv1.MySQLClusterStatus{
		MySQL:     &mysqlv1.MySQLStatus{Version: "8.4.2"},
		Instances: []mysqlv1.InstanceStatus{{Name: "db-0", Version: "8.4.2"}, {Name: "db-1", Version: "8.4.2"}},
		Rollout: &mysqlv1.RolloutStatus{
			Revision: good.Name, LastGoodRevision: good.Name, Phase: mysqlv1.RolloutComplete,
			Revisions: []mysqlv1.RevisionStatus{good.Status()},
		},
	}
	for _, apply := range changes {
		apply(c)
	}
	return c
}

func newVersion(c *mysqlv1.MySQLCluster) { c.Spec.Version = "9.7.4" }

func upgradedReplica(c *mysqlv1.MySQLCluster) {
	c.Status.Instances[1].Version, c.Status.Rollout.PendingInstances = "9.7.4", []string{"db-1"}
}

func rolling(phase mysqlv1.RolloutPhase, wait mysqlv1.RolloutWait, instance string) change {
	return func(c *mysqlv1.MySQLCluster) {
		r := c.Status.Rollout
		r.Revision, r.Phase, r.WaitingFor, r.Instance = revision.Of(c).Name, phase, wait, instance
	}
}

func restoring(step mysqlv1.RestoreStep) change {
	return func(c *mysqlv1.MySQLCluster) { c.Status.Restore = &mysqlv1.ClusterRestoreStatus{Step: step} }
}

func scalingAt(s mysqlv1.ScalingStatus) change {
	return func(c *mysqlv1.MySQLCluster) { c.Status.Scaling = &s }
}

func TestRunningOperationsAreFoundInTheStatus(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	readReplica := func(deadline time.Duration) change {
		return func(c *mysqlv1.MySQLCluster) {
			c.Status.ReadReplicas = []mysqlv1.ReadReplicaStatus{
				{Name: "db-ro-0", State: mysqlv1.ReadReplicaUpdating, Deadline: new(metav1.NewTime(now.Add(deadline)))},
			}
		}
	}
	stalled := func(c *mysqlv1.MySQLCluster) { c.Status.Rollout.Stalled = true }
	failed := func(c *mysqlv1.MySQLCluster) { c.Status.Rollout.FailedRevision = c.Status.Rollout.Revision }
	hibernate := func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = true }
	deleted := func(c *mysqlv1.MySQLCluster) { c.DeletionTimestamp = new(metav1.NewTime(now)) }
	for name, test := range map[string]struct {
		changes []change
		want    []Kind
	}{
		"at rest":                {nil, nil},
		"a failed restore":       {[]change{restoring(mysqlv1.RestoreFailed)}, nil},
		"a deleted cluster":      {[]change{restoring(mysqlv1.RestorePreparing), deleted}, []Kind{Deletion, Restore}},
		"the restore is loading": {[]change{restoring(mysqlv1.RestoreLoading), hibernate}, []Kind{Cutover, PendingHibernation}},
		"an edited version":      {[]change{newVersion}, []Kind{PendingUpgrade}},
		"its preflight":          {[]change{newVersion, rolling("Pending", "Preflight", "")}, []Kind{PendingUpgrade}},
		"a failed preflight":     {[]change{newVersion, rolling("PreflightFailed", "Preflight", "")}, nil},
		"its canary":             {[]change{newVersion, rolling("Soaking", "Soak", "db-1")}, []Kind{Upgrade, Soak}},
		"its approval":           {[]change{newVersion, rolling("Updating", "Promotion", "")}, []Kind{Upgrade}},
		"its manual restarts":    {[]change{newVersion, rolling("Pending", "Restart", "")}, []Kind{Upgrade}},
		"another edit during it": {[]change{newVersion, rolling("Pending", "", ""), upgradedReplica}, []Kind{Upgrade}},
		"its rollback":           {[]change{newVersion, rolling("RollingBack", "", ""), failed, upgradedReplica}, []Kind{Rollback}},
		"its revert":             {[]change{rolling("Pending", "", ""), upgradedReplica}, []Kind{Rollback}},
		"an older primary again": {[]change{upgradedReplica, func(c *mysqlv1.MySQLCluster) { c.Status.Rollout.PendingInstances[0] = "db-0" }}, []Kind{Upgrade}},
		"a step of an update":    {[]change{rolling("Updating", "Pod", "db-1")}, []Kind{Update}},
		"a stalled step":         {[]change{rolling("Updating", "Pod", "db-1"), stalled}, nil},
		"a read replica":         {[]change{readReplica(time.Second)}, []Kind{ReadReplicaUpdate}},
		"an overdue one":         {[]change{readReplica(-time.Second)}, nil},
		"a scale-in":             {[]change{scalingAt(mysqlv1.ScalingStatus{Instance: "db-1", Replicas: 2})}, []Kind{ScaleIn}},
		"a replacement":          {[]change{scalingAt(mysqlv1.ScalingStatus{Instance: "db-1"})}, []Kind{VolumeReplacement}},
		"hibernated":             {[]change{newVersion, hibernate, scalingAt(mysqlv1.ScalingStatus{Step: "Hibernated"})}, []Kind{Hibernation, PendingUpgrade}},
		"waking":                 {[]change{scalingAt(mysqlv1.ScalingStatus{Step: "Waking"})}, []Kind{Waking}},
	} {
		var got []Kind
		for _, r := range Of(cluster(test.changes...), now) {
			got = append(got, r.Kind)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}

func TestAnswersNameTheOperationAndTheRemedy(t *testing.T) {
	running := Of(cluster(newVersion, rolling("Canary", "Pod", "db-1")), time.Time{})
	for request, want := range map[Kind]Answer{
		Backup:      {},
		Restore:     {Refuse, Upgrade, "the MySQL version of db is being changed; finish the update or revert it, and try again"},
		Hibernation: {Wait, Upgrade, "waiting while the MySQL version of db is being changed; to continue, finish the update or revert it"},
		Restart:     {Refuse, Update, "the rolling update of db-1 is in progress; wait until that has ended, and try again"},
	} {
		if got := running.Ask(request); got != want {
			t.Errorf("%s: got %+v, want %+v", request, got, want)
		}
	}
}

func TestReadReplicasStopOnlyAfterThePrimaryHasClosed(t *testing.T) {
	for step, want := range map[string]bool{"Preparing": false, "Closing": false, "Stopping": true, "Loading": true, "Done": false} {
		if why := Of(cluster(restoring(mysqlv1.RestoreStep(step))), time.Time{}).WhyStopped(); (why != "") != want {
			t.Errorf("a restore in the step %s: got %q", step, why)
		}
	}
	for step, want := range map[mysqlv1.ScalingStep]bool{"Closing": false, "Stopping": true, "Hibernated": true, "Waking": false} {
		if why := Of(cluster(scalingAt(mysqlv1.ScalingStatus{Step: step})), time.Time{}).WhyStopped(); (why != "") != want {
			t.Errorf("hibernation in the step %s: got %q", step, why)
		}
	}
}
