// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func preparingCluster(available metav1.ConditionStatus) *mysqlv1.MySQLCluster {
	c := &mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{Replicas: new(int32(3))}, Status: inPlace(mysqlv1.RestorePreparing)}
	c.Status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionAvailable), Status: available}}
	return c
}

func TestCutoverNeedsInstancesThatStopAndReturn(t *testing.T) {
	const serves, down = metav1.ConditionTrue, metav1.ConditionFalse
	well, pending := Member{Name: "db"}, Member{Name: "db-2", CannotStart: "its pod is Pending"}
	fenced := Member{Name: "db-2", CannotStart: "its pod is Pending", Fenced: true}
	for name, test := range map[string]struct {
		available metav1.ConditionStatus
		members   []Member
		want      string
	}{
		"all can":                        {serves, []Member{well, well, well}, ""},
		"a pod is Pending":               {serves, []Member{well, well, pending}, "db-2 could not be restarted, because its pod is Pending"},
		"it is fenced":                   {serves, []Member{well, well, fenced}, ""},
		"it is being removed":            {serves, []Member{well, well, well, {Surplus: true, CannotStart: "it has no pod"}}, ""},
		"there is no service to lose":    {down, []Member{well, well, pending}, ""},
		"too few could accept writes":    {down, []Member{well, fenced, pending}, "needs 2 running instances and would have 1"},
		"a fenced pod cannot be stopped": {serves, []Member{well, well, {Fenced: true, CannotStop: "unreachable"}}, "unreachable"},
	} {
		got := CutoverObstacle(preparingCluster(test.available), test.members, nil, began)
		if !strings.Contains(got.Message, test.want) || (got.Message == "") != (test.want == "") || got.Final || got.Advancing {
			t.Errorf("%s: got %+v, want %q", name, got, test.want)
		}
	}
}

func TestCutoverWaitsForBackupsThatCanSaveTheData(t *testing.T) {
	backup := func(name, trigger string, reason mysqlv1.Reason) *mysqlv1.MySQLBackup {
		b := spec.NewBackup("", name, "db", trigger)
		b.Status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionComplete), Reason: string(reason)}}
		return b
	}
	const scheduled, blocked, queued = naming.TriggerSchedule, mysqlv1.ReasonSecretMissing, mysqlv1.ReasonWaitingForBackup
	for name, test := range map[string]struct {
		backups   spec.Backups
		want      string
		advancing bool
	}{
		"one that was not seen yet":       {spec.Backups{backup("a", "", "")}, "MySQLBackup a is unfinished", true},
		"a running one of a schedule":     {spec.Backups{backup("a", scheduled, mysqlv1.ReasonBackupRunning)}, "MySQLBackup a", true},
		"a blocked one of the user":       {spec.Backups{backup("a", "", queued), backup("b", "", blocked)}, "MySQLBackup b cannot start", false},
		"the user's behind a blocked one": {spec.Backups{backup("a", scheduled, blocked), backup("b", "", queued)}, "MySQLBackup a cannot start", false},
		"blocked ones of schedules":       {spec.Backups{backup("a", scheduled, blocked), backup("b", scheduled, queued)}, "", false},
	} {
		members := []Member{{}, {}, {}}
		got := CutoverObstacle(preparingCluster(metav1.ConditionTrue), members, test.backups, began)
		if !strings.Contains(got.Message, test.want) || (got.Message == "") != (test.want == "") || got.Advancing != test.advancing {
			t.Errorf("%s: got %+v, want %q", name, got, test.want)
		}
	}
}

func TestCutoverIsHeldByAFailedBackupOfTheUser(t *testing.T) {
	ended := func(trigger string, phase mysqlv1.OperationPhase, after time.Duration) *mysqlv1.MySQLBackup {
		b := spec.NewBackup("", "copy", "db", trigger)
		b.Status.Phase, b.Status.CompletionTime = phase, new(metav1.NewTime(began.Add(after)))
		return b
	}
	const failed, completed = mysqlv1.OperationFailed, mysqlv1.OperationCompleted
	for name, test := range map[string]struct {
		backups spec.Backups
		held    bool
	}{
		"while the restore waited": {spec.Backups{ended("", failed, time.Hour)}, true},
		"just before the request":  {spec.Backups{ended("", completed, -time.Hour), ended("", failed, -time.Second)}, true},
		"long before the request":  {spec.Backups{ended("", failed, -time.Hour)}, false},
		"followed by a good one":   {spec.Backups{ended("", failed, time.Second), ended("", completed, time.Minute)}, false},
		"one of a schedule":        {spec.Backups{ended(naming.TriggerSchedule, failed, time.Second)}, false},
	} {
		got := FailedBackupObstacle(test.backups, began)
		if strings.Contains(got.Message, "MySQLBackup copy has failed") != test.held || got.Advancing {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
