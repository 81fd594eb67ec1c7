// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// firstSeen records when this operator first saw each instance's current pod, or its absence. The API cannot provide
// this: it keeps nothing about a deleted pod, and its timestamps come from another clock, so clock skew would delay a
// failover. After an operator restart the times start again, which only makes the operator wait longer.
type firstSeen struct {
	mu       sync.Mutex
	clusters map[types.NamespacedName]map[string]seen
}

// seen describes an instance's pod. The UID is empty if there is no pod.
type seen struct {
	tracked

	// recreated is true if the instance was seen earlier with another pod or without one.
	recreated bool
}

// note records the current pods of a cluster, by instance. The caller must not modify the result.
func (f *firstSeen) note(cluster types.NamespacedName, pods map[string]types.UID, now time.Time) map[string]seen {
	f.mu.Lock()
	defer f.mu.Unlock()
	next := map[string]seen{}
	for name, pod := range pods {
		before, known := f.clusters[cluster][name]
		next[name] = seen{uid: pod, since: now, recreated: known && pod != ""}
		if known && before.uid == pod {
			next[name] = before
		}
	}
	if f.clusters == nil {
		f.clusters = map[types.NamespacedName]map[string]seen{}
	}
	f.clusters[cluster] = next
	return next
}

func (f *firstSeen) forget(cluster types.NamespacedName) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.clusters, cluster)
}

// podUIDs returns the pod UIDs by instance, with an empty UID for a desired instance that has no pod. A PVC left over
// from a larger cluster gets no entry, because no report is expected from it.
func (s *scope) podUIDs() map[string]types.UID {
	out := map[string]types.UID{}
	for i := range s.instanceCount() {
		out[naming.Instance(s.cluster.Name, i)] = ""
	}
	for name, pod := range s.pods {
		out[name] = pod.UID
	}
	return out
}
