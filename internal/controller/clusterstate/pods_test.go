// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestPodFailureQuotesKubelet(t *testing.T) {
	waiting := func(reason, message string) corev1.PodStatus {
		return corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
			Name:                 "mysql",
			State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}},
			LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"}},
		}}}
	}
	tests := map[string]struct {
		status corev1.PodStatus
		want   status.Problem
	}{
		"none":     {corev1.PodStatus{}, status.Problem{}},
		"creating": {waiting("ContainerCreating", ""), status.Problem{}},
		"an image that is not there": {
			waiting("ErrImagePull", "not found"),
			status.Problem{Reason: mysqlv1.ReasonImagePullFailed, Message: "container mysql: ErrImagePull: not found"},
		},
		"a crash loop tells how it ended, not how long it waits": {
			waiting("CrashLoopBackOff", "back-off 5m0s"),
			status.Problem{Reason: mysqlv1.ReasonContainerFailing, Message: "container mysql: CrashLoopBackOff: exited with code 1 (Error)"},
		},
		"no node": {
			corev1.PodStatus{Conditions: []corev1.PodCondition{{
				Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "Unschedulable", Message: "0/3 nodes are available",
			}}},
			status.Problem{Reason: mysqlv1.ReasonPodUnschedulable, Message: "0/3 nodes are available"},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := PodFailure(&corev1.Pod{Status: test.status})
			if got != test.want {
				t.Errorf("findObstacle() = %+v, want %+v", got, test.want)
			}
		})
	}
}

// A crash-looping exporter says nothing about mysqld.
func TestFailingSidecarIsNotAReportingFailure(t *testing.T) {
	crashes := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	runs := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	for name, test := range map[string]struct {
		mysql, sidecar corev1.ContainerState
		silences       bool
	}{
		"the sidecar crashes":              {runs, crashes, false},
		"the instance crashes":             {crashes, runs, true},
		"both crash":                       {crashes, crashes, true},
		"the instance waits for a sidecar": {corev1.ContainerState{}, crashes, true},
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
			{Name: "exporter", State: test.sidecar}, {Name: naming.ContainerMySQL, State: test.mysql},
		}}}
		if got := ReportingFailure(pod); (got.Message != "") != test.silences || PodFailure(pod).Message == "" {
			t.Errorf("%s: %q keeps it from reporting, and the status says %q", name, got.Message, PodFailure(pod).Message)
		}
	}
}

func TestOperatorImagePullFailureNamesThePullSecret(t *testing.T) {
	waiting := &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: strings.Repeat("401 Unauthorized ", 100)}
	got := PodFailure(&corev1.Pod{Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{
		{Name: naming.ContainerInstall, State: corev1.ContainerState{Waiting: waiting}},
	}}})
	if got.Reason != mysqlv1.ReasonImagePullFailed || !strings.HasSuffix(got.Message, "spec.imagePullSecrets") || len(got.Message) > 950 {
		t.Errorf("got %+v, want a remedy that fits into a condition", got)
	}
}
