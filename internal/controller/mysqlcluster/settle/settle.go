// SPDX-License-Identifier: Apache-2.0

package settle

import (
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// quietTime is twice kube-proxy's default minSyncPeriod, and the time that two syncs take. A pod is in several
	// EndpointSlices: the first change is applied at once, and the others in a second sync, which starts another period.
	quietTime = 2500 * time.Millisecond
	// maxDelay applies if the pods keep changing.
	maxDelay = 3 * time.Second
	// expiry is how long the wait of a switchover that has not started counts for the next one.
	expiry = time.Minute
	// minGraceSeconds is the shortest grace period that leaves time for the delay and the switchover.
	minGraceSeconds = 15
)

// Timer remembers the switchovers that wait. A nil Timer delays nothing.
type Timer struct {
	waiting sync.Map // of wait, by cluster
}

type wait struct {
	epoch            int64
	since, changedAt time.Time
	endpoints        map[string]endpoint
}

// endpoint is what an EndpointSlice depends on.
type endpoint struct {
	address, traffic   string
	ready, terminating bool
}

// Delay returns how much longer a decision should wait.
func (t *Timer) Delay(s *clusterstate.State, v planner.View, d planner.Decision) time.Duration {
	if t == nil || !isAutomaticSwitchover(s, v, d) || !keepsServing(s) {
		return 0
	}
	key := client.ObjectKeyFromObject(s.Cluster)
	stored, _ := t.waiting.Load(key)
	w, _ := stored.(wait)
	if w.epoch != s.HA().Epoch || s.Now.Sub(w.since) > expiry {
		w = wait{epoch: s.HA().Epoch, since: s.Now}
	}
	if now := endpointsOf(s.Pods); !maps.Equal(now, w.endpoints) {
		w.endpoints, w.changedAt = now, s.Now
		t.waiting.Store(key, w)
	}
	return max(0, min(quietTime-s.Now.Sub(w.changedAt), maxDelay-s.Now.Sub(w.since)))
}

// Forget drops the state of a cluster.
func (t *Timer) Forget(cluster types.NamespacedName) {
	if t != nil {
		t.waiting.Delete(cluster)
	}
}

func isAutomaticSwitchover(s *clusterstate.State, v planner.View, d planner.Decision) bool {
	return d.Reason == planner.ReasonSwitchingOver && d.Persist != nil && s.Cluster.Annotations[naming.AnnotationPromote] == "" &&
		!slices.ContainsFunc(v.Instances, func(i planner.Instance) bool { return i.Name == v.HA.Primary && i.FenceWanted })
}

// keepsServing reports whether clients lose nothing by a delay, during which no command is sent.
func keepsServing(s *clusterstate.State) bool {
	ha := s.HA()
	pod, primary := s.Pods[ha.Primary], s.Observations[ha.Primary].Snapshot
	if pod == nil || !primary.GetServer().GetOpen() || primary.GetAppliedRevision() != ha.Revision ||
		int(primary.GetMarker().GetWaitFor()) >= len(ha.InSync) || primary.GetServer().GetOldestWaitMilliseconds() >= time.Second.Milliseconds() {
		return false
	}
	if grace := pod.DeletionGracePeriodSeconds; grace != nil {
		return *grace >= minGraceSeconds
	}
	return !primary.GetStopRequested() // by the kubelet, with an unknown grace period
}

func endpointsOf(pods map[string]*corev1.Pod) map[string]endpoint {
	out := map[string]endpoint{}
	for name, pod := range pods {
		out[name] = endpoint{pod.Status.PodIP, pod.Labels[naming.LabelTraffic], clusterstate.IsReady(pod), pod.DeletionTimestamp != nil}
	}
	return out
}
