// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/resources"
)

// firstSeen remembers since when this operator has known of the pod of each instance, or that there is none. The API keeps nothing of a pod
// that is gone, and tells the age of one by another clock: an operator whose own was an hour behind waited for so long for a primary whose
// new pod found no volume. One that was restarted begins to count anew, which only makes it wait longer.
type firstSeen struct {
	mu       sync.Mutex
	clusters map[types.NamespacedName]map[string]seen
}

// seen is the pod of an instance, or that it has none.
type seen struct {
	tracked

	// recreated tells that it was seen with another pod before, or without one.
	recreated bool
}

// note takes in the pods of a cluster by their instances, and returns what is known of each, which must not be changed.
func (f *firstSeen) note(cluster types.NamespacedName, pods map[string]types.UID, now time.Time) map[string]seen {
	f.mu.Lock()
	defer f.mu.Unlock()
	next := map[string]seen{}
	for name, pod := range pods {
		before, known := f.clusters[cluster][name]
		next[name] = seen{tracked: tracked{uid: pod, since: now}, recreated: known && pod != ""}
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

// podUIDs returns the pods by their instances; it is empty for one that the spec asks for and that has none. A volume that is left over from
// a larger cluster has none either: nobody waits for it to say anything.
func (s *scope) podUIDs() map[string]types.UID {
	out := map[string]types.UID{}
	for i := range int(resources.Replicas(s.cluster)) {
		out[naming.Instance(s.cluster.Name, i)] = ""
	}
	for name, pod := range s.pods {
		out[name] = pod.UID
	}
	return out
}
