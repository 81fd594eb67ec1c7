// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	// highReadLoad and lowReadLoad are signals.Sample.WorkLoad per requested CPU.
	highReadLoad, lowReadLoad = 0.7, 0.5
	lowReadWindows            = 6
	// leastShare is the part of an equal share of statements that a new read replica must receive.
	leastShare = 0.25
)

// readTraffic adds up the statements of the instances behind the -ro Service over the last n windows. It omits the
// times for which one of them has no sample.
func readTraffic(v *view, n int) (sum []signals.Sample, servers int) {
	for k := range v.Instances {
		i := &v.Instances[k]
		if !i.ServesReads {
			continue
		}
		if servers++; servers == 1 {
			sum = append(sum, v.recent(i.Samples, n)...)
		} else {
			sum = addStatements(sum, i.Samples)
		}
	}
	return sum, servers
}

// addStatements adds to each sample of sum the other sample that covers its middle. It reuses sum.
func addStatements(sum, other []signals.Sample) []signals.Sample {
	kept := 0
	for k := range sum {
		middle := sum[k].Time.Add(-sum[k].Duration / 2)
		if other = after(other, middle); len(other) == 0 || other[0].Time.Sub(middle) > other[0].Duration {
			continue
		}
		weight := ratio(float64(sum[k].Duration), float64(other[0].Duration))
		sum[kept] = sum[k]
		sum[kept].Statements += int64(float64(other[0].Statements) * weight)
		sum[kept].StatementSeconds += other[0].WorkLoad() * sum[k].Duration.Seconds()
		kept++
	}
	return sum[:kept]
}

// readCapacity returns the requested CPU of a number of instances. An instance without a request counts as one core.
func readCapacity(v *view, servers int) float64 {
	if request := cpuRequest(v, v.value(CPU)); request > 0 {
		return float64(servers) * request
	}
	return float64(servers)
}

func addReadReplica(v *view) *Action {
	traffic, servers := readTraffic(v, 1)
	capacity := readCapacity(v, servers)
	if !v.holds(traffic, 1, func(s *signals.Sample) bool { return s.WorkLoad() > highReadLoad*capacity }) {
		return nil
	}
	sum, count := v.before(traffic), v.value(ReadReplicas)
	return &Action{
		Job: ReadReplicas, Reason: HighReadLoad, From: count, To: count + 1,
		Evidence: fmt.Sprintf("the read load was %.2f per requested CPU for %s (instances serving reads: %d)",
			sum.WorkLoad()/capacity, v.policy.Window, servers),
		Before: Measurement{Traffic: sum.PerSecond(sum.Statements), Cost: sum.WorkLoad() / capacity},
	}
}

func removeReadReplica(v *view) *Action {
	traffic, servers := readTraffic(v, lowReadWindows)
	if servers <= 1 {
		return nil // the Service would have no endpoint
	}
	capacity := readCapacity(v, servers-1)
	low := func(s *signals.Sample) bool { return s.WorkLoad() < lowReadLoad*capacity }
	high := func(s *signals.Sample) bool { return s.WorkLoad() > highReadLoad*capacity }
	if !v.holds(traffic, 1, low) || !v.calm(ReadReplicas, traffic, lowReadWindows, low, high) {
		return nil
	}
	count := v.value(ReadReplicas)
	return &Action{
		Job: ReadReplicas, Reason: LowReadLoad, From: count, To: count - 1,
		Evidence: fmt.Sprintf("with one replica fewer, the read load would have been below %.1f per requested CPU for %s, and %.2f lately",
			lowReadLoad, v.windows(lowReadWindows), v.before(traffic).WorkLoad()/capacity),
	}
}

func measureReadReplica(v *view, _ *Action) outcome {
	added := v.find(func(i *Instance) bool { return i.Newest })
	if added == nil {
		return outcome{}
	}
	traffic, servers := readTraffic(v, verifyWindows)
	all, own := v.settled(traffic), v.settled(added.Samples)
	share := ratio(own.PerSecond(own.Statements), all.PerSecond(all.Statements))
	o := outcome{
		measured: all.Duration > 0 && own.Duration > 0,
		traffic:  all.PerSecond(all.Statements),
		helped:   share*float64(servers) >= leastShare,
		message:  fmt.Sprintf("%s received %.0f%% of the reads", added.Name, share*percentage),
		remedy:   "clients use a new replica only when they reconnect, so set a maximum connection lifetime in their pools",
	}
	if !added.ServesReads {
		o.remedy = "it is not serving, so check whether it can keep within spec.replication.maxLag"
	}
	return o
}
