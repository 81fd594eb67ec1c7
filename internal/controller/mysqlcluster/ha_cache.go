// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

const (
	// cacheDelay is by when the cache shows what was written. After it the cache alone counts: somebody may have taken the
	// status away, and that must be seen.
	cacheDelay = time.Second
	// fastPathWindow is how long after a step for which clients wait nothing else is done for the cluster: the next one can come at any
	// moment.
	fastPathWindow = time.Second
)

// stored remembers the state that this operator stored last for each cluster. What an instance says in answer comes sooner
// than the watch: a decision made from the state before would be in vain, and a failover would wait for it.
type haCache struct {
	mu       sync.Mutex
	clusters map[types.NamespacedName]cachedHA
}

type cachedHA struct {
	uid types.UID
	ha  mysqlv1.HAStatus
	at  time.Time
}

// note remembers what was stored, and returns the cluster with it.
func (m *haCache) note(cluster *mysqlv1.MySQLCluster, ha *mysqlv1.HAStatus, now time.Time) *mysqlv1.MySQLCluster {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.clusters == nil {
		m.clusters = map[types.NamespacedName]cachedHA{}
	}
	m.clusters[client.ObjectKeyFromObject(cluster)] = cachedHA{uid: cluster.UID, ha: *ha.DeepCopy(), at: now}
	return withHA(cluster, ha)
}

// newest returns the cluster with the newest state that is known; since is when it was stored here, if it was.
func (m *haCache) newest(cluster *mysqlv1.MySQLCluster, now time.Time) (newest *mysqlv1.MySQLCluster, since time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	last, known := m.clusters[client.ObjectKeyFromObject(cluster)]
	seen := haOf(cluster)
	switch {
	case !known || last.uid != cluster.UID || seen.Revision > last.ha.Revision:
		return cluster, time.Time{}
	case seen.Revision == last.ha.Revision:
		return cluster, last.at
	case now.Sub(last.at) > cacheDelay:
		return cluster, time.Time{}
	}
	return withHA(cluster, last.ha.DeepCopy()), last.at
}

func (m *haCache) forget(name types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.clusters, name)
}

func haOf(cluster *mysqlv1.MySQLCluster) mysqlv1.HAStatus {
	if cluster.Status.HA == nil {
		return mysqlv1.HAStatus{}
	}
	return *cluster.Status.HA
}

// withHA returns a copy that shares all but the state: the cluster is the cache's.
func withHA(cluster *mysqlv1.MySQLCluster, ha *mysqlv1.HAStatus) *mysqlv1.MySQLCluster {
	out := *cluster
	out.Status.HA = ha
	return &out
}
