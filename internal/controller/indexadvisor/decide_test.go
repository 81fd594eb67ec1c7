// SPDX-License-Identifier: Apache-2.0

package indexadvisor

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/advice"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

func newState() *state {
	now, c := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC), &mysqlv1.MySQLCluster{}
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	c.Spec.Autopilot = mysqlv1.AutopilotSpec{Mode: mysqlv1.AutopilotAuto, Indexes: &mysqlv1.AutopilotIndexes{
		Databases: []string{"shop"}, MaxBuildTime: &metav1.Duration{Duration: time.Minute},
	}}
	c.Status = mysqlv1.MySQLClusterStatus{
		HA: &mysqlv1.HAStatus{ClusterUID: "a", Bootstrapped: true, Opened: true}, Autopilot: &mysqlv1.AutopilotStatus{},
		Backup:     &mysqlv1.ClusterBackupStatus{LastSuccessfulTime: &metav1.Time{Time: now}},
		Conditions: []metav1.Condition{{Type: "Ready", Status: "True"}, {Type: "Available", Status: "True"}},
	}
	return &state{cluster: c, now: now}
}

func measured(t *testing.T, proven ...index.Proven) *state {
	t.Helper()
	s := newState()
	expectNext(t, s, "Measuring")
	s.finish(taskpod.Observation{Succeeded: true, Status: task.Status{Indexes: &task.IndexesResult{Proven: proven}}})
	return s
}

func expectNext(t *testing.T, s *state, want string) {
	t.Helper()
	starts := want == "Measuring" || want == "Creating"
	if work := s.next(); (work != nil) != starts || !strings.Contains(s.Message, want) {
		t.Fatalf("got %+v with %q, want %q", work, s.Message, want)
	}
}

func example() index.Proven {
	return index.Proven{Database: "shop", Name: "keelson_1", BuildSeconds: 1}
}

func TestCreationNeedsEveryPermission(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*state)
		want   string
	}{
		"permitted":       {func(*state) {}, "Creating"},
		"Recommend":       {func(s *state) { s.cluster.Spec.Autopilot.Mode = "" }, ""},
		"no maxBuildTime": {func(s *state) { s.cluster.Spec.Autopilot.Indexes.MaxBuildTime = nil }, ""},
		"other database":  {func(s *state) { s.Proven[0].Database = "other" }, ""},
		"long build":      {func(s *state) { s.Proven[0].BuildSeconds = 61 }, ""},
		"restored":        {func(s *state) { s.cluster.Status.HA.ClusterUID = "b" }, "Measuring"},
		"standby":         {func(s *state) { s.cluster.Status.HA.Following = true }, "Waiting"},
		"not ready":       {func(s *state) { s.cluster.Status.Conditions[0].Status = "False" }, "not healthy"},
		"no backups":      {func(s *state) { s.cluster.Spec.Backup = nil }, "set spec.backup"},
		"closing window": {func(s *state) {
			s.cluster.Spec.UpdateStrategy.Window = &mysqlv1.MaintenanceWindow{Schedule: "2 11 * * *", Duration: metav1.Duration{Duration: time.Hour}}
		}, "window opens"},
	} {
		t.Run(name, func(t *testing.T) {
			s := measured(t, example())
			c.change(s)
			expectNext(t, s, c.want)
		})
	}
}

func TestStoppedCreationIsNotRepeatedBeforeTheNextProof(t *testing.T) {
	s := measured(t, example())
	expectNext(t, s, "Creating")
	s.cluster.Status.Conditions[0].Status = "False"
	if s.whyAbort(task.StageComparing) == "" || s.whyAbort(task.StageBuilding) != "" {
		t.Error("an unhealthy cluster must stop the Job before its build, and only then")
	}
	if s.cluster.Spec.Autopilot.Mode = ""; s.whyAbort("") == "" {
		t.Error("the Job continues in Recommend")
	}
	s.finish(taskpod.Failed("stopped"))
	if h := s.status().Status.Autopilot.History[0]; h.Result != mysqlv1.AutopilotFailed || !strings.Contains(h.Message, "SHOW INDEX") {
		t.Errorf("got %+v", h)
	}
	s.cluster.Spec.Autopilot.Mode, s.now = mysqlv1.AutopilotAuto, s.now.Add(time.Minute)
	expectNext(t, s, "")
	s.now = s.now.Add(time.Hour)
	expectNext(t, s, "Measuring")
}

func TestNewFindingIsMeasuredAfterAnHour(t *testing.T) {
	s := measured(t)
	s.cluster.Status.Autopilot.Recommendations = []mysqlv1.AutopilotRecommendation{{Reason: advice.ReasonCostlyQuery, Subject: "1"}}
	expectNext(t, s, "")
	s.now = s.now.Add(time.Hour)
	expectNext(t, s, "Measuring")
}

func TestNeededIndexStaysNeeded(t *testing.T) {
	s := newState()
	s.cluster.Status.Autopilot.Recommendations = []mysqlv1.AutopilotRecommendation{{Reason: advice.ReasonUnusedIndex, Subject: "x"}}
	for _, digest := range []string{"", "weekly", ""} {
		s.finishProof(&task.IndexesResult{Drops: []index.Drop{{Index: "x", NeededBy: digest}}})
	}
	if len(s.Drops) != 1 || s.Drops[0].NeededBy != "weekly" {
		t.Errorf("got %+v", s.Drops)
	}
}

func TestOtherDatabasesAreMeasuredAtOnce(t *testing.T) {
	s := measured(t)
	s.cluster.Spec.Autopilot.Indexes.Databases = []string{"Shop"}
	expectNext(t, s, "Measuring")
}

func TestBuildStopsAtAStandbyButNotForItself(t *testing.T) {
	s := measured(t, example())
	expectNext(t, s, "Creating")
	if s.cluster = s.status(); s.whyAbort(task.StageComparing) != "" {
		t.Errorf("the build stops: %s", s.whyAbort(task.StageComparing))
	}
	if s.cluster.Status.HA.Following = true; s.whyAbort(task.StageBuilding) == "" {
		t.Error("the build continues at a standby")
	}
}
