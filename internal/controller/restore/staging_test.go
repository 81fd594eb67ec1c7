// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

func stagedRecovery() mysqlv1.MySQLClusterStatus {
	return mysqlv1.MySQLClusterStatus{
		HA:      &mysqlv1.HAStatus{Bootstrapping: "db-0"},
		Restore: &mysqlv1.ClusterRestoreStatus{Step: mysqlv1.RestorePreparing, PVC: "data-db-0"},
	}
}

func TestRecoveryLeavesTheInstanceVolumeOnlyIfItIsUnsuitable(t *testing.T) {
	full := taskpod.Failed("no space left on device")
	full.Status.NeedsTemporaryVolume = "too small"
	for message, test := range map[string]struct {
		job    taskpod.Observation
		staged bool
	}{
		"restoring into PVC data-db-0": {staged: true},
		"retrying after: evicted":      {job: taskpod.Failed("evicted"), staged: true},
		"Insufficient memory":          {job: taskpod.Observation{Unplaced: "Insufficient memory"}},
		"because too small":            {job: full},
	} {
		got := Advance(stagedRecovery(), Facts{Now: began, Job: test.job}).Restore
		if (got.PVC != "") != test.staged || !strings.Contains(got.Message, message) || got.Step != mysqlv1.RestorePreparing {
			t.Errorf("got %+v, want the message %q", got, message)
		}
	}
}

func TestStagedDataIsDiscardedOnlyIfTheInstanceCannotTakeIt(t *testing.T) {
	f := serving()
	status := Advance(Advance(stagedRecovery(), f), Facts{Now: began, Job: taskpod.Failed("evicted")})
	f.Now = began.Add(time.Hour)
	if status = Advance(Advance(status, f), f); !status.Restore.StepTime.Time.Equal(f.Now) {
		t.Fatalf("the time of the second Job counts as waiting: %+v", status.Restore)
	}
	f.Now = f.Now.Add(time.Hour)
	for name, test := range map[string]struct {
		state, why, node, reason string
		staged                   bool
	}{
		"it is starting":              {state: "Initializing", staged: true},
		"it is unreachable":           {why: "no report", staged: true},
		"another instance is missing": {state: "Empty", why: "not ready", reason: "WaitingForInstances", staged: true},
		"the operator was down":       {state: "Empty", why: "not ready", reason: "Restoring", staged: true},
		"it has failed":               {state: "Empty", why: "permission denied"},
		"it has moved":                {node: "another"},
	} {
		status.Instances = []mysqlv1.InstanceStatus{{Name: "db-0", State: test.state, Why: test.why, Node: test.node}}
		status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionAvailable), Reason: test.reason}}
		if got := Advance(status, f).Restore; (got.PVC != "") != test.staged || (got.Source != "") != test.staged {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestVolumeIsSharedOnlyWithTheSameReleaseAndUser(t *testing.T) {
	var pod backuppod.Pod
	pod.Platform.OperatorImage = "new"
	for _, test := range []struct {
		image, want string
		group       int64
	}{{"new", "", 999}, {"old", "another release", 999}, {"new", "securityContext", 1001}} {
		got := whyNotShare(pod, &corev1.PodSpec{
			InitContainers:  []corev1.Container{{Name: naming.ContainerInstall, Image: test.image}},
			SecurityContext: &corev1.PodSecurityContext{RunAsUser: new(int64(999)), FSGroup: &test.group},
		})
		if (got == "") != (test.want == "") || !strings.Contains(got, test.want) {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
