// SPDX-License-Identifier: Apache-2.0

package anomaly

import (
	"maps"
	"math"
	"slices"
	"time"
)

const (
	day = 24 * time.Hour
	// retention is how long a sample counts toward a baseline.
	retention = 7 * day
	// percentile is the share of the samples that a baseline covers.
	percentile = 0.95
	// bucketsPerDoubling makes a baseline at most 9% higher than the exact percentile.
	bucketsPerDoubling = 8
)

// histogram counts the samples of one day or one hour by their mean latency.
type histogram struct {
	Start   time.Time   `json:"start"`
	Calls   int64       `json:"calls"`
	Buckets map[int]int `json:"buckets"`
}

// histograms is a series of periods of equal length.
type histograms []*histogram

// at returns the period that starts at start, and adds it if necessary.
func (hs *histograms) at(start time.Time) *histogram {
	for _, h := range *hs {
		if h.Start.Equal(start) {
			return h
		}
	}
	h := &histogram{Start: start, Buckets: map[int]int{}}
	*hs = append(*hs, h)
	return h
}

func (h *histogram) add(latency float64, calls int64) {
	const microsecond = 1e-6
	h.Buckets[int(math.Ceil(math.Log2(max(latency, microsecond))*bucketsPerDoubling))]++
	h.Calls += calls
}

// baseline holds the latencies of one statement.
type baseline struct {
	// Days holds the learned samples.
	Days histograms `json:"days,omitempty"`
	// Held holds slow samples by the hour, until they are a day old. Learning them at once would hide a regression, and
	// never learning them would report every daily peak.
	Held histograms `json:"held,omitempty"`
}

// age learns the held samples that are a day old, and forgets the samples that have expired.
func (b *baseline) age(now time.Time) {
	b.Held = slices.DeleteFunc(b.Held, func(h *histogram) bool {
		if now.Sub(h.Start) < day+time.Hour {
			return false
		}
		into := b.Days.at(h.Start.Truncate(day))
		into.Calls += h.Calls
		for bucket, n := range h.Buckets {
			into.Buckets[bucket] += n
		}
		return true
	})
	b.Days = slices.DeleteFunc(b.Days, func(h *histogram) bool { return now.Sub(h.Start) >= retention+day })
}

// latency returns the 95th percentile in seconds, and the number of executions that it is based on.
func (b *baseline) latency() (seconds float64, calls int64) {
	all, total := map[int]int{}, 0
	for _, h := range b.Days {
		calls += h.Calls
		for bucket, n := range h.Buckets {
			all[bucket] += n
			total += n
		}
	}
	seen := 0
	for _, bucket := range slices.Sorted(maps.Keys(all)) {
		if seen += all[bucket]; float64(seen) >= percentile*float64(total) {
			return math.Exp2(float64(bucket) / bucketsPerDoubling), calls
		}
	}
	return 0, 0
}
