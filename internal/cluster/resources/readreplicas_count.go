// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"time"

	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// defaultDrain lets running queries finish, and gives connection pools some time to reconnect elsewhere.
const defaultDrain = 15 * time.Second

// ReadReplicas returns the desired number of read replicas: that of the spec, or the autopilot's. The latter
// applies only within its bounds, and until spec.readReplicas is edited.
func ReadReplicas(cluster *mysqlv1.MySQLCluster) int32 {
	count := cluster.Spec.ReadReplicas
	reads, status := cluster.Spec.Autopilot.Reads, cluster.Status.Autopilot
	if reads != nil && status != nil && ptr.Deref(status.Basis.ReadReplicas, 0) == count {
		count = max(count, min(ptr.Deref(status.Applied.ReadReplicas, 0), reads.MaxReplicas))
	}
	return min(count, naming.MaxReadReplicas)
}

// ReadReplicaDrain returns how long a removed read replica keeps its connections after it has left the -ro Service.
func ReadReplicaDrain(cluster *mysqlv1.MySQLCluster) time.Duration {
	switch a := cluster.Spec.Autopilot; {
	case a.Window != nil:
		return a.Window.Duration
	case a.Reads != nil:
		return signals.DefaultWindow
	}
	return defaultDrain
}
