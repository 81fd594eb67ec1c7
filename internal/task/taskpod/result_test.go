// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func podIn(phase corev1.PodPhase, state corev1.ContainerState) *corev1.Pod {
	return &corev1.Pod{Status: corev1.PodStatus{
		Phase: phase, ContainerStatuses: []corev1.ContainerStatus{{Name: naming.ContainerTask, State: state}},
	}}
}

func exited(code int32, reason, message string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Reason: reason, Message: message}}
}

func TestJobResultExplainsTheOutcome(t *testing.T) {
	evicted := podIn(corev1.PodFailed, exited(1, "Error", `{"error":"canceled"}`))
	evicted.Status.Reason, evicted.Status.Message = "Evicted", "low on ephemeral-storage"
	for name, test := range map[string]struct {
		condition        batchv1.JobConditionType
		reason           string
		pod              *corev1.Pod
		ended, succeeded bool
		cause            string
	}{
		"no pod yet":       {},
		"running":          {pod: podIn(corev1.PodRunning, corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})},
		"succeeded":        {pod: podIn(corev1.PodSucceeded, exited(0, "", `{}`)), ended: true, succeeded: true},
		"pod is gone":      {condition: batchv1.JobComplete, ended: true, succeeded: true},
		"task error":       {pod: podIn(corev1.PodFailed, exited(1, "", `{"error":"no bucket"}`)), ended: true, cause: "no bucket"},
		"crash":            {pod: podIn(corev1.PodFailed, exited(2, "", "panic: x")), ended: true, cause: "code 2: panic: x"},
		"out of memory":    {pod: podIn(corev1.PodFailed, exited(137, "OOMKilled", "")), ended: true, cause: "spec.backup.resources"},
		"evicted":          {pod: evicted, ended: true, cause: "low on ephemeral-storage"},
		"deadline":         {condition: batchv1.JobFailed, reason: "DeadlineExceeded", ended: true, cause: "deadline"},
		"pod on lost node": {condition: batchv1.JobFailureTarget, pod: &corev1.Pod{}, ended: true, cause: "was deleted"},
	} {
		job := &batchv1.Job{}
		job.Status.Conditions = []batchv1.JobCondition{{Type: test.condition, Reason: test.reason, Status: corev1.ConditionTrue}}
		got, ended := jobResult(job, test.pod)
		if ended != test.ended || got.Succeeded != test.succeeded || !strings.Contains(got.Status.Error, test.cause) {
			t.Errorf("%s: got %+v, ended %t", name, got, ended)
		}
	}
}

func TestStartupFailureNamesTheCause(t *testing.T) {
	unschedulable := &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "no PVC"},
	}}}
	waiting := func(reason, message string) *corev1.Pod {
		return podIn(corev1.PodPending, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}})
	}
	for want, pod := range map[string]*corev1.Pod{
		"the pod cannot be scheduled: no PVC":                  unschedulable,
		"ErrImagePull: not found" + pullAdvice("ErrImagePull"): waiting("ErrImagePull", "not found"),
		"": waiting("PodInitializing", ""),
	} {
		if got := startupFailure(pod); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestStartTimeoutFailsOnlyAWaitingPod(t *testing.T) {
	job, late := &batchv1.Job{}, time.Time{}.Add(StartTimeout)
	waiting := Observation{Waiting: "no PVC"}
	if waiting.WithStartTimeout(job, late.Add(-time.Second)).Finished || (Observation{}).WithStartTimeout(job, late).Finished {
		t.Error("a pod that runs or still has time was failed")
	}
	if got := waiting.WithStartTimeout(job, late); !got.Finished || !strings.Contains(got.Status.Error, "no PVC") {
		t.Errorf("got %+v", got)
	}
}

func TestHTTPFetcherReadsProgress(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == task.StatusPath {
			_, _ = w.Write([]byte(`{"stage":"Uploading","bytes":50,"total":200}`))
		}
	}))
	defer server.Close()
	fetcher := HTTPFetcher{Port: server.Listener.Addr().(*net.TCPAddr).Port}
	status, err := fetcher.Fetch(t.Context(), "127.0.0.1")
	if got := Progress(status.Progress); err != nil || got.Stage != task.StageUploading || got.Percent != 25 {
		t.Errorf("got %+v, %v", got, err)
	}
	if _, err := fetcher.Fetch(t.Context(), ""); err == nil {
		t.Error("a pod without an address returned a status")
	}
}

func TestStartupNoiseIsShownOnlyIfItLasts(t *testing.T) {
	unschedulable := &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "no PVC"},
	}}}
	noImage := podIn(corev1.PodPending, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Message: "no image"}})
	silent := podIn(corev1.PodRunning, corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
	for _, test := range []struct {
		pod  *corev1.Pod
		age  time.Duration
		want string
	}{
		{unschedulable, 5 * time.Second, podStarting},
		{unschedulable, schedulingGrace, "no PVC"},
		{noImage, time.Second, "no image"},
		{silent, time.Second, podStarting},
		{silent, listenGrace, "no IP address"},
	} {
		o, err := ObservePod(t.Context(), nil, HTTPFetcher{}, test.pod)
		if o = o.WithoutStartupNoise(time.Time{}.Add(test.age)); err != nil || !strings.Contains(o.Waiting+o.Unreachable, test.want) {
			t.Errorf("after %s: got %+v, %v; want %q", test.age, o, err, test.want)
		}
	}
}

// Otherwise a restore that takes longer than StartTimeout would be stopped.
func TestRehearsalRunsFromItsFirstStep(t *testing.T) {
	pod := podIn(corev1.PodPending, corev1.ContainerState{})
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerInstall, State: exited(0, "", "")}, {Name: naming.ContainerRestore}}
	if isRunning(pod) {
		t.Error("it runs before the restore")
	}
	pod.Status.InitContainerStatuses[1].State.Running = &corev1.ContainerStateRunning{}
	if !isRunning(pod) {
		t.Error("it does not run during the restore")
	}
	pod.Status.Phase, pod.Status.InitContainerStatuses[1].State = corev1.PodFailed, exited(1, "", `{"error":"no bucket"}`)
	if o, ended := jobResult(&batchv1.Job{}, pod); !ended || o.Status.Error != "no bucket" {
		t.Errorf("a failed restore gives %+v", o)
	}
}
