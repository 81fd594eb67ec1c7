// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	// maxDelay is far below the second after which a waiting commit counts as stalled.
	maxDelay = 250 * time.Millisecond
	// seed is added to the delay before it is multiplied, so that it can leave and reach zero.
	seed = 2 * time.Millisecond
	// stepInterval is the shortest time between two steps.
	stepInterval = 250 * time.Millisecond
	// groupsPerStep is how many delays a step lasts at least. Commits finish in groups, so a shorter step would misjudge
	// their rate.
	groupsPerStep = 4
	// maxAge is the age from which a measurement is ignored.
	maxAge = 2 * time.Second
	// leastShare is the lowest rate that writers are slowed to, as a share of the replica's.
	leastShare = 0.5
	// leastLenientShare replaces it for the default bound. A backup or a long statement also leaves a backlog, which must
	// not slow writers that the replica usually keeps up with.
	leastLenientShare = 0.9
	// clearExcess is the ratio of two rates that cannot be explained by the error of their measurement.
	clearExcess = 1.4
	// One step multiplies the delay by at least leastFactor and at most mostFactor.
	leastFactor, mostFactor = 0.25, 4
)

// measurement is the estimate of one in-sync replica.
type measurement struct {
	at       time.Time
	estimate *wire.CatchUp
}

// input is what a primary that accepts writes knows at one time.
type input struct {
	now     time.Time
	bound   time.Duration
	lenient bool
	// committed counts the primary's transactions.
	committed int64
	replicas  []measurement
}

func (in input) leastShare() float64 {
	if in.lenient {
		return leastLenientShare
	}
	return leastShare
}

// state is the delay, and the input at which it was chosen.
type state struct {
	delay     time.Duration
	bound     time.Duration
	since     time.Time
	committed int64
	// tooFast is true if the writers clearly exceeded their rate in the previous step.
	tooFast bool
	// replica is the estimate that the delay was chosen for.
	replica *wire.CatchUp
}

// next returns the state that follows. It aims at half the bound, which leaves room for changes of the load.
//
// The replica's estimate determines the rate that the writers may have, and the delay is scaled until they have it. One
// formula for the delay would not do: a hundred independent writers need a hundred times the delay of writers that
// queue for one row.
func (s state) next(in input) state {
	idle := state{since: in.now, committed: in.committed}
	target, elapsed := in.bound/2, in.now.Sub(s.since)
	best := leastLagging(in)
	switch {
	case best == nil, best.InLongTransaction(), best.GetRate() == 0, s.since.IsZero():
		return idle
	case s.startsOver(in) && best.Time() < target/2:
		return idle
	case elapsed < groupsPerStep*s.delay || elapsed <= 0:
		return s
	}
	share := 1 + float64(target-best.Time())/float64(target)
	allowed := best.GetRate() * max(share, in.leastShare())
	factor := float64(in.committed-s.committed) / elapsed.Seconds() / allowed
	next := state{bound: in.bound, since: in.now, committed: in.committed, tooFast: factor > clearExcess, replica: best}
	delay := time.Duration(float64(s.delay+seed)*s.gain(factor)) - seed
	next.delay = min(max(delay, 0), maxDelay).Truncate(time.Microsecond)
	return next
}

// startsOver reports whether there is no delay that was chosen for this bound or a higher one.
func (s state) startsOver(in input) bool { return s.delay == 0 || in.bound > s.bound }

// gain returns the multiplier of the delay for writers that were factor times as fast as allowed.
func (s state) gain(factor float64) float64 {
	switch {
	case s.tooFast && factor > clearExcess:
		factor *= factor // a delay has little effect until it approaches the time that a transaction takes anyway
	case factor > 1/clearExcess && factor < clearExcess:
		factor = math.Sqrt(factor) // much of a small difference is noise
	}
	return min(max(factor, leastFactor), mostFactor)
}

// leastLagging returns the lowest fresh estimate, or nil. It omits stopped appliers, which no delay helps.
func leastLagging(in input) *wire.CatchUp {
	usable := slices.DeleteFunc(slices.Clone(in.replicas), func(m measurement) bool {
		return m.estimate == nil || m.estimate.GetApplierStopped() || in.now.Sub(m.at) > maxAge
	})
	if len(usable) == 0 {
		return nil
	}
	return slices.MinFunc(usable, func(a, b measurement) int { return cmp.Compare(a.estimate.Time(), b.estimate.Time()) }).estimate
}
