// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"math/rand/v2"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/catchup"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	tick = 100 * time.Microsecond
	// passInterval is how often a replica's manager reads its GTID sets.
	passInterval = 200 * time.Millisecond
)

// model is a primary with group commit, its clients and its replicas. The real controller and the real meter run in it.
type model struct {
	bound   time.Duration
	lenient bool
	// clients each start a transaction as soon as the previous one has committed. It takes work on average.
	clients int
	work    time.Duration
	// lost is the share of the primary's requests to a replica that get no reply.
	lost     float64
	replicas []*replica

	rng   *rand.Rand
	now   time.Duration
	state state
	// ready holds when each client reaches its commit.
	ready            []time.Duration
	syncAt, nextStep time.Duration
	grouping         bool
	committed        int64
}

// replica applies rate transactions a second, with a noise of a third.
type replica struct {
	rate             float64
	stopped, stalled bool

	applied  float64
	noise    float64
	meter    catchup.Meter
	nextPass time.Duration
	estimate *wire.CatchUp
	reported measurement
}

// summary describes one run of the model.
type summary struct {
	rate float64
	// worst is the longest time that the best replica would really have needed, and last that at the end.
	worst, last     time.Duration
	longest, ending time.Duration // delay
}

func newModel(bound time.Duration, clients int, work time.Duration, rates ...float64) *model {
	m := &model{bound: bound, clients: clients, work: work, rng: rand.New(rand.NewPCG(uint64(clients), 1))}
	for _, rate := range rates {
		m.replicas = append(m.replicas, &replica{rate: rate})
	}
	return m
}

func (m *model) time() time.Time { return time.Unix(0, 0).Add(m.now) }

func (m *model) around(d time.Duration, share float64) time.Duration {
	return time.Duration(float64(d) * (1 + share*(2*m.rng.Float64()-1)))
}

func (m *model) run(d time.Duration) (s summary) {
	before := m.committed
	for end := m.now + d; m.now < end; m.now += tick {
		m.commit()
		s.last = time.Hour
		for _, r := range m.replicas {
			m.apply(r)
			s.last = min(s.last, time.Duration((float64(m.committed)-r.applied)/r.rate*float64(time.Second)))
		}
		m.control()
		s.worst, s.longest, s.ending = max(s.worst, s.last), max(s.longest, m.state.delay), m.state.delay
	}
	s.rate = float64(m.committed-before) / d.Seconds()
	return s
}

// commit lets the first client that is ready wait for the delay. Those that become ready meanwhile commit with it.
func (m *model) commit() {
	for len(m.ready) < m.clients {
		m.ready = append(m.ready, m.now+m.around(m.work, 0.5))
	}
	m.ready = m.ready[:m.clients]
	if m.grouping && m.now < m.syncAt {
		return
	}
	for i, at := range m.ready {
		if at > m.now {
			continue
		}
		if !m.grouping && m.state.delay > 0 {
			m.grouping, m.syncAt = true, m.now+m.state.delay
			return
		}
		m.committed++
		m.ready[i] = m.now + m.around(m.work, 0.5)
	}
	m.grouping = false
}

func (m *model) apply(r *replica) {
	if !r.stopped && !r.stalled {
		r.applied = min(float64(m.committed), r.applied+r.rate*(1+r.noise)*tick.Seconds())
	}
	if m.now < r.nextPass {
		return
	}
	r.nextPass, r.noise = m.now+m.around(passInterval, 0.2), (2*m.rng.Float64()-1)/3
	executed := int64(r.applied)
	r.estimate = r.meter.Observe(catchup.Reading{At: m.time(), Executed: executed, Backlog: m.committed - executed, Applying: !r.stopped})
}

func (m *model) control() {
	if m.now < m.nextStep {
		return
	}
	m.nextStep = m.now + m.around(stepInterval, 0.1)
	in := input{now: m.time(), bound: m.bound, lenient: m.lenient, committed: m.committed}
	for _, r := range m.replicas {
		if m.rng.Float64() >= m.lost {
			r.reported = measurement{at: m.time(), estimate: r.estimate}
		}
		in.replicas = append(in.replicas, r.reported)
	}
	m.state = m.state.next(in)
}
