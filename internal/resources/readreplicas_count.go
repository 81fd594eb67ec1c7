// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// defaultDrain lets running queries finish, and gives connection pools some time to reconnect elsewhere.
const defaultDrain = 15 * time.Second

// ReadReplicas returns the desired number of read replicas.
func ReadReplicas(cluster *mysqlv1.MySQLCluster) int32 {
	return min(cluster.Spec.ReadReplicas, naming.MaxReadReplicas)
}

// ReadReplicaDrain returns how long a removed read replica keeps its connections after it has left the -ro Service.
func ReadReplicaDrain(_ *mysqlv1.MySQLCluster) time.Duration {
	return defaultDrain
}
