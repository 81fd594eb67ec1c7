// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"maps"
	"time"
)

// Periods, in windows.
const (
	verifyWindows   = 3
	cooldownWindows = 3
	// primaryWindows is how long after a change of the primary no action starts.
	primaryWindows = 2
)

// rules are the rules of one job.
type rules struct {
	// grow and shrink return the change that the signals call for, without regard to bounds, or nil.
	grow, shrink func(*view) *Action
	// measure evaluates a change made by grow.
	measure func(*view, *Action) outcome
}

func rulesOf(job Job) rules {
	switch job {
	case ReadReplicas:
		return rules{addReadReplica, removeReadReplica, measureReadReplica}
	case CPU:
		return rules{growCPU, shrinkCPU, measureCPU}
	case Memory:
		return rules{growMemory, shrinkMemory, measureMemory}
	case Tuning:
		return rules{growRedoLog, shrinkRedoLog, measureRedoLog}
	case Placement:
		return rules{movePrimary, noChange, measurePlacement}
	}
	// A job that a later release has stored.
	return rules{noChange, noChange, func(*view, *Action) outcome { return outcome{} }}
}

func noChange(*view) *Action { return nil }

// Propose takes one step: it advances the current action or starts one, and lists the recommendations. It does not
// modify its arguments.
func Propose(c Cluster, p Policy, s State, now time.Time) Decision {
	v := &view{Cluster: c, policy: p, state: Bounded(s, p), now: now, share: holdShare}
	var d Decision
	switch kill := afterOutOfMemory(v); {
	case kill != nil && v.permitted(Memory) && v.bound(kill):
		// Instances that are being killed cannot wait for another action.
		v.interrupt(&d)
		v.start(&d, kill)
	case v.cloneYields():
		v.finish(&d, Inconclusive, "more CPU was needed before the clone had finished")
	case v.state.Action != nil:
		v.advance(&d)
	default:
		if a := v.choose(); a != nil {
			v.start(&d, a)
		}
	}
	if !p.Off {
		v.recommend(&d)
	}
	d.State = v.state
	return d
}

// Bounded returns a copy of a state whose values are within the policy. A job that is not permitted loses its value and
// its cooldown.
func Bounded(s State, p Policy) State {
	s.Applied, s.CooldownUntil = clone(s.Applied), clone(s.CooldownUntil)
	s.LastAction, s.Last = clone(s.LastAction), clone(s.Last)
	if s.Action != nil {
		s.Action = new(*s.Action)
	}
	for _, job := range Jobs() {
		bounds := p.Bounds[job]
		if !bounds.Permitted {
			delete(s.Applied, job)
			delete(s.CooldownUntil, job)
		} else if value, applied := s.Applied[job]; applied {
			s.set(p, job, value)
		}
	}
	s.Headroom = min(s.Headroom, s.Value(p, Memory)-p.Bounds[Memory].Floor)
	s.OnTrial = min(s.OnTrial, s.Value(p, Memory)-p.Bounds[Memory].Floor-s.Headroom)
	if !p.Auto {
		s.OnTrial = 0 // nothing would end the trial if it failed
	}
	return s
}

func clone[V any](m map[Job]V) map[Job]V {
	if m == nil {
		return map[Job]V{}
	}
	return maps.Clone(m)
}

// set stores a job's value, within its bounds.
func (s *State) set(p Policy, job Job, value int64) {
	s.Applied[job] = min(value, p.Bounds[job].Max)
	if s.Applied[job] <= p.Bounds[job].Floor {
		delete(s.Applied, job)
	}
}

func (v *view) permitted(job Job) bool { return v.policy.Auto && v.policy.Bounds[job].Permitted }

// choose returns the most urgent change that may start. Every increase comes before any reduction.
func (v *view) choose() *Action {
	for _, job := range Jobs() {
		if a := v.increase(job); a != nil {
			return a
		}
	}
	return v.chooseReduction()
}

// increase returns a job's increase if it is needed and may start.
func (v *view) increase(job Job) *Action {
	if v.permitted(job) {
		if a := rulesOf(job).grow(v); a != nil && v.bound(a) && v.obstacle(a) == "" {
			return a
		}
	}
	return nil
}

// cloneYields reports whether to stop waiting for a new read replica, which can take hours. The clone continues.
func (v *view) cloneYields() bool {
	a := v.state.Action
	return a != nil && a.Reason == HighReadLoad && a.Phase == Applying && v.Cloning && v.increase(CPU) != nil
}

func (v *view) chooseReduction() *Action {
	for _, job := range Jobs() {
		if v.permitted(job) && !v.coolingDown(job) && v.value(job) > v.floor(job) {
			if a := rulesOf(job).shrink(v); a != nil && v.bound(a) && v.obstacle(a) == "" && rulesOf(job).grow(v) == nil {
				return a
			}
		}
	}
	return nil
}

func (v *view) coolingDown(job Job) bool { return v.now.Before(v.state.CooldownUntil[job]) }

// floor returns the least value that a reduction may leave.
func (v *view) floor(job Job) int64 {
	if job == Memory {
		return v.policy.Bounds[job].Floor + v.state.Headroom
	}
	return v.policy.Bounds[job].Floor
}

// bound limits a change to the job's bounds, and reports whether anything is left of it.
func (v *view) bound(a *Action) bool {
	switch {
	case a.Job == Placement:
		return a.Target != ""
	case a.Reason.IsReduction():
		a.To = max(a.To, v.floor(a.Job))
		return a.To < a.From
	}
	a.To = min(a.To, v.policy.Bounds[a.Job].Max)
	return a.To > a.From
}
