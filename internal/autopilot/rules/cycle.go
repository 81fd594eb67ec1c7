// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	// similarDays is on how many of the last seven days a peak must have occurred.
	similarDays = 3
	// targetCPU is the share of the request that an increase aims at, and largestStep the factor that limits it.
	targetCPU, largestStep = 0.7, 4
)

// expectedCPU returns the cores that an instance is about to need.
func expectedCPU(v *view) float64 {
	return recurring(v, func(i *Instance) signals.Days { return i.Outlook.Soon })
}

// recurring returns the use that similarDays have reached. The instances are combined, because the primary role moves.
// A day that was quiet a week ago, such as a Sunday, is expected to be quiet again.
func recurring(v *view, of func(*Instance) signals.Days) float64 {
	var days signals.Days
	for k := range v.Instances {
		for n, cores := range of(&v.Instances[k]) {
			days[n] = max(days[n], cores)
		}
	}
	lastWeek := days[len(days)-1]
	slices.Sort(days[:])
	expected := days[len(days)-similarDays]
	if lastWeek > 0 && lastWeek < expected/2 {
		return lastWeek
	}
	return expected
}

// growBeforePeak acts only where it is permitted. A recommendation would come and go every day.
func growBeforePeak(v *view) *Action {
	size, cores := v.value(CPU), expectedCPU(v)
	request := cpuRequest(v, size)
	if !v.permitted(CPU) || request == 0 || cores <= highCPU*request || size >= v.policy.Bounds[CPU].Max {
		return nil
	}
	cores = max(cores, recurring(v, func(i *Instance) signals.Days { return i.Outlook.Later }))
	return &Action{
		Job: CPU, Reason: DailyPeak, From: size, To: scale(size, cores/targetCPU/request, 1),
		Evidence: fmt.Sprintf("on %d of the last 7 days, an instance used at least %.0fm of CPU soon after this time", similarDays, cores*milli),
	}
}

// cpuStep returns the factor for a measured demand. At its limit a container cannot use more, and only the sessions
// that wait for a CPU show how much is missing.
func cpuStep(sum signals.Sample, request float64) float64 {
	demand := sum.CPU()
	if sum.WaitsKnown {
		demand = max(demand, sum.CPULoad())
	}
	return min(max(demand/targetCPU/request, growFactor), largestStep)
}
