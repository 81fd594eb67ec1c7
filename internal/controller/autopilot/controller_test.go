// SPDX-License-Identifier: Apache-2.0

package autopilot_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const growMemory = `{"mode":"Auto","resources":{"max":{"memory":"768Mi"}}}`

func TestMemoryGrowsInPlaceAndReturnsInTheSafeOrder(t *testing.T) {
	t.Parallel()
	e := newEnv(t, growMemory)
	generation := e.cluster().Generation
	e.load = e.missPool
	e.finish(mysqlv1.AutopilotKept)
	e.expectSteps("db-1 container 200m 384Mi/768Mi", "db-1 mysqld 768Mi", "db-0 container 200m 384Mi/768Mi", "db-0 mysqld 768Mi")
	e.expectNoWrites()
	if got := e.eventReasons(); !slices.Equal(got, []string{"AutopilotStarted", "AutopilotKept"}) || len(e.audited) != 2 {
		t.Errorf("events %q, audit records %+v", got, e.audited)
	}
	if got := e.cluster().Generation; got != generation {
		t.Errorf("the generation went from %d to %d", generation, got)
	}
	if got := e.metric("mysql_operator_autopilot_actions_total"); got != 1 {
		t.Errorf("%v actions were counted", got)
	}

	// A recreated pod starts with the spec and gets the applied values, also after the mode has changed.
	e.patch(`{"spec":{"autopilot":{"mode":"Off"}}}`)
	e.deletePod(replica)
	delete(e.settings, replica)
	e.createPod(replica)
	e.setStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Rollout = &mysqlv1.RolloutStatus{Instance: primary} })
	e.expectSteps()
	e.setStatus(func(s *mysqlv1.MySQLClusterStatus) {
		deadline := metav1.NewTime(e.clock.Now().Add(time.Hour))
		s.Rollout, s.ReadReplicas = nil, []mysqlv1.ReadReplicaStatus{{Name: "db--read-0", State: mysqlv1.ReadReplicaUpdating, Deadline: &deadline}}
	})
	e.expectSteps()
	e.setStatus(func(s *mysqlv1.MySQLClusterStatus) { s.ReadReplicas = nil })
	e.expectSteps("db-1 container 200m 384Mi/768Mi", "db-1 mysqld 768Mi")

	e.patch(`{"spec":{"autopilot":{"resources":null}}}`)
	e.expectSteps("db-1 mysqld 512Mi", "db-1 container 200m 256Mi/512Mi", "db-0 mysqld 512Mi", "db-0 container 200m 256Mi/512Mi")
	if mark, found := e.pod(primary).Annotations[naming.AnnotationAutopilot]; found || len(e.status().Applied.Resources.Limits) > 0 {
		t.Errorf("annotation %q, status %+v", mark, e.status())
	}
}

// metric returns the sum of a metric's series.
func (e *env) metric(name string) (sum float64) {
	families, err := e.registry.Gather()
	e.must(err)
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if family.GetName() == name {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return sum
}

func TestEditClearsTheAppliedValueAndLeavesThePodsToTheRollout(t *testing.T) {
	t.Parallel()
	e := newEnv(t, growMemory)
	e.load = e.missPool
	e.finish(mysqlv1.AutopilotKept)
	e.steps = nil
	e.patch(`{"spec":{"resources":{"limits":{"memory":"640Mi"}}}}`)
	e.expectSteps()
	if applied := e.status().Applied.Resources; len(applied.Limits) > 0 {
		t.Errorf("applied: %v", applied)
	}
}

func TestObstacleEndsInRevertAndRecommendation(t *testing.T) {
	t.Parallel()
	for cause, prepare := range map[string]func(*env){
		"enough capacity": func(e *env) { e.infeasible = true },
		"exceeded quota": func(e *env) {
			limit := corev1.ResourceList{corev1.ResourceLimitsMemory: resource.MustParse("1100Mi")}
			quota := &corev1.ResourceQuota{Namespace: e.key.Namespace, Name: "memory", Spec: corev1.ResourceQuotaSpec{Hard: limit}}
			e.must(e.api.Create(e.t.Context(), quota))
			quota.Status = corev1.ResourceQuotaStatus{Hard: limit, Used: corev1.ResourceList{corev1.ResourceLimitsMemory: resource.MustParse("1Gi")}}
			e.must(e.api.Status().Update(e.t.Context(), quota))
			e.awaitQuota()
		},
	} {
		t.Run(cause, func(t *testing.T) {
			t.Parallel()
			e := newEnv(t, growMemory)
			prepare(e)
			e.load = e.missPool
			e.finish(mysqlv1.AutopilotReverted)
			e.expectNoWrites()
			s := e.status()
			if len(s.Recommendations) != 1 || !strings.Contains(s.Recommendations[0].Message, cause) || len(s.Applied.Resources.Limits) > 0 {
				t.Errorf("status %+v", s)
			}
			if got := e.pod(replica).Spec.Containers[0].Resources.Limits.Memory().String(); got != "512Mi" {
				t.Errorf("the limit is %s", got)
			}
		})
	}
}

func TestDefaultModeWritesOnlyTheCondition(t *testing.T) {
	t.Parallel()
	e := newEnv(t, `{}`)
	e.reconcile()
	e.expectNoWrites()
	c := e.cluster()
	if c.Status.Autopilot != nil || meta.FindStatusCondition(c.Status.Conditions, string(mysqlv1.ConditionPerformanceNormal)) == nil {
		t.Errorf("status %+v", c.Status)
	}
}

func TestRecommendationsChangeNothingAndTheirPatchesApply(t *testing.T) {
	t.Parallel()
	e := newEnv(t, `{"resources":{"max":{"memory":"1Gi"}},"tuning":{}}`)
	e.load = func(_ string, s *signals.Sample) {
		jitter := s.Time.Unix() % 7
		s.PoolReads, s.PoolMisses, s.CPUSeconds, s.StatementSeconds = 20000, 2000+jitter, 6, 6
		s.RedoCapacity, s.CheckpointAge, s.RedoBytes = 128*mi, 100*mi, mi
	}
	e.reconcile()
	e.expectNoWrites()
	e.expectSteps()
	for _, r := range e.status().Recommendations {
		e.patch(r.Patch)
	}
	s := e.cluster().Spec
	got := []string{
		s.Resources.Limits.Memory().String(), s.Resources.Requests.Memory().String(), s.Resources.Requests.Cpu().String(),
		s.MySQL.Config["innodb_redo_log_capacity"],
	}
	if want := []string{"768Mi", "384Mi", "800m", "256M"}; !slices.Equal(got, want) || s.ReadReplicas != 1 {
		t.Errorf("the patches gave %q and %d read replicas, want %q and 1", got, s.ReadReplicas, want)
	}
}

func TestRedoLogIsSentWithTheUsersSettings(t *testing.T) {
	t.Parallel()
	e := newEnv(t, `{"mode":"Auto","tuning":{}}`)
	e.patch(`{"spec":{"mysql":{"config":{"wait_timeout":"77"}},"monitoring":{"topQueries":7,"slowQueryTime":"1s"}}}`)
	for _, name := range []string{primary, replica} {
		e.deletePod(name)
		e.createPod(name)
	}
	e.load = func(instance string, s *signals.Sample) {
		s.RedoCapacity, s.CheckpointAge, s.RedoBytes, s.PagesFlushed = 128*mi, 100*mi, mi, 100
		if e.settings[instance] != nil {
			s.RedoCapacity, s.PagesFlushed = 256*mi, 50
		}
	}
	e.finish(mysqlv1.AutopilotKept)
	e.expectSteps("db-1 mysqld 512Mi", "db-0 mysqld 512Mi")
	for _, want := range []string{`"innodb_redo_log_capacity":"256M"`, `"wait_timeout":"77"`, "long_query_time", ":7"} {
		if got := e.settings[primary].GetSettings(); !strings.Contains(got, want) {
			t.Errorf("the settings %s lack %s", got, want)
		}
	}
}

func TestWindowDeterminesTheVerificationPeriod(t *testing.T) {
	t.Parallel()
	e := newEnv(t, growMemory)
	e.patch(`{"spec":{"autopilot":{"window":"2m"}}}`)
	e.load = e.missPool
	a := e.until("the verification begins", func(s mysqlv1.AutopilotStatus) bool {
		return s.Action != nil && s.Action.Phase == mysqlv1.AutopilotVerifying
	}).Action
	if left := a.Deadline.Sub(e.clock.Now()); left < 5*time.Minute || left > 6*time.Minute {
		t.Errorf("the verification lasts another %s, want almost three windows", left)
	}
}

func TestOutOfMemoryRaisesTheLimitButNotThePool(t *testing.T) {
	t.Parallel()
	e := newEnv(t, growMemory)
	pod := e.pod(replica)
	pod.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
		Reason: "OOMKilled", FinishedAt: metav1.NewTime(e.clock.Now().Add(-time.Minute)),
	}
	e.must(e.api.Status().Update(t.Context(), pod))
	// An election that is overdue does not keep the action from starting.
	e.setStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.HA.Step, s.HA.StepDeadline = "Elect", new(metav1.NewMicroTime(e.clock.Now().Add(-time.Second)))
	})
	e.until("the action starts", func(s mysqlv1.AutopilotStatus) bool { return s.Action != nil })
	e.patch(`{}`)
	e.finish(mysqlv1.AutopilotKept)
	e.expectSteps("db-1 mysqld 512Mi", "db-1 container 200m 307Mi/614Mi", "db-0 mysqld 512Mi", "db-0 container 200m 307Mi/614Mi")
}

func TestReadReplicaIsWantedUntilItsPodCannotBeCreated(t *testing.T) {
	t.Parallel()
	e := newEnv(t, `{"mode":"Auto","reads":{"maxReplicas":1}}`)
	e.load = func(_ string, s *signals.Sample) { s.StatementSeconds = 6 }
	e.reconcile()
	if got := resources.ReadReplicas(e.cluster()); got != 1 {
		t.Fatalf("%d read replicas are wanted", got)
	}
	if r := e.finish(mysqlv1.AutopilotReverted); !strings.Contains(r.Message, "quota") || resources.ReadReplicas(e.cluster()) != 0 {
		t.Errorf("%+v, %+v", r, e.status().Applied)
	}
}

func TestSwitchoverIsRequestedOnce(t *testing.T) {
	t.Parallel()
	e := newEnv(t, `{"mode":"Auto","placement":{}}`)
	binding := &corev1.Binding{Name: replica, Target: corev1.ObjectReference{Name: "other"}}
	e.must(e.api.SubResource("binding").Create(t.Context(), e.pod(replica), binding))
	e.load = func(instance string, s *signals.Sample) { s.SlowDisk = instance == primary }
	e.reconcile()
	e.reconcile()
	var request mysqlv1.PromoteRequest
	e.must(json.Unmarshal([]byte(e.cluster().Annotations[naming.AnnotationPromote]), &request))
	if request.Instance != replica || request.Force || request.AcceptDataLoss {
		t.Fatalf("request %+v", request)
	}
	e.expectNoWrites()

	// The cluster controller refuses it.
	e.patch(`{"metadata":{"annotations":null}}`)
	e.setStatus(func(s *mysqlv1.MySQLClusterStatus) { s.HA.Answered = request.ID })
	e.finish(mysqlv1.AutopilotFailed)
	e.expectNoWrites()
	if c := e.cluster(); len(c.Annotations) > 0 || e.metric("mysql_operator_autopilot_at_bound") != 1 {
		t.Errorf("annotations %v, status %+v", c.Annotations, c.Status.Autopilot)
	}
}

func TestKillIsRecordedOnce(t *testing.T) {
	t.Parallel()
	e := newEnv(t, `{"mode":"Auto","guard":{"users":["app"],"maxQueryTime":"5s"}}`)
	e.kills = []signals.Kill{{Rule: signals.LongQuery, User: "app", Connection: 9, Time: e.clock.Now(), Gone: true}}
	e.finish(mysqlv1.AutopilotKept)
	e.expectNoWrites()
	if got := e.eventReasons(); !slices.Equal(got, []string{"SessionInterrupted"}) || len(e.audited) != 1 {
		t.Errorf("events %q, audit records %+v", got, e.audited)
	}
}

func TestKillsDoNotEvictTheLastRecordOfAJob(t *testing.T) {
	t.Parallel()
	e := newEnv(t, growMemory)
	e.load = e.missPool
	e.finish(mysqlv1.AutopilotKept)
	for n := range int64(10) {
		e.kills = append(e.kills, signals.Kill{Rule: signals.LongQuery, Connection: n, Time: e.clock.Now()})
	}
	e.reconcile()
	if h := e.status().History; len(h) != 10 || h[0].Job != mysqlv1.JobMemory {
		t.Errorf("history %+v", h)
	}
}

func TestNothingStartsWhileTheClusterIsBusy(t *testing.T) {
	t.Parallel()
	e := newEnv(t, growMemory)
	e.load = e.missPool
	for name, disturb := range map[string]func(){
		"paused":   func() { e.patch(`{"metadata":{"annotations":{"` + naming.AnnotationPaused + `":"true"}}}`) },
		"failover": func() { e.setStatus(func(s *mysqlv1.MySQLClusterStatus) { s.HA.Step = "Elect" }) },
		"rollout": func() {
			e.setStatus(func(s *mysqlv1.MySQLClusterStatus) {
				meta.FindStatusCondition(s.Conditions, "UpToDate").Status = metav1.ConditionFalse
			})
		},
	} {
		disturb()
		e.reconcile()
		if a := e.status().Action; a != nil {
			t.Fatalf("%s: %+v", name, a)
		}
		e.patch(`{"metadata":{"annotations":null}}`)
	}
	e.finish(mysqlv1.AutopilotKept)
}
