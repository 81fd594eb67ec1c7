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
	// peakSamples is half of the slow samples that an anomaly needs, which may span two hours.
	peakSamples = 8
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
	// Peaks has the median latency in seconds of each hour with slow samples, by the hours since 1970. A nightly batch is
	// too short to reach the percentile.
	Peaks map[int64]float32 `json:"peaks,omitempty"`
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
	maps.DeleteFunc(b.Peaks, func(hour int64, _ float32) bool { return hour < hourOf(now.Add(-retention))-1 })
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
	return quantile(all, percentile*float64(total)), calls
}

// quantile returns the latency that a number of samples do not exceed.
func quantile(buckets map[int]int, samples float64) float64 {
	seen := 0
	for _, bucket := range slices.Sorted(maps.Keys(buckets)) {
		if seen += buckets[bucket]; float64(seen) >= samples {
			return math.Exp2(float64(bucket) / bucketsPerDoubling)
		}
	}
	return 0
}

func hourOf(t time.Time) int64 { return t.Unix() / int64(time.Hour/time.Second) }

// hold adds a slow sample. A few of them make no peak, or outliers would hide a regression.
func (b *baseline) hold(now time.Time, latency float64, calls int64) {
	h, total := b.Held.at(now.Truncate(time.Hour)), 0
	h.add(latency, calls)
	for _, n := range h.Buckets {
		total += n
	}
	if total < peakSamples {
		return
	}
	if b.Peaks == nil {
		b.Peaks = map[int64]float32{}
	}
	b.Peaks[hourOf(now)] = float32(quantile(h.Buckets, float64(total)/2))
}

// atThisTime returns the latency that two earlier days reached at this time of day, or 0. The adjacent hours count too,
// for a batch that starts late and for daylight saving time.
func (b *baseline) atThisTime(now time.Time) float64 {
	var days [retention / day]float32
	for n := range days {
		hour := hourOf(now.Add(-time.Duration(n+1) * day))
		days[n] = max(b.Peaks[hour-1], b.Peaks[hour], b.Peaks[hour+1])
	}
	slices.Sort(days[:])
	return float64(days[len(days)-2])
}
