// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"io"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/settle"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// node returns the node of an instance, and creates it if necessary.
func (e *env) node(instance string) *corev1.Node {
	e.t.Helper()
	node := &corev1.Node{Name: e.key.Namespace + "-" + instance}
	if err := e.api.Create(e.t.Context(), node); err != nil && !apierrors.IsAlreadyExists(err) {
		e.t.Fatal(err)
	}
	e.must(e.api.Get(e.t.Context(), client.ObjectKeyFromObject(node), node))
	return node
}

// A drain must cause a switchover instead of a slower failover.
func TestCordonTriggersSwitchoverBeforeEviction(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 3)
	e.scheduled = true
	e.create(e.cluster(3))
	e.mustSettle()
	before, pods := e.get().Status.HA, e.podUIDs()
	node := e.node(before.Primary)
	node.Spec.Unschedulable = true
	e.r.Switchovers = &settle.Timer{}
	e.must(e.api.Update(t.Context(), node))
	if e.must(e.reconcile()); e.get().Status.HA.Revision != before.Revision {
		t.Error("the switchover did not wait for kube-proxy")
	}
	e.clock.SetTime(e.clock.Now().Add(3 * time.Second))
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	after := e.get().Status.HA
	if after.Primary == before.Primary || after.Epoch != before.Epoch+1 || len(after.InSync) != 3 {
		t.Errorf("the stored state is %+v, want another primary after one switchover, and all in sync", after)
	}
	for name, uid := range e.podUIDs() {
		if pods[name] != uid {
			t.Errorf("the pod of %s was replaced unexpectedly", name)
		}
	}
}

func TestNodeState(t *testing.T) {
	since := time.Unix(1e9, 0)
	tainted := func(key string) corev1.NodeSpec {
		return corev1.NodeSpec{Taints: []corev1.Taint{{Key: key, Effect: corev1.TaintEffectNoSchedule, TimeAdded: new(metav1.NewTime(since))}}}
	}
	tests := map[string]struct {
		spec corev1.NodeSpec
		want kube.NodeState
	}{
		"one that stays":                         {corev1.NodeSpec{}, kube.NodeState{}},
		"one that is cordoned":                   {corev1.NodeSpec{Unschedulable: true}, kube.NodeState{Leaving: true}},
		"one that an autoscaler is about to end": {tainted("karpenter.sh/disrupted"), kube.NodeState{Leaving: true}},
		"one that was declared out of service":   {tainted("node.kubernetes.io/out-of-service"), kube.NodeState{OutOfService: true}},
		"one that is kept for others":            {tainted("example.com/gpu"), kube.NodeState{}},
		// The pod is not being evicted, and may still be running.
		"one that is not reachable": {tainted("node.kubernetes.io/unreachable"), kube.NodeState{Unreachable: true}},
		"one that starts nothing":   {tainted("node.kubernetes.io/not-ready"), kube.NodeState{UnreadySince: since}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			node := &corev1.Node{Name: "n", Spec: test.spec}
			trimmed, err := TrimNode(node)
			if err != nil {
				t.Fatal(err)
			}
			if got := kube.StateOfNode(trimmed.(*corev1.Node)); got != test.want {
				t.Errorf("the state is %+v, want %+v", got, test.want)
			}
			was := &corev1.Node{Status: corev1.NodeStatus{Phase: corev1.NodeRunning}}
			if wakes := nodeChanged().Update(event.UpdateEvent{ObjectOld: was, ObjectNew: node}); wakes != (test.want != kube.NodeState{}) {
				t.Errorf("the change wakes its clusters: %t", wakes)
			}
		})
	}
}

// onNode returns a scope with one instance whose pod and status name the same node.
func onNode(now time.Time) *scope {
	pod := &corev1.Pod{Name: "c-0"}
	pod.Spec.NodeName = "n"
	return &scope{
		cluster: &mysqlv1.MySQLCluster{
			Name:   "c",
			Status: mysqlv1.MySQLClusterStatus{Instances: []mysqlv1.InstanceStatus{{Name: "c-0", Node: "n"}}},
		},
		now: now, pods: map[string]*corev1.Pod{"c-0": pod}, seen: seenSince(now.Add(-time.Hour)),
		observations: map[string]Observation{"c-0": {Snapshot: &wire.Snapshot{}, Received: now}},
	}
}

func seenSince(at time.Time) map[string]seen {
	return map[string]seen{"c-0": {tracked: tracked{since: at}}}
}

func TestViewReflectsNodeState(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	silent := func(s *scope) {
		s.observations["c-0"] = Observation{Snapshot: &wire.Snapshot{}, Received: now.Add(-time.Minute)}
	}
	gone := func(s *scope) {
		delete(s.pods, "c-0")
		delete(s.observations, "c-0")
		s.seen = seenSince(now.Add(-time.Minute))
	}
	tests := map[string]struct {
		node   kube.NodeState
		change func(*scope)
		want   planner.Instance // only the fields that depend on the node
	}{
		"nothing":                                                   {kube.NodeState{}, func(*scope) {}, planner.Instance{}},
		"a pod on a cordoned node is to go":                         {kube.NodeState{Leaving: true}, func(*scope) {}, planner.Instance{Leaving: true}},
		"without a pod there is nothing to go":                      {kube.NodeState{Leaving: true}, gone, planner.Instance{Silence: time.Minute}},
		"a reporting instance is not gone":                          {kube.NodeState{OutOfService: true}, func(*scope) {}, planner.Instance{}},
		"an unreachable instance on an out-of-service node is gone": {kube.NodeState{OutOfService: true}, silent, planner.Instance{Silence: time.Minute, Gone: true}},
		"so is one whose pod was deleted there":                     {kube.NodeState{OutOfService: true}, gone, planner.Instance{Silence: time.Minute, Gone: true}},
		"and one whose new pod has no node yet": {kube.NodeState{OutOfService: true}, func(s *scope) {
			s.pods["c-0"].Spec.NodeName = ""
			delete(s.observations, "c-0")
		}, planner.Instance{Silence: time.Hour, Gone: true}},
		"not one whose new pod is elsewhere": {kube.NodeState{OutOfService: true}, func(s *scope) {
			s.pods["c-0"].Spec.NodeName = "other"
			delete(s.observations, "c-0")
		}, planner.Instance{Silence: time.Hour}},
		"silence alone proves nothing": {kube.NodeState{}, silent, planner.Instance{Silence: time.Minute}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			s := onNode(now)
			s.nodes = map[string]kube.NodeState{"n": test.node}
			test.change(s)
			got := viewInstance(s, "c-0")
			if got.Leaving != test.want.Leaving || got.Gone != test.want.Gone || got.Silence != test.want.Silence {
				t.Errorf("leaving %t, gone %t, silent for %s; want %t, %t, %s",
					got.Leaving, got.Gone, got.Silence, test.want.Leaving, test.want.Gone, test.want.Silence)
			}
		})
	}
}

// If a kubelet never learns that its pod was deleted, the instance keeps serving and must remain a failover candidate.
func TestInstanceWithPartitionedKubeletStaysEligible(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		late              time.Duration
		reported          Observation
		deleting, leaving bool
	}{
		"it has time left to end":              {-time.Second, Observation{Snapshot: &wire.Snapshot{}, Received: now}, true, false},
		"it should have ended long ago":        {rollout.StuckAfter, Observation{Snapshot: &wire.Snapshot{}, Received: now}, false, true},
		"it was asked to stop and is late":     {rollout.StuckAfter, Observation{Snapshot: &wire.Snapshot{StopRequested: true}, Received: now}, true, false},
		"it has been unreachable for a minute": {rollout.StuckAfter, Observation{Snapshot: &wire.Snapshot{}, Received: now.Add(-time.Minute)}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := onNode(now)
			s.pods["c-0"].DeletionTimestamp, s.observations["c-0"] = new(metav1.NewTime(now.Add(-test.late))), test.reported
			if got := viewInstance(s, "c-0"); got.Deleting != test.deleting || got.Leaving != test.leaving {
				t.Errorf("deleting %t, leaving %t; want %t, %t", got.Deleting, got.Leaving, test.deleting, test.leaving)
			}
		})
	}
}

// Without a growing silence, the planner would wait for the missing instance forever.
func TestInstanceWithoutPodBecomesUnreachable(t *testing.T) {
	var a firstSeen
	cluster, begin := types.NamespacedName{Name: "c"}, time.Unix(1000, 0)
	a.note(cluster, map[string]types.UID{"c-0": "", "c-1": ""}, begin)
	a.note(cluster, map[string]types.UID{"c-0": ""}, begin.Add(time.Minute))
	got := a.note(cluster, map[string]types.UID{"c-0": "", "c-1": ""}, begin.Add(2*time.Minute))
	if !got["c-0"].since.Equal(begin) || !got["c-1"].since.Equal(begin.Add(2*time.Minute)) {
		t.Errorf("without a pod since %v; want c-0 from the first look on, and c-1 from the last, as it had one between", got)
	}
	a.forget(cluster)
	if got := a.note(cluster, map[string]types.UID{"c-0": ""}, begin.Add(time.Hour)); !got["c-0"].since.Equal(begin.Add(time.Hour)) {
		t.Errorf("a cluster that was deleted is remembered: %v", got)
	}
	s := onNode(begin)
	s.cluster.Spec.Replicas = new(int32(1))
	delete(s.pods, "c-0")
	s.claims = map[string]*corev1.PersistentVolumeClaim{"c-0": {}, "c-7": {}}
	if diff := cmp.Diff(map[string]types.UID{"c-0": ""}, s.podUIDs()); diff != "" {
		t.Errorf("a leftover PVC is tracked (-want +got):\n%s", diff)
	}
}

// With the API server's timestamps, clock skew would delay a failover or make every new pod look lost.
func TestNewPodAgeUsesOperatorClock(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, ahead := range []time.Duration{-time.Hour, time.Hour} {
		var a firstSeen
		var got time.Duration
		for _, look := range []struct {
			pod   types.UID
			after time.Duration
		}{{"first", 0}, {"second", time.Minute}, {"second", time.Minute + 5*time.Second}} {
			s := onNode(now.Add(look.after))
			s.cluster.Spec.Replicas = new(int32(1))
			s.pods["c-0"].UID, s.pods["c-0"].CreationTimestamp = look.pod, metav1.NewTime(now.Add(-ahead))
			delete(s.observations, "c-0")
			s.seen = a.note(types.NamespacedName{Name: "c"}, s.podUIDs(), s.now)
			got = viewInstance(s, "c-0").Silence
		}
		if got != 5*time.Second {
			t.Errorf("with a clock that is ahead by %s a pod that was made 5s ago is silent for %s", ahead, got)
		}
	}
}

// An operator that has just started has not seen the pods being created, so none of them counts as recreated.
func TestWhichPodIsRecreated(t *testing.T) {
	for name, test := range map[string]struct {
		pods         []types.UID
		spoke, wants bool
	}{
		"the one that was there":    {pods: []types.UID{"first", "first"}},
		"one after another":         {pods: []types.UID{"first", "second", "second"}, wants: true},
		"one after none":            {pods: []types.UID{"", "first"}, wants: true},
		"none after one":            {pods: []types.UID{"first", ""}},
		"not after it has reported": {pods: []types.UID{"first", "second"}, spoke: true},
	} {
		var a firstSeen
		s := onNode(time.Unix(1000, 0))
		if !test.spoke {
			delete(s.observations, "c-0")
		}
		for _, pod := range test.pods {
			s.seen = a.note(types.NamespacedName{Name: "c"}, map[string]types.UID{"c-0": pod}, s.now)
		}
		if got := viewInstance(s, "c-0").Recreated; got != test.wants {
			t.Errorf("%s: recreated is %t", name, got)
		}
	}
}

// A switchover must not be started on a primary that was just killed with its pod.
func TestObservationWithBrokenStreamIsNotLive(t *testing.T) {
	now := time.Unix(1000, 0)
	reported := Observation{Snapshot: &wire.Snapshot{}, Received: now}
	if !reported.IsLive(now.Add(planner.FailureThreshold)) || reported.IsLive(now.Add(planner.FailureThreshold+1)) {
		t.Error("a snapshot is not live for exactly the failure threshold")
	}
	if reported.Err = io.EOF; reported.IsLive(now) {
		t.Error("a snapshot from a closed stream is live")
	}
}

// Closing the stream when the pod object disappears would interrupt the switchover that its deletion started.
func TestForceDeletedInstanceIsTrackedUntilUnreachable(t *testing.T) {
	e := readyCluster(t, 2)
	pod := &corev1.Pod{Namespace: e.key.Namespace, Name: "c-0"}
	e.must(e.api.Delete(t.Context(), pod, client.GracePeriodSeconds(0)))
	s, err := e.r.load(t.Context(), ctrl.Request{NamespacedName: e.key})
	e.must(err)
	e.must(e.r.observe(t.Context(), s))
	e.must(e.r.connect(s))
	i := viewInstance(s, "c-0")
	if _, known := i.Report.Get(); s.pods["c-0"] != nil || !known || !i.Deleting || !i.Pod {
		t.Errorf("an instance that goes on without a pod is seen as %+v", i)
	}
}
