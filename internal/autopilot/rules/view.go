// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	// holdShare is the share of a period in which the samples must meet a condition for it to hold. Missing samples count
	// against it.
	holdShare = 0.8
	// standingShare replaces holdShare for a recommendation that has been made. Without it, a load near a threshold would
	// cause a status write at every look.
	standingShare = 0.3
	// dayWindows is one day at the default window.
	dayWindows = 288
)

// condition is a test of one sample.
type condition func(*signals.Sample) bool

// view is the input of one decision, and the state that it is building.
type view struct {
	Cluster

	policy Policy
	state  State
	now    time.Time
	share  float64
}

func (v *view) windows(n int) time.Duration { return time.Duration(n) * v.policy.Window }

func (v *view) value(job Job) int64 { return v.state.Value(v.policy, job) }

// find returns the first instance that matches, or nil.
func (v *view) find(matches func(*Instance) bool) *Instance {
	for n := range v.Instances {
		if matches(&v.Instances[n]) {
			return &v.Instances[n]
		}
	}
	return nil
}

// primary returns the primary, or an instance without samples if there is none.
func (v *view) primary() *Instance {
	if i := v.find(func(i *Instance) bool { return i.Primary }); i != nil {
		return i
	}
	return &Instance{}
}

// samplesOf returns the samples of the named instance, if it exists.
func (v *view) samplesOf(name string) []signals.Sample {
	if i := v.find(func(i *Instance) bool { return i.Name == name }); i != nil {
		return i.Samples
	}
	return nil
}

// after returns the samples that end after a time.
func after(samples []signals.Sample, t time.Time) []signals.Sample {
	low, high := 0, len(samples)
	for low < high {
		if middle := (low + high) / 2; samples[middle].Time.After(t) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return samples[low:]
}

// recent returns the samples of the last n windows.
func (v *view) recent(samples []signals.Sample, n int) []signals.Sample {
	return after(samples, v.now.Add(-v.windows(n)))
}

// holds reports whether a condition has held for the last n windows.
func (v *view) holds(samples []signals.Sample, n int, met condition) bool {
	var total time.Duration
	samples = v.recent(samples, n)
	for k := range samples {
		if met(&samples[k]) {
			total += samples[k].Duration
		}
	}
	return float64(total) >= v.share*float64(v.windows(n))
}

// calm reports whether a job may be reduced: low has held for n windows since its last action, and high, the condition
// that would undo the reduction, has not held for any one of them. Without the latter, a burst that recurs within the
// period would make the job alternate.
func (v *view) calm(job Job, samples []signals.Sample, n int, low, high condition) bool {
	samples = after(v.recent(samples, n), v.state.LastAction[job])
	if !v.holds(samples, n, low) {
		return false
	}
	var total time.Duration
	first := 0
	for k := range samples {
		if high(&samples[k]) {
			total += samples[k].Duration
		}
		for ; samples[k].Time.Sub(samples[first].Time) >= v.policy.Window; first++ {
			if high(&samples[first]) {
				total -= samples[first].Duration
			}
		}
		if float64(total) >= holdShare*float64(v.policy.Window) {
			return false
		}
	}
	return true
}

// every reports whether there are instances and all of them match.
func (v *view) every(matches func(*Instance) bool) bool {
	return len(v.Instances) > 0 && v.find(func(i *Instance) bool { return !matches(i) }) == nil
}

// before summarizes the window in which a rule held.
func (v *view) before(samples []signals.Sample) signals.Sample {
	return signals.Merge(v.recent(samples, 1))
}

// settled summarizes a verification period without its first window, in which caches fill and clients reconnect. It
// returns the zero Sample if more than half of the samples are missing.
func (v *view) settled(samples []signals.Sample) signals.Sample {
	sum := signals.Merge(v.recent(samples, verifyWindows-1))
	if sum.Duration < v.windows(verifyWindows-1)/2 {
		return signals.Sample{}
	}
	return sum
}

func (v *view) recommended(reason Reason) bool { return slices.Contains(v.state.Recommended, reason) }

func ratio(a, b float64) float64 {
	if b <= 0 {
		return 0
	}
	return a / b
}

// scale multiplies a value and rounds it down to a unit.
func scale(value int64, factor float64, unit int64) int64 {
	return int64(float64(value)*factor) / unit * unit
}
