// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

// curve is a generated load.
type curve struct {
	kind    string
	windows int
	// level is the load at a time in windows, relative to what the smallest cluster can serve.
	level func(at float64) float64
	// turns is how often the load changes direction in a way that the jobs may follow.
	turns int
}

func generate(r *rand.Rand, seed int) curve {
	between := func(low, high float64) float64 { return low + r.Float64()*(high-low) }
	low, high := between(0.05, 0.4), between(1, 4)
	if seed%100 == 0 { // long enough for the reductions that take a day
		if seed%200 == 0 {
			return curve{"busy, then idle for days", 800, func(at float64) float64 { return choose(at < 40, high, low) }, 1}
		}
		return curve{"daily cycle", 600, func(at float64) float64 { return low + (high-low)*(1-math.Cos(at/288*2*math.Pi))/2 }, 4}
	}
	switch seed % 5 {
	case 0:
		period := between(30, 60)
		return curve{"short cycle", 60, func(at float64) float64 { return low + (high-low)*(1-math.Cos(at/period*2*math.Pi))/2 }, 3}
	case 1:
		up, down := between(0, 15), between(20, 35)
		return curve{"step", 60, func(at float64) float64 { return choose(at > up && at < down, high, low) }, 1}
	case 2:
		period := between(2, 10)
		return curve{"brief spikes", 30, func(at float64) float64 { return choose(math.Mod(at, period) < 0.3, 10*low, low) }, 0}
	case 3:
		period := between(4, 5.5)
		return curve{"recurring bursts", 60, func(at float64) float64 { return choose(math.Mod(at, period) < 1.5, high, low) }, 0}
	}
	level := between(0.05, 3)
	return curve{"constant", 40, func(float64) float64 { return level }, 0}
}

func choose(first bool, a, b float64) float64 { //nolint:revive // a conditional expression
	if first {
		return a
	}
	return b
}

func TestGeneratedLoadKeepsBoundsAndCooldownsWithoutOscillation(t *testing.T) {
	seen := map[string]int{}
	for seed := range 2000 {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		c, w := generate(r, seed), randomWorld(r)
		if err := simulate(r, w, c); err != nil {
			t.Fatalf("seed %d (%s): %v\nhistory: %q", seed, c.kind, err, w.summary())
		}
		for _, record := range w.history {
			seen[string(record.Reason)]++
			seen[string(record.Result)]++
		}
	}
	// Without this, rules that never act would pass.
	for _, want := range []string{
		"HighReadLoad", "LowReadLoad", "HighCPUUse", "LowCPUUse", "BufferPoolMisses", "BufferPoolUnused", "RedoLogFull",
		"RedoLogUnused", "Kept", "Reverted", "Inconclusive", "Failed",
	} {
		if seen[want] == 0 {
			t.Errorf("no curve resulted in %s", want)
		}
	}
	t.Log(seen)
}

func randomWorld(r *rand.Rand) *world {
	w := newWorld()
	w.policy.Auto = r.IntN(10) > 0
	for _, job := range rules.Jobs() {
		w.bound(job, func(b *rules.Bounds) {
			b.Permitted, b.Max = r.IntN(8) > 0, b.Floor+r.Int64N(b.Max-b.Floor+1)
		})
	}
	missing := []float64{0, 0, 0.05, 0.15, 0.5}[r.IntN(5)]
	w.edit = func(*signals.Sample) bool { return r.Float64() >= missing }
	return w
}

func simulate(r *rand.Rand, w *world, c curve) error {
	start, noise, faults := w.now, r.Float64()*0.15, r.IntN(4) == 0
	mix := demand{cores: r.Float64(), reads: 2 * r.Float64(), data: r.Int64N(400 * mi), redo: r.Int64N(200 * mi)}
	load := func() demand {
		level := c.level(float64(w.now.Sub(start))/float64(window)) * (1 + noise*(2*r.Float64()-1))
		return demand{mix.cores * level, mix.reads * level, int64(float64(mix.data) * level), int64(float64(mix.redo) * level)}
	}
	check := checker{curve: c, w: w, finished: map[rules.Job]rules.Record{}, turns: map[rules.Job]int{}}
	for range c.windows {
		if faults {
			w.cluster.Busy, w.cluster.Action = [5]string{"not Ready"}[r.IntN(5)], []rules.Progress{{}, {}, {}, {Pending: "slow"}, {Obstacle: "quota"}}[r.IntN(5)]
			if r.IntN(30) == 0 {
				w.cluster.PrimarySince = w.now
			}
		}
		running := w.state.Action != nil
		w.step(load)
		if err := check.bounds(); err != nil {
			return err
		}
		if f := w.last.Finished; f != nil {
			check.finished[f.Job] = *f
		}
		if !w.last.Started {
			continue
		}
		if running || w.cluster.Busy != "" || w.now.Sub(w.cluster.PrimarySince) < 2*window {
			return fmt.Errorf("%+v started at the wrong time", w.state.Action)
		}
		if err := check.start(w.state.Action); err != nil {
			return err
		}
	}
	return nil
}

// checker holds the properties. It keeps its own record, so that it does not rely on the cooldowns in the state.
type checker struct {
	curve    curve
	w        *world
	finished map[rules.Job]rules.Record
	turns    map[rules.Job]int
}

func (c *checker) bounds() error {
	for job, value := range c.w.state.Applied {
		if b := c.w.policy.Bounds[job]; !c.w.policy.Auto || !b.Permitted || value <= b.Floor || value > b.Max {
			return fmt.Errorf("%s is %d with %+v", job, value, b)
		}
	}
	if a := c.w.state.Action; a != nil && !c.w.now.Before(a.Deadline) {
		return fmt.Errorf("%+v is past its deadline", a)
	}
	return nil
}

func (c *checker) start(a *rules.Action) error {
	if c.curve.kind == "brief spikes" {
		return fmt.Errorf("a brief spike caused %+v", a)
	}
	previous, found := c.finished[a.Job]
	if !found {
		return nil
	}
	wait, turned := 3*window, previous.Reason.IsReduction() != a.Reason.IsReduction()
	switch {
	case previous.Reason.IsReduction() && turned:
		wait = 0
	case previous.Result == rules.Reverted || previous.Result == rules.Failed:
		wait = 288 * window
	}
	if waited := a.Start.Sub(previous.Time); waited < wait {
		return fmt.Errorf("%+v started after %s, want %s", a, waited.Round(time.Second), wait)
	}
	if turned {
		c.turns[a.Job]++
	}
	allowed := c.curve.turns
	if a.Job == rules.ReadReplicas && len(c.finished) > 1 {
		allowed++ // more CPU makes a replica that was added before it unnecessary
	}
	if c.turns[a.Job] > allowed {
		return fmt.Errorf("%s changed direction %d times, but the load only %d times", a.Job, c.turns[a.Job], c.curve.turns)
	}
	return nil
}
