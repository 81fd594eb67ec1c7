// SPDX-License-Identifier: Apache-2.0

//go:build bench

package fleet

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
	instanceserver "github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire/samples"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/testing/modelwire"
)

const (
	// clusterName is the name that the model requires, so each cluster has its own namespace.
	clusterName  = "c"
	replicas     = 3
	mysqlVersion = "9.7.4"
	heartbeat    = time.Second
	// For activeWindow after a command or a fault, an instance looks for changes every activePoll.
	activeWindow, activePoll = 5 * time.Second, 5 * time.Millisecond
)

// The names and addresses of all clusters have the same length, which copyTemplate relies on.
func namespaceOf(n int) string { return fmt.Sprintf("fleet-%04d", n) }
func podNetwork(n int) string  { return fmt.Sprintf("127.%d.%d.", 100+n/100, 100+n%100) }
func podIP(n, i int) string    { return podNetwork(n) + strconv.Itoa(i+1) }
func nodeOf(n, i int) string   { return fmt.Sprintf("node-%03d", (n*replicas+i)%nodes) }

// cluster is the simulated instances of one cluster.
type cluster struct {
	n         int
	instances []*instance

	mu    sync.Mutex
	world *plannertest.World
	// now is the real time up to which the world has run.
	now         time.Time
	activeUntil time.Time
	// history holds everything that was done to the template's world. Replaying it gives an identical world.
	history []func(*plannertest.World)
	// busy is true while a client commits at each heartbeat of the first instance.
	busy atomic.Bool
	// newEpochAt is when the first command of a new epoch arrived after a fault, and openedAt when a primary last opened.
	newEpochAt, openedAt time.Time
}

func newCluster(n int, history []func(*plannertest.World)) *cluster {
	c := &cluster{n: n, world: plannertest.New(1, replicas, 2), now: time.Now()}
	for _, step := range history {
		step(c.world)
	}
	return c
}

// do runs the world up to the present, and then step.
func (c *cluster) do(step func(*plannertest.World)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	elapsed := time.Since(c.now)
	c.now = c.now.Add(elapsed)
	c.world.Run(elapsed)
	if c.n == 0 {
		c.history = append(c.history, func(w *plannertest.World) { w.Run(elapsed) })
	}
	step(c.world)
}

// activate makes the instances report changes immediately. The caller holds the lock.
func (c *cluster) activate() {
	c.activeUntil = time.Now().Add(activeWindow)
	for _, i := range c.instances {
		select {
		case i.wake <- struct{}{}:
		default:
		}
	}
}

// serve starts the gRPC servers with the certificates of the cluster's TLS Secret.
func (c *cluster) serve(t *testing.T, secret *corev1.Secret) {
	for n := range replicas {
		i := &instance{cluster: c, name: naming.Instance(clusterName, n), wake: make(chan struct{}, 1)}
		c.instances = append(c.instances, i)
		store := &pki.Store{}
		pair := pki.Pair{CertPEM: secret.Data[naming.CertKey(i.name)], KeyPEM: secret.Data[naming.PrivateKey(i.name)]}
		must(t, store.Set(pair, secret.Data[naming.KeyCACert]))
		listener, err := net.Listen("tcp", net.JoinHostPort(podIP(c.n, n), strconv.Itoa(naming.PortManager)))
		must(t, err)
		server := grpc.NewServer(instanceserver.Transport(pki.ServerTLS(store, pki.AcceptCluster(namespaceOf(c.n), clusterName), time.Now))...)
		wire.RegisterInstanceServer(server, i)
		wire.RegisterSignalsServer(server, sampler{})
		go func() { _ = server.Serve(listener) }()
		t.Cleanup(server.Stop)
	}
}

// connected reports whether the operator watches all instances.
func (c *cluster) connected() bool {
	for _, i := range c.instances {
		if i.watchers.Load() == 0 {
			return false
		}
	}
	return true
}

// instance serves the wire protocol for one simulated instance.
type instance struct {
	wire.UnimplementedInstanceServer

	cluster  *cluster
	name     string
	wake     chan struct{}
	watchers atomic.Int32
	// last is guarded by the cluster's lock.
	last *wire.Snapshot
}

// snapshot returns the current snapshot, which is the same pointer as long as nothing changes.
func (i *instance) snapshot() (s *wire.Snapshot, active bool) {
	i.cluster.do(func(w *plannertest.World) {
		s = modelwire.Snapshot(i.name, w.Get(i.name).Report())
		s.MysqlVersion, s.ManagerVersion, s.ManagerId = mysqlVersion, "dev", "0123456789abcdef"
		s.Volume = &wire.Volume{SizeBytes: 1 << 30, UsedBytes: 1 << 28}
		if s.GetMarker().GetInitialized() {
			s.Marker.Series, s.Marker.Version = "9.7", mysqlVersion
		}
		if s.GetServer().GetOpen() && !i.last.GetServer().GetOpen() {
			i.cluster.openedAt = time.Now()
		}
		if s.Sequence = i.last.GetSequence(); !proto.Equal(s, i.last) {
			s.Sequence++
			i.last = s
		}
		s, active = i.last, time.Now().Before(i.cluster.activeUntil)
	})
	return s, active
}

func (i *instance) Watch(_ *wire.WatchRequest, stream wire.Instance_WatchServer) error {
	i.watchers.Add(1)
	defer i.watchers.Add(-1)
	var sent *wire.Snapshot
	var sentAt time.Time
	for {
		s, active := i.snapshot()
		if s != sent || time.Since(sentAt) >= heartbeat {
			if err := stream.Send(s); err != nil {
				return err
			}
			sent, sentAt = s, time.Now()
			if !active && i == i.cluster.instances[0] && i.cluster.busy.Load() {
				i.cluster.do((*plannertest.World).Commit)
			}
		}
		wait := heartbeat - time.Since(sentAt)
		if active {
			wait = activePoll
		}
		select {
		case <-stream.Context().Done():
			return nil
		case <-i.wake:
		case <-time.After(wait):
		}
	}
}

func (i *instance) Initialize(_ context.Context, o *wire.InitializeOrder) (*wire.OrderReply, error) {
	return i.obey(o)
}

func (i *instance) Clone(_ context.Context, o *wire.CloneOrder) (*wire.OrderReply, error) {
	return i.obey(o)
}

func (i *instance) SetRole(_ context.Context, o *wire.RoleOrder) (*wire.OrderReply, error) {
	return i.obey(o)
}

func (i *instance) Rewind(_ context.Context, o *wire.RewindOrder) (*wire.OrderReply, error) {
	return i.obey(o)
}

func (i *instance) obey(message any) (*wire.OrderReply, error) {
	ha, order := modelwire.Order(i.name, message)
	deliver := func(w *plannertest.World) string {
		w.HA.Epoch, w.HA.Primary = ha.Epoch, ha.Primary // where the model's clients write
		return w.Deliver(ha, order)
	}
	c, refused := i.cluster, ""
	c.do(func(w *plannertest.World) {
		if ha.Epoch > w.HA.Epoch && c.newEpochAt.IsZero() {
			c.newEpochAt = time.Now()
		}
		if refused = deliver(w); c.n == 0 {
			c.history = append(c.history, func(w *plannertest.World) { deliver(w) })
		}
		c.activate()
	})
	if refused != "" {
		return nil, status.Error(codes.FailedPrecondition, refused)
	}
	s, _ := i.snapshot()
	return &wire.OrderReply{Snapshot: s}, nil
}

// sampler answers the autopilot like an instance that has run for days under a light load.
type sampler struct {
	wire.UnimplementedSignalsServer
}

func (sampler) Read(context.Context, *wire.SignalsRequest) (*wire.SignalsReply, error) {
	now := time.Now()
	history := func(count int, each time.Duration) []*wire.Sample {
		list := make([]signals.Sample, count)
		for n := range list {
			list[n] = signals.Sample{
				Time: now.Add(-time.Duration(count-1-n) * each), Duration: each, Statements: 3000, StatementSeconds: 1.5,
				PoolBytes: 1 << 29, PoolChunkBytes: 1 << 27, PoolInstances: 1, PoolPages: 1 << 15, PoolFreePages: 1 << 10,
				PoolReads: 1 << 20, PoolMisses: 10, CheckpointAge: 1 << 20, RedoCapacity: 1 << 27, RedoBytes: 1 << 20,
				PagesFlushed: 200, Commits: 300, CommitSeconds: 0.5,
			}
		}
		return samples.Encode(list)
	}
	return &wire.SignalsReply{
		NowUnixMilliseconds: now.UnixMilli(), Findings: []byte(`{"learned":true}`),
		Samples:   history(15*signals.SamplesPerWindow, signals.DefaultWindow/signals.SamplesPerWindow),
		Summaries: history(300, signals.DefaultWindow),
	}, nil
}
