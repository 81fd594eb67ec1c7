// SPDX-License-Identifier: Apache-2.0

package gtid

import "iter"

// Interval is the GTIDs of one UUID and tag, both in lower case, with the numbers from First to Last inclusive.
type Interval struct {
	UUID, Tag   string
	First, Last int64
}

// Intervals returns the intervals of the set. Those of one UUID and tag are in ascending order.
func (s Set) Intervals() iter.Seq[Interval] {
	return func(yield func(Interval) bool) {
		for src, list := range s.sources {
			for _, i := range list {
				if !yield(Interval{UUID: src.uuid, Tag: src.tag, First: i.first, Last: i.last}) {
					return
				}
			}
		}
	}
}

// FromIntervals returns the union of valid intervals. Use Parse for input that has not been validated.
func FromIntervals(intervals []Interval) Set {
	sources := map[source][]interval{}
	for _, i := range intervals {
		src := source{uuid: i.UUID, tag: i.Tag}
		sources[src] = append(sources[src], interval{first: i.First, last: i.Last})
	}
	for src, list := range sources {
		sources[src] = normalize(list)
	}
	return newSet(sources)
}
