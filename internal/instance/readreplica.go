// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// checkReadReplicaRole rejects an order that would make a read replica acknowledge commits or become the primary. No
// primary could admit it either, because its name has no member ordinal and therefore no member account.
func checkReadReplicaRole(cfg Config, order *wire.RoleOrder) error {
	if naming.IsReadReplica(cfg.Cluster, cfg.Instance) && (order.GetAcking() || order.GetRole() == wire.Role_ROLE_PRIMARY) {
		return refuse("a read replica never acknowledges commits and is never the primary")
	}
	return nil
}
