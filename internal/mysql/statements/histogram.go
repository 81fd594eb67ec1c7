// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"cmp"
	"slices"
)

// buckets is the number of latency buckets, including the last one, which has no upper bound.
const buckets = 19

// Bounds returns the upper bounds of the latency buckets in seconds. Each is within 0.3% of a bound of mysqld's.
func Bounds() [buckets - 1]float64 {
	return [...]float64{.0001, .0002, .0005, .001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10, 20, 50}
}

// Histogram is the latency distribution of finished statements.
type Histogram struct {
	// Counts has the number of statements in each bucket of Bounds, and last those above all bounds.
	Counts  [buckets]uint64
	Seconds float64
}

// Count returns the number of statements.
func (h *Histogram) Count() (n uint64) {
	for _, count := range h.Counts {
		n += count
	}
	return n
}

func bucketOf(seconds float64) int {
	const tolerance = 1.01 // mysqld's bounds are 4.7% apart
	bounds := Bounds()
	i, _ := slices.BinarySearch(bounds[:], seconds/tolerance)
	return i
}

// keep reduces the histogram to at most n statements. mysqld's only cheap histogram covers all sessions and commands,
// so the others are removed here: each group at its mean latency, and any remainder from the fastest buckets.
func (h *Histogram) keep(n uint64, others []Stats) {
	excess := h.Count() - min(n, h.Count())
	mean := func(s Stats) float64 { return s.Seconds / float64(s.Calls) }
	slices.SortFunc(others, func(a, b Stats) int { return cmp.Compare(mean(b), mean(a)) })
	for _, s := range others {
		count := min(s.Calls, excess)
		h.remove(bucketOf(mean(s)), count)
		excess -= count
	}
	h.remove(0, excess)
}

// remove takes n statements from a bucket, and from its nearest neighbors if it has too few.
func (h *Histogram) remove(bucket int, n uint64) {
	for distance := range buckets {
		for _, i := range []int{bucket - distance, bucket + distance} {
			if i >= 0 && i < buckets {
				taken := min(n, h.Counts[i])
				h.Counts[i] -= taken
				n -= taken
			}
		}
	}
}
