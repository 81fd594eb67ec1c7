// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	growFactor, shrinkFactor = 1.5, 0.75
	// highCPU and lowCPU are shares of the request.
	highCPU, lowCPU = 0.8, 0.4
	lowCPUWindows   = 12
	// throughputGain is the rise in statements per second that justifies more CPU.
	throughputGain = 1.1
)

// cpuRequest returns the request in cores at a value of the CPU job.
func cpuRequest(v *view, value int64) float64 {
	return v.policy.CPURequest * ratio(float64(value), float64(v.policy.Bounds[CPU].Floor))
}

func usesMoreThan(cores float64) condition {
	return func(s *signals.Sample) bool { return s.CPUKnown && s.CPU() > cores }
}

func growCPU(v *view) *Action {
	size := v.value(CPU)
	request := cpuRequest(v, size)
	var name string
	var sum signals.Sample
	for k := range v.Instances {
		// The CPU of a replica that serves no client goes into a backup, a clone or catching up.
		if i := &v.Instances[k]; (i.Primary || i.ServesReads && !v.Cloning) && v.holds(i.Samples, 1, usesMoreThan(highCPU*request)) {
			if own := v.before(i.Samples); own.CPU() > sum.CPU() {
				name, sum = i.Name, own
			}
		}
	}
	if request == 0 || name == "" {
		return growBeforePeak(v)
	}
	return &Action{
		Job: CPU, Reason: HighCPUUse, From: size, To: max(scale(size, cpuStep(sum, request), 1), size+1),
		Evidence: fmt.Sprintf("%s used %.0f%% of its CPU request of %.0fm for %s",
			name, sum.CPU()/request*percentage, request*milli, v.policy.Window),
		Before: Measurement{Instance: name, Traffic: sum.PerSecond(sum.Statements), Cost: sum.CPU() / request},
	}
}

func shrinkCPU(v *view) *Action {
	size := v.value(CPU)
	to, request := scale(size, shrinkFactor, 1), cpuRequest(v, size)
	low := func(s *signals.Sample) bool { return s.CPUKnown && s.CPU() < lowCPU*request }
	high := usesMoreThan(highCPU * cpuRequest(v, to))
	if expectedCPU(v) > highCPU*cpuRequest(v, to) || !v.every(func(i *Instance) bool {
		return v.holds(i.Samples, 1, low) && v.calm(CPU, i.Samples, lowCPUWindows, low, high)
	}) {
		return nil
	}
	return &Action{
		Job: CPU, Reason: LowCPUUse, From: size, To: to,
		Evidence: fmt.Sprintf("every instance used less than %.0f%% of its CPU request of %.0fm for %s",
			lowCPU*percentage, request*milli, v.windows(lowCPUWindows)),
	}
}

func measureCPU(v *view, a *Action) outcome {
	sum := v.settled(v.samplesOf(a.Before.Instance))
	use, traffic := ratio(sum.CPU(), cpuRequest(v, a.To)), sum.PerSecond(sum.Statements)
	return outcome{
		measured: sum.Duration > 0 && sum.CPUKnown,
		traffic:  traffic,
		helped:   use < highCPU || traffic >= throughputGain*a.Before.Traffic,
		message: fmt.Sprintf("CPU use went from %.0f%% to %.0f%% of the request, and statements per second from %.0f to %.0f",
			a.Before.Cost*percentage, use*percentage, a.Before.Traffic, traffic),
		remedy: "set the CPU request in spec.resources to what the instances use, or look for costly queries",
	}
}
