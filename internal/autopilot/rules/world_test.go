// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	window = 5 * time.Minute
	tick   = window / signals.SamplesPerWindow
	mi     = int64(1) << 20
)

// demand is what the clients ask of a cluster during one sample.
type demand struct {
	// cores is the primary's CPU demand, and reads the load on the -ro Service.
	cores, reads float64
	// data is the working set, and redo the checkpoint age that the writes would reach with an unlimited redo log.
	data, redo int64
}

// world is a cluster whose signals respond to the applied values. All instances have the same samples.
type world struct {
	now    time.Time
	policy rules.Policy
	state  rules.State
	// cluster holds the facts that a test sets. adjust may change the instances before each decision.
	cluster rules.Cluster
	adjust  func(*rules.Cluster)
	// edit may change a sample, or drop it by returning false.
	edit func(*signals.Sample) bool

	samples, summaries []signals.Sample
	last               rules.Decision
	history            []rules.Record
}

// newWorld returns three instances with 1 CPU and 1Gi each, in Auto, with every job permitted.
func newWorld() *world {
	return &world{
		now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		policy: rules.Policy{Window: window, Auto: true, CPURequest: 1, Bounds: map[rules.Job]rules.Bounds{
			rules.ReadReplicas: {Max: 4, Permitted: true},
			rules.CPU:          {Floor: 1000, Max: 4000, Permitted: true},
			rules.Memory:       {Floor: 1024 * mi, Max: 4096 * mi, Permitted: true},
			rules.Tuning:       {Floor: 256 * mi, Max: 1024 * mi, Permitted: true},
			rules.Placement:    {Permitted: true},
		}},
	}
}

func (w *world) value(job rules.Job) int64 { return w.state.Value(w.policy, job) }

func (w *world) bound(job rules.Job, change func(*rules.Bounds)) {
	b := w.policy.Bounds[job]
	change(&b)
	w.policy.Bounds[job] = b
}

// sizes caches the applied values for one window.
type sizes struct {
	cores, servers float64
	pool, redo     int64
}

func (w *world) sizes() sizes {
	return sizes{
		cores: float64(w.value(rules.CPU)) / 1000, servers: float64(2 + w.value(rules.ReadReplicas)),
		pool: (w.value(rules.Memory) - w.state.Headroom - w.state.OnTrial - 400*mi) * 3 / 4, redo: w.value(rules.Tuning),
	}
}

func (z sizes) sample(now time.Time, d demand) signals.Sample {
	const page, seconds = 16 << 10, float64(tick / time.Second)
	used := min(d.cores, z.cores)
	s := signals.Sample{
		Time: now, Duration: tick, CPUKnown: true, CPUSeconds: used * seconds,
		Statements: int64((used + d.reads/z.servers) * 5000 * seconds), StatementSeconds: d.reads / z.servers * seconds,
		PoolBytes: z.pool, PoolInstances: 1, PoolPages: z.pool / page, PoolFreePages: max((z.pool-d.data)/page, 1024),
		RedoCapacity: z.redo, CheckpointAge: min(d.redo, z.redo*8/10), RedoBytes: d.redo / 10,
		Commits: 1000, CommitSeconds: 1,
	}
	s.PoolReads = 4 * s.Statements
	if d.data > z.pool {
		s.PoolMisses = int64(float64(s.Statements) * float64(d.data-z.pool) / float64(d.data))
	}
	s.PagesFlushed = s.RedoBytes * 100 / z.redo
	return s
}

// step lets one window pass and makes a decision.
func (w *world) step(load func() demand) {
	z, first := w.sizes(), len(w.samples)
	for range signals.SamplesPerWindow {
		w.now = w.now.Add(tick)
		w.samples = append(w.samples, z.sample(w.now, load()))
		if last := len(w.samples) - 1; w.edit != nil && !w.edit(&w.samples[last]) {
			w.samples = w.samples[:last]
		}
	}
	if len(w.samples) > first {
		w.summaries = append(w.summaries, signals.Merge(w.samples[first:]))
	}
	if kept := 15 * signals.SamplesPerWindow; len(w.samples) > 2*kept {
		w.samples = w.samples[:copy(w.samples, w.samples[len(w.samples)-kept:])]
	}
	w.decide()
}

var names = []string{"db-0", "db-1", "db-2", "read-0", "read-1", "read-2", "read-3"}

func (w *world) decide() {
	c, count := w.cluster, 3+int(w.value(rules.ReadReplicas))
	outlook := signals.OutlookAt(w.summaries, w.now)
	c.Instances = make([]rules.Instance, count)
	for n := range c.Instances {
		c.Instances[n] = rules.Instance{
			Name: names[n], Node: names[n], Primary: n == 0, InSync: n < 3, ServesReads: n > 0, Newest: n >= 3 && n == count-1,
			SpareBytes: 8192 * mi, Samples: w.samples, Summaries: w.summaries, Outlook: outlook,
		}
	}
	if w.adjust != nil {
		w.adjust(&c)
	}
	w.last = rules.Propose(c, w.policy, w.state, w.now)
	w.state = w.last.State
	w.state.Recommended = nil
	for _, r := range w.last.Recommendations {
		w.state.Recommended = append(w.state.Recommended, r.Reason)
	}
	if w.last.Finished != nil {
		w.history = append(w.history, *w.last.Finished)
	}
}

// run keeps a load for a number of windows.
func (w *world) run(windows int, d demand) {
	for range windows {
		w.step(func() demand { return d })
	}
}

// summary returns the history as "reason from to result".
func (w *world) summary() []string {
	var out []string
	for _, r := range w.history {
		from, to := r.Values()
		out = append(out, fmt.Sprint(r.Reason, " ", from, " ", to, " ", r.Result))
	}
	return out
}

// changed returns a copy of samples with a change to each.
func changed(samples []signals.Sample, change func(*signals.Sample)) []signals.Sample {
	out := append([]signals.Sample(nil), samples...)
	for n := range out {
		change(&out[n])
	}
	return out
}
