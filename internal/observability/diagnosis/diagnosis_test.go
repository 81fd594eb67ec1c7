// SPDX-License-Identifier: Apache-2.0

package diagnosis

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

var start = time.Date(2026, 1, 2, 3, 4, 0, 0, time.UTC)

var (
	running = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(start)}}
	backoff = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
)

func newPod(ready corev1.ConditionStatus, restarts int, state corev1.ContainerState) *corev1.Pod {
	return &corev1.Pod{
		Name: "db-0", UID: "p",
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "mysql"}}},
		Status: corev1.PodStatus{
			Conditions:        []corev1.PodCondition{{Type: corev1.PodReady, Status: ready, LastTransitionTime: metav1.NewTime(start)}},
			ContainerStatuses: []corev1.ContainerStatus{{Name: "mysql", RestartCount: int32(restarts), State: state}},
		},
	}
}

func TestLoopIsDueAfterFiveMinutesOfCrashes(t *testing.T) {
	const never, yes, no = -1, corev1.ConditionTrue, corev1.ConditionFalse
	exits := func(n int) Server { return Server{Manager: "m", Exits: int64(n)} }
	for name, test := range map[string]struct {
		at          func(second int) (*corev1.Pod, Server)
		first, want int
	}{
		"container":            {func(s int) (*corev1.Pod, Server) { return newPod(no, s/100, backoff), Server{} }, 0, 300},
		"container, seen late": {func(s int) (*corev1.Pod, Server) { return newPod(no, s/50, backoff), Server{} }, 200, 300},
		"mysqld, seen late": {func(s int) (*corev1.Pod, Server) {
			if s == 200 {
				return newPod(no, 0, running), Server{}
			}
			return newPod(no, 0, running), Server{Manager: "m", Exits: int64(s / 30), Down: true}
		}, 200, 300},
		"Ready between crashes":      {func(s int) (*corev1.Pod, Server) { return newPod(yes, 0, running), exits(s / 60) }, 0, 360},
		"crash late in the recovery": {func(s int) (*corev1.Pod, Server) { return newPod(no, 0, running), exits(s / 400) }, 0, 1200},
		"waits without exits":        {func(int) (*corev1.Pod, Server) { return newPod(no, 0, running), Server{Manager: "m", Down: true} }, 0, 300},
		"one crash, long recovery":   {func(s int) (*corev1.Pod, Server) { return newPod(no, 0, running), exits(min(s, 1)) }, 0, never},
		"stops after four minutes":   {func(s int) (*corev1.Pod, Server) { return newPod(yes, 0, running), exits(min(s, 240)) }, 0, never},
		"rare crashes":               {func(s int) (*corev1.Pod, Server) { return newPod(yes, s/400, running), Server{} }, 0, never},
		"old restarts":               {func(int) (*corev1.Pod, Server) { return newPod(no, 9, running), exits(9) }, 0, never},
		"no pod":                     {func(int) (*corev1.Pod, Server) { return nil, Server{} }, 0, never},
	} {
		got, loop := never, Loop{}
		for second := test.first; second < 3600 && got == never; second += 10 {
			now := start.Add(time.Duration(second) * time.Second)
			pod, server := test.at(second)
			if loop = loop.Observe(now, pod, server); loop.IsDue(now) {
				got = second
			}
		}
		if got != test.want {
			t.Errorf("%s: due after %d s, want %d", name, got, test.want)
		}
	}
}

func logged(at time.Time, fields ...string) string {
	entry := map[string]string{}
	for i := 0; i < len(fields); i += 2 {
		entry[fields[i]] = fields[i+1]
	}
	text, err := json.Marshal(entry)
	if err != nil {
		panic(err)
	}
	return at.Format(time.RFC3339Nano) + " " + string(text) + "\n"
}

func mysqldError(at time.Time, message string) string {
	return logged(at, "level", "ERROR", "logger", "mysqld", "code", "MY-000001", "msg", message)
}

func TestReportNamesProbableCause(t *testing.T) {
	exited := func(container, reason string) *corev1.Pod {
		pod := newPod(corev1.ConditionFalse, 4, backoff)
		pod.Status.ContainerStatuses[0].Name = container
		pod.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 137, Reason: reason}
		return pod
	}
	down := newPod(corev1.ConditionFalse, 0, running)
	aborting := mysqldError(start, "Data Dictionary initialization failed.")
	for want, facts := range map[string]InstanceFacts{
		"db-0 (OutOfMemory)":           {Pod: exited("mysql", "OOMKilled")},
		"db-0 (Killed)":                {Pod: exited("mysql", "Error")},
		"db-0 (AddedContainerFailure)": {Pod: exited("agent", "OOMKilled")},
		"db-0 (VolumeFull)":            {Pod: down, Log: mysqldError(start, "Operating system error number 28 in a file operation.") + aborting},
		"db-0 (NodeLimit)":             {Pod: down, Log: mysqldError(start, "io_setup() failed with EAGAIN after 5 attempts.") + aborting},
		"db-0 (FileLocked)":            {Pod: down, Log: mysqldError(start, "Unable to lock ./ibdata1 error: 11") + aborting},
		"db-0 (DataCorruption)":        {Pod: down, Log: aborting},
		"db-0 (InvalidConfiguration)":  {Pod: down, Log: mysqldError(start, "unknown variable 'foo=1'.")},
		"db-0 (ServerCrash)":           {Pod: down, Log: logged(start, "logger", "mysqld", "msg", "2026-01-02T03:04:00Z UTC - mysqld got signal 11 ;")},
		"db-0 (ManagerCrash)":          {Pod: down, Log: "2026-01-02T03:04:00Z panic: nil map\n"},
		"db-0 (Unknown)":               {Pod: down, Log: mysqldError(start.Add(-time.Hour), "Out of memory")},
		"":                             {Pod: newPod(corev1.ConditionTrue, 0, running), Log: aborting},
	} {
		facts.Name = "db-0"
		if got := Build(start, &mysqlv1.MySQLCluster{}, []InstanceFacts{facts}).Summary(); got != want {
			t.Errorf("the summary is %q, want %q", got, want)
		}
	}
}

func TestFailedProbeIsACauseOnlyAfterARestart(t *testing.T) {
	failed := corev1.Event{Type: corev1.EventTypeWarning, Reason: "Unhealthy", Message: "Startup probe failed"}
	failed.LastTimestamp.Time = start
	for restarts, want := range []string{"db-0 (Unknown)", "db-0 (ProbeFailure)"} {
		facts := InstanceFacts{Name: "db-0", Pod: newPod(corev1.ConditionFalse, restarts, running), Events: []corev1.Event{failed}}
		if got := Build(start, &mysqlv1.MySQLCluster{}, []InstanceFacts{facts}).Summary(); got != want {
			t.Errorf("after %d restarts the summary is %q, want %q", restarts, got, want)
		}
	}
}

func TestReportHoldsNoSecretOrLiteral(t *testing.T) {
	const leak = "Duplicate entry 'hunter2'"
	pod := newPod(corev1.ConditionFalse, 4, backoff)
	pod.Annotations = map[string]string{"a": "hunter2"}
	pod.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "A", Value: "hunter2"}}
	pod.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Message: "hunter2"}
	cluster := &mysqlv1.MySQLCluster{Status: mysqlv1.MySQLClusterStatus{
		Conditions: []metav1.Condition{{Message: leak}}, Decisions: []mysqlv1.DecisionStatus{{Because: []string{leak}}},
		Instances: []mysqlv1.InstanceStatus{{Name: "db-0", Why: leak}},
	}}
	text, err := Build(start, cluster, []InstanceFacts{{
		Name: "db-0", Pod: pod, Events: []corev1.Event{{Reason: "Unhealthy", Message: "Readiness probe failed: hunter2"}},
		Log: mysqldError(start, leak) + logged(start, "logger", "querylog/slow", "msg", "hunter2") +
			logged(start, "msg", "Canceled", "statement", "hunter2") + logged(start, "msg", "Failed", "err", leak) +
			logged(start, "logger", "mysqld", "msg", "  AND pin = hunter2") + `2026-01-02T03:04:00Z {"statement":"hunter2`,
	}}).Encode(1 << 20)
	gomega.NewWithT(t).Expect(string(text), err).To(gomega.And(
		gomega.Not(gomega.ContainSubstring("hunter2")), gomega.ContainSubstring("MY-000001: Duplicate entry [redacted]")))
}

func TestEncodeKeepsCauseAndNewestLinesWithinLimit(t *testing.T) {
	g := gomega.NewWithT(t)
	log := strings.Repeat(logged(start, "msg", strings.Repeat("x", 1000)), 200) + mysqldError(start, "page is corrupt")
	report := Build(start, &mysqlv1.MySQLCluster{}, []InstanceFacts{{Name: "db-0", Log: log}})
	text, err := report.Encode(4000)
	g.Expect(len(text), err).To(gomega.BeNumerically("<=", 4000))
	g.Expect(string(text)).To(gomega.MatchRegexp(`(?s)DataCorruption.*log:.*page is corrupt.*truncated: true`))
	g.Expect(report.Instances[0].Log).To(gomega.HaveLen(maxLogLines))
}

func TestRepeatedLogLinesDoNotDisplaceErrors(t *testing.T) {
	noise := logged(start, "level", "INFO", "logger", "mysqld", "code", "MY-013541", "msg", "Doublewrite page")
	lines := formatLog(parseLog(mysqldError(start, "first") + strings.Repeat(noise, 200) + mysqldError(start, "last")))
	gomega.NewWithT(t).Expect(strings.Join(lines, "\n")).To(
		gomega.MatchRegexp(`^.*first\n(.*Doublewrite page\n){3}.*\[197 more of MY-013541\]\n.*last$`))
}
