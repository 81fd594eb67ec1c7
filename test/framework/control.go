// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Control is a client of a cluster in which no fault is injected. Its write gaps are caused by the test machine, so
// they show how much of another client's gap is not caused by the fault.
type Control struct {
	k       *Kubernetes
	client  Container
	cluster *mysqlv1.MySQLCluster
}

// Control starts the client, on the given node if it is not empty. The cluster must have one instance, so that commits
// do not wait for replicas.
func (k *Kubernetes) Control(ctx context.Context, cluster *mysqlv1.MySQLCluster, node string) (Control, error) {
	pod := k.Application(cluster.Namespace, "control", naming.SecretApp(cluster.Name))
	pod.Spec.NodeName = node
	client, err := k.Run(ctx, pod)
	return Control{k, client, cluster}, err
}

// Load commits one row at a time, with a pause (such as 20ms) after each.
func (c Control) Load(ctx context.Context, pause string) (*Load, error) {
	host := naming.ServiceHost(c.cluster.Namespace, naming.ServiceRW(c.cluster.Name))
	return c.k.Load(ctx, c.client, "-host", host, "-writers", "1", "-rows-only", "-pause", pause)
}
