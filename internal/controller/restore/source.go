// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"sync"

	"github.com/go-logr/logr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// SourceChecker asks an instance to connect to a restore Job.
type SourceChecker interface {
	CheckSource(ctx context.Context, key instances.Key, address string) (failure string, _ error)
}

func sourceAddress(job taskpod.Observation) string {
	return net.JoinHostPort(job.PodIP, strconv.Itoa(naming.PortMySQL))
}

// observeSource returns an obstacle if an instance could not clone the Job's data. One that gives no answer is no
// obstacle, because the restore may be what repairs it.
func (r *Reconciler) observeSource(ctx context.Context, cluster *mysqlv1.MySQLCluster, members []Member, job taskpod.Observation) Obstacle {
	failures := make([]string, len(members))
	var checks sync.WaitGroup
	for i, m := range members {
		if key := (instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: m.Name}); !m.Surplus && !m.Fenced {
			checks.Go(func() { failures[i], _ = r.Instances.CheckSource(ctx, key, sourceAddress(job)) })
		}
	}
	checks.Wait()
	failure := cmp.Or(failures...)
	if failure == "" {
		return Obstacle{}
	}
	// The failure varies, and a new message would restart the obstacle's deadline.
	logr.FromContextOrDiscard(ctx).Info("An instance cannot connect to the restore Job", "failure", failure)
	return Obstacle{Message: fmt.Sprintf("an instance cannot connect to the restore Job at %s; allow that in the "+
		"NetworkPolicies and the service mesh", sourceAddress(job))}
}
