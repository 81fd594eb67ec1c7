// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Options configure a run.
type Options struct {
	Bug Bug
	// Trace records one line per event.
	Trace bool
}

// Scenario is all that a run depends on.
type Scenario struct {
	Seed      uint64
	Spec      planner.Spec
	Operators int
	// Fresh starts with empty volumes instead of an existing cluster.
	Fresh   bool
	Clients []time.Duration // the write interval of each client
	Faults  []Fault
	// RoleChanges are when a site becomes a standby, and the primary site again, in turn.
	RoleChanges []time.Duration
	// EndAt is when the outside history of a following cluster ends; 0 means never.
	EndAt time.Duration
	// PoolLoad is how long each mysqld loads its buffer pool. NoEstimate is how many managers report no catch-up time.
	PoolLoad   time.Duration
	NoEstimate int
}

// Result is how a run ended.
type Result struct {
	Scenario Scenario
	// Err is the violated invariant or the failure to recover.
	Err    error
	Counts Counts
	Trace  []string
	// Took is the time from the end of the faults until the cluster was healthy.
	Took time.Duration
}

// Run draws a scenario and plays it.
func Run(seed uint64, o Options) Result { return Play(Draw(seed), o) }

// Only returns the scenario with its faults replaced by the given kinds. Without kinds, it is unchanged.
func (s Scenario) Only(kinds ...string) Scenario {
	if len(kinds) == 0 {
		return s
	}
	s.Faults = slices.Clone(s.Faults)
	for n := range s.Faults {
		s.Faults[n].Kind = kinds[(int(s.Seed)+n)%len(kinds)]
	}
	return s
}

// Draw draws a scenario.
func Draw(seed uint64) Scenario {
	rng := rand.New(rand.NewPCG(seed, 1))
	n := []int{1, 2, 2, 3, 3, 3, 3, 3, 4, 5, 5, 7}[rng.IntN(12)]
	s := Scenario{Seed: seed, Operators: 1, Fresh: rng.IntN(8) == 0}
	s.Spec = planner.Spec{
		Replicas: n, MinInSync: min(n, 2), Database: "app", Owner: "app",
		Preferred: rng.IntN(4) == 0,
	}
	if rng.IntN(4) == 0 {
		s.Spec.MinInSync = 1 + rng.IntN(n)
	}
	if rng.IntN(4) == 0 {
		s.Spec.FailoverDelay = time.Duration(rng.IntN(10)) * time.Second
	}
	if rng.IntN(2) == 0 {
		s.Spec.MaxAckDelay = time.Duration(1+rng.IntN(5)) * time.Second
	}
	if rng.IntN(8) == 0 {
		s.Operators = 2
	}
	for range 1 + rng.IntN(3) {
		s.Clients = append(s.Clients, time.Duration(50+rng.IntN(950))*time.Millisecond)
	}
	faults, within := 1, 3*time.Second
	if rng.IntN(3) > 0 {
		faults, within = 2+rng.IntN(8), 20*time.Second
	}
	for range faults {
		s.Faults = append(s.Faults, drawFault(rng, n, within))
	}
	if rng.IntN(3) == 0 {
		for f := range s.Faults {
			s.Faults[f].At = s.Faults[0].At + time.Duration(rng.Int64N(int64(4*time.Second)))
		}
	}
	return s.withBacklogs(rng)
}

// withBacklogs draws what depends on the catch-up time. With a bound, one replica is also far behind from the start,
// because otherwise few elections would have a reason to pass over a member.
func (s Scenario) withBacklogs(rng *rand.Rand) Scenario {
	n := s.Spec.Replicas
	if rng.IntN(4) == 0 {
		s.NoEstimate = 1 + rng.IntN(n)
	}
	if rng.IntN(4) == 0 {
		s.PoolLoad = time.Duration(rng.IntN(10)) * time.Second
	}
	if rng.IntN(3) == 0 {
		s.Spec.MaxCatchUp = time.Duration(1+rng.IntN(3)) * time.Second
		s.Faults = append(s.Faults, Fault{Kind: "fall behind", A: rng.IntN(n), For: time.Duration(5+rng.IntN(15)) * time.Second})
	}
	if rng.IntN(6) == 0 {
		for i := range 1 + rng.IntN(n) {
			s.Faults = append(s.Faults, Fault{Kind: "block applier", A: n - 1 - i, For: time.Duration(15+rng.IntN(15)) * time.Second})
		}
	}
	if rng.IntN(6) == 0 {
		s.Faults = append(s.Faults, Fault{Kind: "rebuild", A: onPrimary, For: time.Duration(1+rng.IntN(12)) * time.Second})
	}
	return s
}

func drawFault(rng *rand.Rand, n int, within time.Duration) Fault {
	kinds, total := faultKinds(), 0
	for _, t := range kinds {
		total += t.weight
	}
	at := rng.IntN(total)
	f := Fault{At: time.Duration(rng.Int64N(int64(within))), A: rng.IntN(n), B: rng.IntN(n)}
	for _, t := range kinds {
		if at -= t.weight; at < 0 {
			f.Kind = t.kind
			break
		}
	}
	if rng.IntN(2) == 0 {
		f.A = onPrimary
	}
	if steps := []string{"Elect", "Promote", "Promote", "Switchover", "Adopt", "Reprovision"}; rng.IntN(4) == 0 {
		f.During = steps[rng.IntN(len(steps))]
	}
	longest := []time.Duration{time.Second, 5 * time.Second, 20 * time.Second}[rng.IntN(3)]
	f.For = time.Duration(rng.Int64N(int64(longest)))
	return f
}

// Play plays a scenario to its end.
func Play(s Scenario, o Options) Result {
	r := Result{Scenario: s}
	w := begin(s, o)
	if o.Trace {
		w.trace(&r.Trace)
	}
	if !w.Until(recoveryTimeout, w.healthy) {
		w.failf("the cluster does not start: %s", w.why())
	}
	w.runFaults(s)
	w.endFaults()
	r.Took = w.expectRecovery()
	r.Err, r.Counts = w.broken, w.counts
	return r
}

// begin creates the world of a scenario.
func begin(s Scenario, o Options) *World {
	w := New(s.Seed, s.Spec.Replicas, s.Spec.MinInSync)
	w.Spec, w.Bug = s.Spec, o.Bug
	for n, i := range w.Instances {
		i.PoolLoad, i.NoEstimate = s.PoolLoad, n < s.NoEstimate
	}
	w.startOutside()
	for range s.Operators {
		w.Operate()
	}
	if !s.Fresh {
		w.prepare()
	}
	return w
}

// runFaults runs the clients and the faults until the last fault has ended.
func (w *World) runFaults(s Scenario) {
	for n, every := range s.Clients {
		w.Write(every, 40*n)
	}
	end := s.EndAt
	if end > 0 {
		w.after(end, w.endOutside)
	}
	for _, at := range s.RoleChanges {
		w.after(at, w.changeRole)
		end = max(end, at)
	}
	for _, f := range s.Faults {
		w.scheduleFault(f)
		end = max(end, f.At+f.For)
	}
	w.Run(end + time.Millisecond)
}

// prepare creates the state of a healthy cluster after a clean shutdown, which saves each run the bootstrap.
func (w *World) prepare() {
	uid := w.id("cluster")
	ha := planner.HA{
		ClusterUID: uid, Bootstrapped: true, Epoch: 1, Revision: 1, Primary: w.Instances[0].Name,
		MinInSync: w.Spec.MinInSync, Opened: true, Following: w.Spec.Follow,
	}
	for _, i := range w.Instances {
		i.disk.marker = planner.Marker{ClusterUID: uid, Incarnation: w.newIncarnation(i.Ordinal), Initialized: true, Following: ha.Following}
		i.disk.source, i.disk.clean = w.newSource(i.disk.marker.Incarnation), true
		ha.InSync = append(ha.InSync, i.member())
	}
	for _, i := range w.Instances {
		m := &i.disk.marker
		m.Epoch, m.Revision, m.Primary, m.InSync, m.MinInSync = 1, 1, ha.Primary, ha.InSync, ha.MinInSync
		m.Role, m.Source, m.Acking = planner.RoleReplica, ha.Primary, true
		i.schedulePass(w.soon())
	}
	m := &w.Instances[0].disk.marker
	m.Role, m.Source, m.Acking = planner.RolePrimary, "", false
	m.Members, m.WaitFor, m.Open = ha.InSync, len(ha.InSync)-1, true
	w.HA = ha
	w.ledger.authoritative, w.ledger.members = true, ha.InSync
	w.stored()
}
