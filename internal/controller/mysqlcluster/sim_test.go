// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/testing/modelwire"
)

// simInstances implements Instances with the planner's model, using the real wire messages.
type simInstances struct {
	mu      sync.Mutex
	clock   clock.PassiveClock
	cluster types.NamespacedName
	world   *plannertest.World
	tracked map[string]types.UID
	orders  int
	// passwords are the last passwords sent to each instance: its own, then its members'.
	passwords map[string][]string
	changes   chan client.Change
	// versions are those of the mysqld in each pod's image.
	versions map[string]string
	// manager is the release that all instance managers report.
	manager string
	// data holds the version of the data of each incarnation. If it is nil, all data is of dataSeries97.
	data map[string]string
	// unupgradable is an incarnation on whose data MySQL 9.7 does not start.
	unupgradable string
	// blockers is the answer to a preflight.
	blockers *wire.PreflightReply
	// logins and calls are the answers to the other checks, and unopened is what MySQL 9.7 cannot open.
	logins   *wire.LoginsReply
	calls    []*wire.Call
	unopened []*wire.OpenFailure
	// repaired makes them fail only in a check of all tables, as during a schema change.
	repaired bool
	// lag is how far replicas are behind with applying.
	lag map[string]time.Duration
	// volumes is the file system usage that each instance reports.
	volumes map[string]*wire.Volume
	// onlyCopy is what each instance reports about its lost+found.
	onlyCopy map[string]string
}

var _ Instances = (*simInstances)(nil)

func newSim(cluster types.NamespacedName, n int, c clock.PassiveClock) *simInstances {
	world := plannertest.New(1, n, min(n, 2))
	for _, i := range world.Instances {
		i.RemovePod()
	}
	return &simInstances{
		clock: c, cluster: cluster, world: world, tracked: map[string]types.UID{}, passwords: map[string][]string{},
		changes: make(chan client.Change, 1), versions: map[string]string{},
	}
}

func (s *simInstances) Track(key client.Key, target Target) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if target.TLS == nil || target.Address == "" || target.Version == "" {
		panic("tracked without a way to trust the instance")
	}
	if target.Failover.Timeout < planner.FailureThreshold {
		panic("tracked without the timeout after which a partitioned primary closes")
	}
	s.tracked[key.Instance] = target.PodUID
}

func (s *simInstances) Observe(key client.Key) Observation {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tracked[key.Instance] == "" {
		return Observation{}
	}
	if s.refuses(key.Instance) {
		// This is the exact message of the 0.2.0 instance manager.
		const why = "the data is of MySQL 9.7 and the image holds 8.4.6: set spec.image or spec.version back to that series"
		report := planner.Report{State: planner.StateQuarantined, Why: why, Marker: s.world.Get(key.Instance).Report().Marker}
		return Observation{Snapshot: s.snapshot(key.Instance, report), Received: s.clock.Now()}
	}
	for _, i := range s.world.View().Instances {
		if report, known := i.Report.Get(); known && i.Name == key.Instance {
			return Observation{Snapshot: s.snapshot(i.Name, report), Received: s.clock.Now()}
		}
	}
	return Observation{Err: errors.New("no answer")}
}

// dataSeries97 is the MySQL series that all data here is of.
const dataSeries97 = "9.7"

// refuses reports whether an instance has data and an image of another series.
func (s *simInstances) refuses(name string) bool {
	marker, _ := s.world.Get(name).Report().Marker.Get()
	version := s.versions[name]
	if s.data != nil {
		return marker.Initialized && s.dataOf(name, marker.Incarnation)[:3] != version[:3]
	}
	return version != "" && !strings.HasPrefix(version, dataSeries97+".") && marker.Initialized
}

func (s *simInstances) snapshot(name string, r planner.Report) *wire.Snapshot {
	out := modelwire.Snapshot(name, r)
	out.ManagerVersion = s.manager
	out.MysqlVersion, out.Volume, out.OnlyCopy = s.versions[name], s.volumes[name], s.onlyCopy[name]
	if lag := s.lag[name]; lag > 0 && out.GetServer() != nil {
		out.Server.LagMilliseconds = lag.Milliseconds()
	}
	if out.GetMarker().GetInitialized() {
		out.Marker.Series = dataSeries97
		if s.data != nil {
			out.Marker.Version = s.dataOf(name, out.GetMarker().GetIncarnation())
			out.Marker.Series = out.GetMarker().GetVersion()[:3]
		}
	}
	out.UpgradeFailed = out.GetMarker().GetVersion() == "9.7.4" && out.GetMarker().GetIncarnation() == s.unupgradable
	if out.GetUpgradeFailed() && r.State != planner.StateFenced {
		out.State, out.Why, out.Server, out.Gtid, out.Ready = wire.State_STATE_DOWN, "mysqld exited", nil, nil, false
	}
	return out
}

func (s *simInstances) Forget(_, _ string, keep map[string]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name := range s.tracked {
		if !keep[name] {
			delete(s.tracked, name)
		}
	}
}

func (s *simInstances) Send(_ context.Context, key client.Key, order any) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.orders++
	switch m := order.(type) {
	case *wire.VersionOrder:
		s.changeVersion(key.Instance, m)
		return nil
	case *wire.RoleOrder:
		s.remember(key.Instance, m)
	}
	s.world.Deliver(modelwire.Order(key.Instance, order))
	return nil
}

func (s *simInstances) remember(instance string, m *wire.RoleOrder) {
	list := []string{m.GetPassword()}
	for _, member := range m.GetMembers() {
		list = append(list, member.GetPassword())
	}
	s.passwords[instance] = list
}

func (s *simInstances) Changes() <-chan client.Change { return s.changes }

// act lets every instance do what it was told, which takes none of them longer than this.
func (s *simInstances) act() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.world.Run(10 * time.Second)
}

// commit lets a client write, and checks that every acknowledged write is on each instance that ha says is in sync.
func (s *simInstances) commit(ha planner.HA) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.world.HA = ha
	s.world.Commit()
	s.world.Run(100 * time.Millisecond)
	return s.world.Audit()
}

// runPod tells the model that the pod of an instance runs, and which mysqld its image holds.
func (s *simInstances) runPod(name, version string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.versions[name] = version
	if i := s.world.Get(name); s.refuses(name) {
		i.RemovePod()
	} else {
		i.CreatePod()
	}
}

// endPod tells the model that the pod of an instance is gone, and mysqld with it.
func (s *simInstances) endPod(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.world.Get(name).RemovePod()
}

// kill ends the mysqld of an instance as kill -9 does, with a write under way.
func (s *simInstances) kill(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.world.Commit()
	s.world.Get(name).Kill()
}

// wipe loses the volume of an instance, with a write under way.
func (s *simInstances) wipe(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.world.Commit()
	s.world.Get(name).Wipe(0)
}

// isReady is what the readiness probe of an instance answers: an open primary, or a replica that runs.
func (s *simInstances) isReady(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, i := range s.world.View().Instances {
		report, known := i.Report.Get()
		if !known || i.Name != name {
			continue
		}
		return modelwire.Ready(report)
	}
	return false
}

func (s *simInstances) orderCount() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.orders
}

// grow makes room for more instances.
func (s *simInstances) grow(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	had := len(s.world.Instances)
	s.world.Grow(n)
	for _, i := range s.world.Instances[had:] {
		i.RemovePod()
	}
}
