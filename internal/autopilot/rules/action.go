// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"time"
)

const (
	// placementWindows is the least time between two switchovers.
	placementWindows = 72
	// trafficChange is the factor by which a rise or fall in traffic makes a comparison meaningless.
	trafficChange = 2
)

// outcome is the measured effect of an increase.
type outcome struct {
	// measured is false if samples are missing.
	measured bool
	traffic  float64
	helped   bool
	// message states the measurement, and remedy what the user can do if the change did not help.
	message, remedy string
}

// applyTimeout returns how long carrying out a change or its revert may take.
func (v *view) applyTimeout(job Job) time.Duration {
	const usual, usualLeast, clone, cloneLeast = 12, 10 * time.Minute, 72, time.Hour
	if job == ReadReplicas {
		return max(v.windows(clone), cloneLeast)
	}
	return max(v.windows(usual), usualLeast)
}

func (v *view) start(d *Decision, a *Action) {
	a.Start, a.Phase, a.Deadline = v.now, Applying, v.now.Add(v.applyTimeout(a.Job))
	if a.Reason == OutOfMemory {
		v.state.Headroom += a.To - a.From + v.state.OnTrial
	}
	v.assign(a, a.To)
	v.state.Action, d.Started = a, true
}

// advance takes the next step of the current action.
func (v *view) advance(d *Decision) {
	a := v.state.Action
	switch {
	case a.Phase == Reverting:
		v.awaitRevert(d)
	case !v.policy.Bounds[a.Job].Permitted || v.assigned(a.Job) != a.To:
		v.finish(d, Inconclusive, "the spec changed")
	case !v.policy.Auto && a.Phase == Applying:
		v.revert(d, "the mode changed before the change was applied")
	case !v.policy.Auto:
		v.finish(d, Inconclusive, "the mode changed")
	case v.undoHarm(d):
	case a.Phase == Applying:
		v.awaitApply(d)
	default:
		v.verify(d)
	}
}

// undoHarm reverts a reduction if the job needs to grow again, and a larger buffer pool after an out-of-memory kill for
// which no memory can be added. It reports whether it did.
func (v *view) undoHarm(d *Decision) bool {
	switch a := v.state.Action; {
	case a.Reason.IsReduction():
		if needed := rulesOf(a.Job).grow(v); needed != nil {
			v.revert(d, "the capacity is needed: "+needed.Evidence)
		}
	case a.Reason == BufferPoolMisses:
		if killed := v.find(func(i *Instance) bool { return i.OutOfMemoryAt.After(a.Start) }); killed != nil {
			v.revert(d, killed.Name+" ran out of memory with the larger buffer pool; raise spec.autopilot.resources.max.memory")
		}
	}
	return d.Reverting
}

func (v *view) awaitApply(d *Decision) {
	a := v.state.Action
	switch {
	case v.Action.Obstacle != "":
		v.revert(d, v.Action.Obstacle)
	case v.Action.Pending == "":
		a.Phase, a.Deadline = Verifying, v.now.Add(v.windows(verifyWindows))
	case !v.now.Before(a.Deadline):
		v.revert(d, "timed out: "+v.Action.Pending)
	}
}

func (v *view) awaitRevert(d *Decision) {
	a := v.state.Action
	switch {
	case v.Action == Progress{}:
		v.finish(d, Reverted, a.Message)
	case v.Action.Obstacle != "" || !v.now.Before(a.Deadline):
		v.finish(d, Failed, fmt.Sprintf("%s; the revert did not finish: %s", a.Message, cmp.Or(v.Action.Obstacle, v.Action.Pending)))
	}
}

func (v *view) verify(d *Decision) {
	a := v.state.Action
	switch {
	case v.now.Before(a.Deadline):
	case a.Reason == OutOfMemory:
		v.finish(d, Kept, "no instance ran out of memory again")
	case a.Reason == DailyPeak || a.Reason == PoolRestored:
		v.finish(d, Kept, "the capacity is in place")
	case a.Job != Placement && v.PrimarySince.After(a.Start):
		v.finish(d, Inconclusive, "the primary changed")
	case !a.Reason.IsReduction():
		v.conclude(d, rulesOf(a.Job).measure(v, a))
	case v.settled(v.primary().Samples).Duration == 0:
		v.finish(d, Inconclusive, "too few samples")
	default:
		v.finish(d, Kept, "the remaining capacity is sufficient")
	}
}

// conclude keeps or reverts an increase. More traffic cannot explain an improvement, and is often its result.
func (v *view) conclude(d *Decision, o outcome) {
	before := v.state.Action.Before.Traffic
	switch {
	case !o.measured:
		v.finish(d, Inconclusive, "too few samples")
	case o.traffic*trafficChange <= before:
		v.finish(d, Inconclusive, "the traffic fell by half or more; "+o.message)
	case o.helped:
		v.finish(d, Kept, o.message)
	case o.traffic >= before*trafficChange:
		v.finish(d, Inconclusive, "the traffic doubled; "+o.message)
	default:
		v.revert(d, o.message+"; "+o.remedy)
	}
}

// revert begins to undo the current action. A switchover is not undone, because that would disconnect clients again.
func (v *view) revert(d *Decision, cause string) {
	a := v.state.Action
	if a.Job == Placement {
		v.finish(d, Failed, cause)
		return
	}
	if a.Reason == OutOfMemory {
		v.state.Headroom = max(v.state.Headroom-(a.To-a.From), 0)
	}
	v.assign(a, a.From)
	a.Phase, a.Message, a.Deadline = Reverting, cause, v.now.Add(v.applyTimeout(a.Job))
	d.Reverting = true
}

// interrupt ends the current action, if there is one, after an out-of-memory kill.
func (v *view) interrupt(d *Decision) {
	switch a := v.state.Action; {
	case a == nil:
	case a.Phase == Reverting:
		v.finish(d, Reverted, a.Message)
	default:
		v.finish(d, Inconclusive, "an instance ran out of memory")
	}
}

func (v *view) finish(d *Decision, result Result, message string) {
	r := Record{Change: v.state.Action.Change, Result: result, Time: v.now}
	r.Message = message
	cooldown := cooldownWindows
	switch {
	case r.Reason == LowCPUUse && result == Reverted && expectedCPU(v) > highCPU*cpuRequest(v, r.To): // only badly timed
	case result == Reverted || result == Failed:
		cooldown = dayWindows
	case r.Job == Placement:
		cooldown = placementWindows
	}
	if v.policy.Bounds[r.Job].Permitted {
		v.state.CooldownUntil[r.Job] = v.now.Add(v.windows(cooldown))
	}
	v.state.Action, v.state.LastAction[r.Job], v.state.Last[r.Job], d.Finished = nil, v.now, r, &r
}
