// SPDX-License-Identifier: Apache-2.0

package wayback

import (
	"maps"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

var (
	v80 = version.MySQL{Major: 8, Patch: 32}
	v84 = version.MySQL{Major: 8, Minor: 4, Patch: 2}
)

// edit changes the spec, and stores the new revision.
func edit(v *View, change func(*mysqlv1.MySQLClusterSpec)) {
	change(&v.Cluster.Spec)
	v.Cluster.Status.Rollout.Revisions = revision.Known(v.Cluster)
	v.Progress.Revision = revision.Of(v.Cluster).Name
}

// store does what package rollout and the controller do with the result.
func store(v *View) rollout.WayBack {
	w := Next(*v)
	v.Progress.WayBack = w
	v.Cluster.Status.Rollout.WayBack = &mysqlv1.WayBackStatus{Series: w.Series, Instance: w.Instance}
	v.Cluster.Status.Rollout.Revisions = Revisions(v.Cluster, v.Progress, nil)
	return w
}

// switchedOver returns a cluster in which db-1 has just become the primary with MySQL 8.4.
func switchedOver() View {
	v := View{Cluster: &mysqlv1.MySQLCluster{}, Now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
	v.Cluster.Status.Rollout = &mysqlv1.RolloutStatus{}
	edit(&v, func(s *mysqlv1.MySQLClusterSpec) {
		s.Version, s.MySQL.Config = v80.String(), map[string]string{"max_connections": "50", "expire_logs_days": "3"}
	})
	v.Progress.LastGood = v.Progress.Revision
	edit(&v, func(s *mysqlv1.MySQLClusterSpec) {
		s.Version, s.MySQL.Config = v84.String(), map[string]string{"max_connections": "50", "mysql_native_password": "ON"}
	})
	v.PrimaryRevision, v.Versions = v.Progress.Revision, upgrade.View{Data: v84, Primary: "db-1", Instances: []upgrade.Instance{
		{Name: "db-0", Server: v80, Data: v80, Running: true},
		{Name: "db-1", Server: v84, Data: v84, Running: true},
		{Name: "db-2", Server: v84, Data: v84, Running: true},
	}}
	return v
}

func upgraded() View {
	v := switchedOver()
	store(&v)
	v.Progress.LastGood, v.Progress.Phase = v.Progress.Revision, rollout.PhaseComplete
	store(&v)
	return v
}

func TestWayBackBeginsWithTheSwitchover(t *testing.T) {
	for want, change := range map[string]func(*View){
		"db-0 keeps MySQL 8.0 until 2030-01-02T00:00:00Z; to return with every write, set spec.version to 8.0.32": func(*View) {},

		"db-0 is not in sync":      func(v *View) { v.Versions.Instances[0] = upgrade.Instance{Name: "db-0"} },
		"db-0 reports: stopped":    func(v *View) { v.Trouble = "stopped" },
		"db-2 keeps":               func(v *View) { v.Versions.Instances[0].Running, v.Versions.Instances[2].Data = false, v80 },
		"no replica had MySQL 8.0": func(v *View) { v.Versions.Instances[0].Data = v84 },
		"db-0 has lost its data":   func(v *View) { v.Versions.Instances[0].Replaced = true },
		"needs three instances":    func(v *View) { v.Cluster.Spec.Replicas = new(int32(2)) },
		"more than replication":    func(v *View) { v.Cluster.Spec.Replication.MinInSync = new(int32(3)) },
	} {
		v := switchedOver()
		change(&v)
		kept, first := Protect(v).Kept, store(&v)
		v.Now = v.Now.Add(time.Second)
		if _, got := Describe(v); !strings.Contains(got, want) || kept != first.Instance || Next(v) != first {
			t.Errorf("the condition is %q, want %q; %q is protected, and %+v becomes %+v", got, want, kept, first, Next(v))
		}
	}
}

func TestWayBackEnds(t *testing.T) {
	expire := func(v *View) { v.Now = v.Now.Add(mysqlv1.DefaultWayBack) }
	revert := func(v *View) { edit(v, func(s *mysqlv1.MySQLClusterSpec) { s.Version = v80.String() }) }
	again := func(v *View) { edit(v, func(s *mysqlv1.MySQLClusterSpec) { s.Version = "9.7.4" }) }
	for name, c := range map[string]struct {
		change func(*View)
		want   string
	}{
		"unreachable":        {func(v *View) { v.Versions.Instances[0] = upgrade.Instance{Name: "db-0"} }, ""},
		"a misplaced pod":    {func(v *View) { v.Versions.Instances[0].Server = v84 }, ""},
		"the period":         {expire, "its period ended at 2030-01-02T00:00:00Z"},
		"a late return":      {func(v *View) { revert(v); expire(v) }, ""},
		"a return that hung": {func(v *View) { revert(v); expire(v); v.Versions.Instances[0].Running = false }, "its period ended"},
		"the user":           {func(v *View) { v.Cluster.Spec.UpdateStrategy.WayBack = &metav1.Duration{} }, "wayBack is 0s"},
		"a statement":        {func(v *View) { v.Versions.Instances[0].Broken = "error 1064" }, "has written: error 1064"},
		"a re-clone":         {func(v *View) { v.Versions.Instances[0].Replaced = true }, "needs a clone"},
		"a scale-in":         {func(v *View) { v.Versions.Instances = v.Versions.Instances[1:] }, "db-0 was removed"},
		"a preflight":        {func(v *View) { again(v); v.Progress.Phase = rollout.PhasePreflightFailed }, ""},
		"the next upgrade":   {func(v *View) { again(v); v.Progress.Phase = rollout.PhaseCanary }, "the next series has begun"},
		"a failover":         {func(v *View) { v.Versions.Primary, v.Versions.Data = "db-0", v80 }, "db-0 became the primary"},
		"other rows": {func(v *View) {
			v.Cluster.Status.Verification = &mysqlv1.VerificationStatus{Differences: []mysqlv1.ReplicaDifference{{Name: "db-0", Objects: []string{"table t"}}}}
		}, "differs from the primary in table t"},
	} {
		v := upgraded()
		c.change(&v)
		if got := Next(v); got.Exists() != (c.want == "") || !strings.Contains(got.Ended, c.want) {
			t.Errorf("%s: %+v, want the end %q", name, got, c.want)
		}
	}
}

func TestInstanceGetsLaterChangesButNotThoseOfTheUpgrade(t *testing.T) {
	v := upgraded()
	if got := RevisionOf(v.Cluster, v.Progress, "db-0", v.Progress.Revision); got.Name != v.Progress.WayBack.From {
		t.Errorf("the upgrade changes the instance to %+v", got)
	}
	edit(&v, func(s *mysqlv1.MySQLClusterSpec) {
		s.Version, s.MySQL.Config = "8.4.3", map[string]string{"mysql_native_password": "ON", "wait_timeout": "9"}
	})
	store(&v)
	got, stored := revision.Stored(v.Cluster, RevisionOf(v.Cluster, v.Progress, "db-0", v.Progress.Revision).Name)
	if want := map[string]string{"expire_logs_days": "3", "wait_timeout": "9"}; !stored || got.Spec.Version != "8.0.32" || !maps.Equal(got.Spec.MySQL.Config, want) {
		t.Errorf("the instance gets %+v, want MySQL 8.0.32 with %v", got, want)
	}
}

func TestInstanceSkipsNoSeries(t *testing.T) {
	v := upgraded()
	edit(&v, func(s *mysqlv1.MySQLClusterSpec) { s.Version = "9.7.4" })
	v.Progress.Phase = rollout.PhaseCanary
	for _, step := range []struct {
		server, data version.MySQL
		want         string
	}{{v80, v80, "8.4.2"}, {want: "8.4.2"}, {v84, v80, "8.4.2"}, {v84, v84, "9.7.4"}} {
		v.Versions.Instances[0].Server, v.Versions.Instances[0].Data = step.server, step.data
		store(&v)
		if got := RevisionOf(v.Cluster, v.Progress, "db-0", v.Progress.Revision).Spec.Version; got != step.want {
			t.Errorf("with MySQL %s and the data of %s, it gets %s, want %s", step.server, step.data, got, step.want)
		}
	}
}

func TestConditionDoesNotWaitForTheStoredState(t *testing.T) {
	v := upgraded()
	v.Now = v.Now.Add(mysqlv1.DefaultWayBack)
	if reason, message := Describe(v); reason != mysqlv1.ReasonWayBackEnded {
		t.Errorf("after the period, the condition is %s: %s", reason, message)
	}
	if store(&v); WhyWithheld(v.Cluster, v.Progress, "db-0") == "" || WhyWithheld(v.Cluster, v.Progress, "db-2") != "" {
		t.Error("until its upgrade, db-0 and no other replica must be withheld")
	}
}

func TestAdviceNamesEachFieldOfTheUpgrade(t *testing.T) {
	v := switchedOver()
	edit(&v, func(s *mysqlv1.MySQLClusterSpec) { s.Image = "mysql:8.4.2" })
	v.PrimaryRevision = v.Progress.Revision
	store(&v)
	if _, got := Describe(v); !strings.HasSuffix(got, "set spec.version to 8.0.32 and remove spec.image") {
		t.Errorf("the condition is %q", got)
	}
}

func TestInvalidSpecCostsTheWayBackOnlyIfWritesNeedTheInstance(t *testing.T) {
	v := upgraded()
	v.SpecInvalid, v.Versions.Instances[0].Running = true, false
	withSpare := Protect(v).Kept
	v.Versions.Instances[2].Running = false
	if without := Protect(v).Kept; withSpare != "db-0" || without != "" {
		t.Errorf("%q is protected beside another replica, and %q without one", withSpare, without)
	}
}

func TestRevertAfterAFailoverCompletesTheReturn(t *testing.T) {
	v := upgraded()
	later := v.Progress.Revision
	v.Now = v.Now.Add(2 * reportedFor)
	v.Versions.Primary, v.Versions.Data = "db-0", v80
	v.Progress.WayBack, v.Progress.LastGood = Next(v), v.Progress.WayBack.From
	if IsAhead(v.Cluster, v.Progress, later) {
		t.Error("the upgraded replicas are rolled back although the spec asks for their series")
	}
	edit(&v, func(s *mysqlv1.MySQLClusterSpec) { s.Version = v80.String() })
	reverted := v.Progress.Revision
	v.Progress.Revision = later // the edit is not stored yet
	v.Progress.WayBack, v.Progress.Revision = Next(v), reverted
	if !IsAhead(v.Cluster, v.Progress, later) {
		t.Errorf("the upgraded replicas wait for the window, with %+v", v.Progress.WayBack)
	}
}
