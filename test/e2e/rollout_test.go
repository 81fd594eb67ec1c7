// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// rolloutCluster creates a cluster with a short soak and waits until it is Ready.
func rolloutCluster(t *testing.T, name string, soak time.Duration) *mysqlv1.MySQLCluster {
	t.Helper()
	c := manifest(t, namespace(t), name)
	c.Spec.UpdateStrategy.Soak = &metav1.Duration{Duration: soak}
	must(t, env.Create(t.Context(), c))
	return ready(t, c, 6*time.Minute)
}

func changeSpec(t *testing.T, c *mysqlv1.MySQLCluster, change func(*mysqlv1.MySQLClusterSpec)) {
	t.Helper()
	before := read(t, c)
	after := before.DeepCopy()
	change(&after.Spec)
	must(t, env.Patch(t.Context(), after, client.MergeFrom(before)))
}

func withVariable(name, value string) func(*mysqlv1.MySQLClusterSpec) {
	return func(s *mysqlv1.MySQLClusterSpec) { s.MySQL.Config = map[string]string{name: value} }
}

// followRollout waits for a reason of UpToDate and a healthy cluster. It returns how many new pods each instance had.
func followRollout(t *testing.T, c *mysqlv1.MySQLCluster, reason mysqlv1.Reason, start func()) map[string]int {
	t.Helper()
	return followRolloutFor(t, 8*time.Minute, c, reason, start)
}

func followRolloutFor(t *testing.T, atMost time.Duration, c *mysqlv1.MySQLCluster, reason mysqlv1.Reason, start func()) map[string]int {
	t.Helper()
	last, err := pods(t.Context(), c)
	must(t, err)
	start()
	recreated := map[string]int{}
	eventually(t, atMost, func() error {
		now := read(t, c)
		list, err := pods(t.Context(), c)
		for name, pod := range list {
			if pod.UID != last[name].UID {
				last[name] = pod
				recreated[name]++
			}
		}
		phase, status := mysqlv1.RolloutRolledBack, metav1.ConditionFalse
		if reason == mysqlv1.ReasonAllUpToDate {
			phase, status = mysqlv1.RolloutComplete, metav1.ConditionTrue
		}
		switch {
		case err != nil:
			return err
		case now.Status.ObservedGeneration != now.Generation || now.Status.Rollout.Phase != phase:
			return fmt.Errorf("the update has not ended: %+v", now.Status.Rollout)
		}
		if err := framework.Is(now, mysqlv1.ConditionUpToDate, status, reason); err != nil {
			return err
		}
		return framework.Healthy(now)
	})
	return recreated
}

func expectVariable(t *testing.T, c *mysqlv1.MySQLCluster, name, want string) {
	t.Helper()
	for i := range int(*c.Spec.Replicas) {
		instance := naming.Instance(c.Name, i)
		if got := mustLocal(t, c.Namespace, instance, "SELECT @@"+name); got != want {
			t.Errorf("%s of %s = %s, want %s", name, instance, got, want)
		}
	}
}

func expectOneRestartEach(t *testing.T, c *mysqlv1.MySQLCluster, got map[string]int) {
	t.Helper()
	want := map[string]int{}
	for i := range int(*c.Spec.Replicas) {
		want[naming.Instance(c.Name, i)] = 1
	}
	if !maps.Equal(got, want) {
		t.Errorf("new pods = %v, want %v", got, want)
	}
}

// A static variable takes effect without any further action.
func TestCoreRollingUpdate(t *testing.T) {
	t.Parallel()
	c := rolloutCluster(t, "one_instance", time.Second)
	expectOneRestartEach(t, c, followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() { changeSpec(t, c, withVariable("back_log", "77")) }))
	expectVariable(t, c, "back_log", "77")
	expectNoWarnings(t, c)
	t.Run("spec.monitoring changes without a restart", func(t *testing.T) { monitoringChangesOnline(t, read(t, c)) })
	t.Run("top shows queries and lock waits", func(t *testing.T) { topShowsQueriesAndLockWaits(t, read(t, c)) })
}

// Each change is made to one cluster under load.
func TestRollingUpdates(t *testing.T) {
	c := rolloutCluster(t, "three_instances", 5*time.Second)
	a := application(t, c)
	for _, step := range []struct {
		name string
		run  func(*testing.T, *mysqlv1.MySQLCluster)
	}{
		{"a static variable", staticVariableRollsOut},
		// Admission cannot know the variables of plugins.
		{"an unknown variable", rollsBack("audit_log_policy", withVariable("audit_log_policy", "ALL"))},
		{"a value that fails at start", rollsBack("no_such_charset", withVariable("character_set_server", "no_such_charset"))},
		{"a missing image", rollsBack("Image", func(s *mysqlv1.MySQLClusterSpec) { s.Image = "docker.io/library/no-such-image:" + env.Version })},
		{"an image without mysqld", rollsBack("mysqld", func(s *mysqlv1.MySQLClusterSpec) { s.Image = operatorImageName(t) })},
		{"a crash-looping container", rollsBack("CrashLoopBackOff", withCrashingSidecar)},
		{"an unschedulable pod", rollsBack("nodes are available", withoutNodes)},
		{"the primary and the operator are killed", rolloutSurvivesKills},
	} {
		if !t.Run(step.name, func(t *testing.T) {
			a.report(t, func(*framework.Load) { step.run(t, read(t, c)) }, "-pause", thinkTime)
		}) {
			return
		}
	}
	equalSets(t, read(t, c))
}

// With two instances the planner cannot move a primary that is merely leaving, so the update requests the switchover.
func TestRollingRestartOfTwoInstances(t *testing.T) {
	c := rolloutCluster(t, "two_instances", time.Second)
	p := install(t, c)
	application(t, c).report(t, func(*framework.Load) {
		expectOneRestartEach(t, c, followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() {
			p.shows(t, []string{"Writes block", "All instances are restarted"}, "restart")
		}))
	}, "-pause", thinkTime)
	expectNoWarnings(t, c)
	if now := read(t, c); now.Status.HA.Primary == c.Status.HA.Primary {
		t.Errorf("%s is still the primary", now.Status.HA.Primary)
	}
}

func staticVariableRollsOut(t *testing.T, c *mysqlv1.MySQLCluster) {
	expectOneRestartEach(t, c, followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() { changeSpec(t, c, withVariable("back_log", "77")) }))
	expectVariable(t, c, "back_log", "77")
	expectNoWarnings(t, c)
	if got := read(t, c).Status.HA.Epoch - c.Status.HA.Epoch; got != 1 {
		t.Errorf("the primary changed %d times, want 1", got)
	}
}

// rollsBack returns a step that makes a bad change, expects its rollback with a cause, and reverts the spec.
func rollsBack(cause string, change func(*mysqlv1.MySQLClusterSpec)) func(*testing.T, *mysqlv1.MySQLCluster) {
	return func(t *testing.T, c *mysqlv1.MySQLCluster) {
		primary, err := processIdentityOf(t.Context(), c, c.Status.HA.Primary)
		must(t, err)
		recreated := followRollout(t, c, mysqlv1.ReasonRolledBack, func() { changeSpec(t, c, change) })
		now := read(t, c)
		t.Log(now.Status.Rollout.Failure)
		if !strings.Contains(now.Status.Rollout.Failure, cause) {
			t.Errorf("the failure does not mention %q", cause)
		}
		if names := slices.Collect(maps.Keys(recreated)); len(names) > 1 {
			t.Errorf("%q were restarted, want one replica at most", names)
		}
		if after, err := processIdentityOf(t.Context(), c, c.Status.HA.Primary); err != nil || after != primary || now.Status.HA.Epoch != c.Status.HA.Epoch {
			t.Errorf("the primary was disturbed: it was %s and is %s (%v) in epoch %d", primary, after, err, now.Status.HA.Epoch)
		}
		reverted := followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() { changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) { *s = c.Spec }) })
		if len(reverted) > 0 {
			t.Errorf("reverting the spec restarted %v", reverted)
		}
	}
}

func operatorImageName(t *testing.T) string {
	t.Helper()
	d, err := operator(t.Context())
	must(t, err)
	return d.Spec.Template.Spec.Containers[0].Image
}

func withCrashingSidecar(s *mysqlv1.MySQLClusterSpec) {
	patch := fmt.Sprintf(`{"containers":[{"name":"sidecar","image":%q,"command":["sh","-c","exit 1"],
		"securityContext":{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]}}}]}`, env.Image())
	s.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(patch)}}
}

func withoutNodes(s *mysqlv1.MySQLClusterSpec) {
	s.Placement.NodeSelector = map[string]string{corev1.LabelHostname: "no-such-node"}
	s.UpdateStrategy.Timeout = &metav1.Duration{Duration: 30 * time.Second}
}

// rolloutSurvivesKills kills the primary's pod during the soak, and the operator while another instance is updated.
func rolloutSurvivesKills(t *testing.T, c *mysqlv1.MySQLCluster) {
	reaches := func(phase mysqlv1.RolloutPhase) {
		eventually(t, 5*time.Minute, func() error {
			if r := read(t, c).Status.Rollout; r.Phase != phase || r.Instance == "" {
				return fmt.Errorf("the update is not in phase %s: %+v", phase, r)
			}
			return nil
		})
	}
	followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() {
		changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) {
			withVariable("back_log", "88")(s)
			s.UpdateStrategy.Soak = &metav1.Duration{Duration: 30 * time.Second}
		})
		reaches(mysqlv1.RolloutSoaking)
		kill(t, c, c.Status.HA.Primary)
		reaches(mysqlv1.RolloutUpdating)
		killOperator(t)
	})
	expectVariable(t, c, "back_log", "88")
}
