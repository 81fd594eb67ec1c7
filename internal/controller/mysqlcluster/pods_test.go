// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"errors"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// loops makes the container of c-1, which has been Ready, crash-loop for the given time.
func loops(s *scope, since time.Duration) {
	pod := s.pods["c-1"]
	pod.Labels[naming.LabelRole] = naming.RoleReplica
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(s.now.Add(-since))}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: naming.ContainerMySQL, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
	}}
	s.observations = map[string]Observation{"c-1": {Snapshot: &wire.Snapshot{Ready: true, State: wire.State_STATE_RUNNING}}}
}

// strands makes c-0 down on a NotReady node for the given time.
func strands(s *scope, since time.Duration) {
	loops(s, since)
	pod := s.pods["c-0"]
	pod.Status = *s.pods["c-1"].Status.DeepCopy()
	pod.Spec.NodeName = "n"
	s.nodes = map[string]kube.NodeState{"n": {UnreadySince: s.now.Add(-since)}}
	s.pods["c-1"].Status, s.pods["c-1"].Labels[naming.LabelRole], s.observations = corev1.PodStatus{}, "", nil
}

// runs makes the container of c-0 run and report now.
func runs(s *scope) {
	s.pods["c-0"].Status.ContainerStatuses[0].State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	s.observations = map[string]Observation{"c-0": {Snapshot: &wire.Snapshot{}, Received: s.now}}
}

// following returns an HA state with the given primary.
func following(primary string) *mysqlv1.HAStatus {
	return &mysqlv1.HAStatus{Bootstrapped: true, Primary: primary}
}

// A pod that has been Ready holds data that the cluster needs, and is not recreated while its container runs.
func TestPodToReplace(t *testing.T) {
	tests := map[string]struct {
		change func(*scope)
		want   string
	}{
		"the first that is outdated and was never Ready": {func(*scope) {}, "c-1"},
		"the next, when that one has a role":             {func(s *scope) { s.pods["c-1"].Labels[naming.LabelRole] = naming.RoleReplica }, "c-2"},
		"the next, when that one is Ready": {func(s *scope) {
			s.pods["c-1"].Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		}, "c-2"},
		"the next, when that one says that it is Ready": {func(s *scope) {
			s.observations = map[string]Observation{"c-1": {Snapshot: &wire.Snapshot{Ready: true}}}
		}, "c-2"},
		"the next, when that one is cloned, which may take hours": {func(s *scope) {
			s.observations = map[string]Observation{"c-1": {Snapshot: &wire.Snapshot{State: wire.State_STATE_CLONING}}}
		}, "c-2"},
		"not the next, when that one has long been unreachable": {func(s *scope) {
			s.now = s.now.Add(time.Minute)
			s.observations = map[string]Observation{"c-1": {Snapshot: &wire.Snapshot{State: wire.State_STATE_STARTING}}}
		}, "c-1"},
		"not the next, when mysqld of that one does not start": {func(s *scope) {
			s.observations = map[string]Observation{"c-1": {Snapshot: &wire.Snapshot{State: wire.State_STATE_DOWN}}}
		}, "c-1"},
		// For example, the memory limit was too low and has been raised.
		"not the next, when the container of that one has ended again and again for long since it was Ready": {func(s *scope) { loops(s, rollout.FailureGrace) }, "c-1"},
		// A bad pending setting must not be rolled out by one crash after another.
		"the next, when that one has just begun to end":      {func(s *scope) { loops(s, time.Minute) }, "c-2"},
		"the next, when one fails with the present template": {func(s *scope) { loops(s, rollout.FailureGrace); s.pods["c-0"].Status = s.pods["c-1"].Status }, "c-2"},
		// The kubelet starts no container while the node's network is down.
		"one with the present template that is down on a node that is not ready": {func(s *scope) { strands(s, rollout.FailureGrace) }, "c-0"},
		"not one that has just ended there":                                      {func(s *scope) { strands(s, time.Minute) }, "c-1"},
		// After a power failure every node is briefly NotReady, and its pods are about to start.
		"not one that was down before its node was not ready": {func(s *scope) {
			strands(s, rollout.FailureGrace)
			s.nodes["n"] = kube.NodeState{UnreadySince: s.now.Add(-time.Second)}
		}, "c-1"},
		// In a new pod its relay log could not be trusted, so the last copy could not be promoted.
		"not one that may have to take over there": {func(s *scope) {
			s.now = time.Unix(1e9, 0) // the primary is unreachable
			strands(s, rollout.FailureGrace)
			s.pods["c-0"].Status.ContainerStatuses[0].RestartCount = 1
			s.cluster.Status.HA = following("c-2")
		}, "c-1"},
		"one that has never run there": {func(s *scope) {
			s.now = time.Unix(1e9, 0)
			strands(s, rollout.FailureGrace)
			s.cluster.Status.HA = following("c-2")
		}, "c-0"},
		"the primary there":         {func(s *scope) { strands(s, rollout.FailureGrace); s.cluster.Status.HA = following("c-0") }, "c-0"},
		"nor one that serves there": {func(s *scope) { strands(s, rollout.FailureGrace); runs(s) }, "c-1"},
		// It would otherwise be unavailable until the node's network is repaired.
		"one that runs there and has long been unreachable": {func(s *scope) { strands(s, rollout.FailureGrace); runs(s); s.now = s.now.Add(rollout.FailureGrace) }, "c-0"},
		"not one that others count on": {func(s *scope) {
			strands(s, rollout.FailureGrace)
			runs(s)
			s.now = s.now.Add(rollout.FailureGrace)
			s.cluster.Status.HA = following("c-0")
			s.cluster.Status.HA.InSync = []mysqlv1.MemberStatus{{Name: "c-0"}}
		}, "c-1"},
		// Its terminating PVC would be removed with the pod.
		"the next, when that one would lose its data": {func(s *scope) {
			s.cluster.Status.HA = &mysqlv1.HAStatus{Bootstrapped: true}
			s.claims = map[string]*corev1.PersistentVolumeClaim{"c-1": {ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: new(metav1.Now())}}}
		}, "c-2"},
		"the next, when that one does not exist": {func(s *scope) { delete(s.pods, "c-1") }, "c-2"},
		"none while another one goes":            {func(s *scope) { s.pods["c-0"].DeletionTimestamp = new(metav1.Now()) }, ""},
		"the first, while another one should have gone long ago": {func(s *scope) {
			s.now = time.Unix(1e9, 0)
			s.pods["c-0"].DeletionTimestamp = new(metav1.NewTime(s.now.Add(-rollout.StuckAfter)))
		}, "c-1"},
		"the next, when that one should have gone long ago itself": {func(s *scope) {
			s.now = time.Unix(1e9, 0)
			s.pods["c-1"].DeletionTimestamp = new(metav1.NewTime(s.now.Add(-rollout.StuckAfter)))
		}, "c-2"},
		"none while the StatefulSet controller must look": {func(s *scope) { s.set.Generation++ }, ""},
		"none without a StatefulSet":                      {func(s *scope) { s.set = nil }, ""},
		"none in a paused cluster":                        {func(s *scope) { s.paused = true }, ""},
		"none for a spec that cannot be carried out":      {func(s *scope) { s.invalid = errors.New("no") }, ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			s := &scope{
				cluster: &mysqlv1.MySQLCluster{Name: "c"},
				set: &appsv1.StatefulSet{
					Generation: 2,
					Status:     appsv1.StatefulSetStatus{ObservedGeneration: 2, UpdateRevision: "new"},
				},
				pods: map[string]*corev1.Pod{},
			}
			for name, revision := range map[string]string{"c-0": "new", "c-1": "old", "c-2": "old"} {
				s.pods[name] = &corev1.Pod{
					Name: name, Labels: map[string]string{appsv1.ControllerRevisionHashLabelKey: revision},
				}
			}
			test.change(s)
			if got := rollout.Next(rolloutView(s)).Instance; got != test.want {
				t.Errorf("the pod to recreate is %q, want %q", got, test.want)
			}
		})
	}
}
