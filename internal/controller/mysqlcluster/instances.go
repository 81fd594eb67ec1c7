// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"crypto/tls"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Instances is the operator's connection to the instances of all clusters.
type Instances interface {
	// Track maintains a stream to the instance in the target pod, and discards the state reported by an earlier pod with
	// the same name. It does not block.
	Track(key client.Key, target Target)
	// Observe returns the instance's latest state. Observation.Snapshot is nil if it has not reported yet.
	Observe(key client.Key) Observation
	// Forget closes the streams to all instances of a cluster except those in keep.
	Forget(namespace, cluster string, keep map[string]bool)
	// Send sends one order (a wire.*Order message) and returns a refusal as a gRPC status. It takes at most a few seconds.
	Send(ctx context.Context, key client.Key, order any) error
	// Changes announces each instance whose state changed.
	Changes() <-chan client.Change
}

// Target identifies the pod of an instance and how to connect to it.
type Target struct {
	PodUID  types.UID
	Address string
	TLS     *tls.Config
	// Version identifies the TLS configuration.
	Version string
	// Failover tells the instance when it must close as a partitioned primary.
	Failover client.Failover
}

// failoverOf returns the planner's timeout for an unreachable primary, and the number of instances.
func failoverOf(cluster *mysqlv1.MySQLCluster) client.Failover {
	return client.Failover{Timeout: max(planner.FailureThreshold, duration(cluster.Spec.Failover.Delay)), Instances: resources.Replicas(cluster)}
}

// Observation is the latest state that an instance reported.
type Observation = clusterstate.Observation

// Pool implements Instances with gRPC streams.
type Pool struct {
	pool  *client.Pool
	clock clock.PassiveClock
	mu    sync.Mutex
	pods  map[client.Key]tracked
}

// tracked identifies an instance's pod and when it was first tracked or seen.
type tracked struct {
	uid   types.UID
	since time.Time
}

var _ Instances = (*Pool)(nil)

// NewPool returns a Pool that uses the streams of pool.
func NewPool(pool *client.Pool, c clock.PassiveClock) *Pool {
	return &Pool{pool: pool, clock: c, pods: map[client.Key]tracked{}}
}

// Track implements Instances.
func (p *Pool) Track(key client.Key, target Target) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pods[key].uid != target.PodUID {
		p.pool.Forget(key)
		p.pods[key] = tracked{uid: target.PodUID, since: p.clock.Now()}
	}
	p.pool.Ensure(key, client.Endpoint{Address: target.Address, TLS: target.TLS, Version: target.Version, Failover: target.Failover})
}

// Observe implements Instances.
func (p *Pool) Observe(key client.Key) Observation {
	o, _ := p.pool.Get(key)
	p.mu.Lock()
	defer p.mu.Unlock()
	return Observation{Snapshot: o.Snapshot, Received: o.Received, Since: p.pods[key].since, Err: o.Err}
}

// Forget implements Instances.
func (p *Pool) Forget(namespace, cluster string, keep map[string]bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, key := range p.pool.Keys(namespace, cluster) {
		if !keep[key.Instance] {
			p.pool.Forget(key)
			delete(p.pods, key)
		}
	}
}

// Send implements Instances.
func (p *Pool) Send(ctx context.Context, key client.Key, order any) error {
	var err error
	switch o := order.(type) {
	case *wire.RoleOrder:
		_, err = p.pool.SetRole(ctx, key, o)
	case *wire.InitializeOrder:
		_, err = p.pool.Initialize(ctx, key, o)
	case *wire.CloneOrder:
		_, err = p.pool.Clone(ctx, key, o)
	case *wire.RewindOrder:
		_, err = p.pool.Rewind(ctx, key, o)
	case *wire.UnblockOrder:
		err = p.pool.Unblock(ctx, key, o)
	case *wire.VersionOrder:
		err = p.pool.ChangeVersion(ctx, key, o)
	default:
		err = client.ErrUnknown
	}
	return err //nolint:wrapcheck // the caller branches on the gRPC code
}

// Flush asks an instance to write its dirty pages. It takes at most a second.
func (p *Pool) Flush(ctx context.Context, key client.Key) (flushing bool, err error) {
	return p.pool.Flush(ctx, key)
}

// ApplySettings asks an instance to change its settings without a restart. It takes at most a second.
func (p *Pool) ApplySettings(ctx context.Context, key client.Key, request *wire.SettingsRequest) (*wire.SettingsReply, error) {
	return p.pool.ApplySettings(ctx, key, request)
}

// Changes implements Instances.
func (p *Pool) Changes() <-chan client.Change { return p.pool.Changes() }
