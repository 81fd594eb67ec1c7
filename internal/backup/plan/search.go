// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"errors"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// ErrDamaged marks an object that is corrupt, or that is missing although a record names it.
var ErrDamaged = errors.New("backup data is damaged")

// search finds segments of a run by binary search over their headers.
type search struct {
	store    Store
	timeline string
	run      ArchivedRun
	// damage is the error of a segment that was dropped from the run. It matters only if the segment is needed.
	damage error
}

// first returns the index and the header of the first segment whose After satisfies a condition that stays true once it
// is true. The index is the number of segments if there is none.
func (s *search) first(satisfies func(after gtid.Set) bool) (int, SegmentHeader, error) {
	var found SegmentHeader
	low, high := 0, len(s.run.Segments)
	for low < high {
		middle := (low + high) / 2
		header, err := s.store.Header(s.timeline, s.run.Segments[middle])
		switch merged, replaced := errors.AsType[MergedError](err); {
		case replaced:
			s.run.Segments = Visible(append(slices.Clone(s.run.Segments), merged.Into))
			low, high = 0, len(s.run.Segments)
		case errors.Is(err, ErrDamaged):
			s.damage, s.run.Segments = err, slices.Concat(s.run.Segments[:middle], s.run.Segments[middle+1:])
			high--
		case err != nil:
			return 0, SegmentHeader{}, err
		case satisfies(header.After()):
			high, found = middle, header
		default:
			low = middle + 1
		}
	}
	return low, found, nil
}

// holding returns the shortest sequence of segments that holds the wanted transactions.
func (s *search) holding(wanted gtid.Set) ([]Segment, error) {
	end, _, err := s.first(func(after gtid.Set) bool { return after.Contains(wanted) })
	if err != nil {
		return nil, err
	}
	if end == len(s.run.Segments) {
		return nil, s.hole()
	}
	s.run.Segments = s.run.Segments[:end+1]
	begin, header, err := s.first(func(after gtid.Set) bool { return !after.Intersect(wanted).IsEmpty() })
	if err != nil {
		return nil, err
	}
	segments := s.run.Segments[begin:]
	if len(segments) == 0 || !consecutive(segments) || !header.Before.Intersect(wanted).IsEmpty() {
		return nil, s.hole()
	}
	return segments, nil
}

func (s *search) hole() error {
	if s.damage != nil {
		return s.damage
	}
	return refuse("a segment that the target needs is missing from %s/binlogs/%s; restore the object from another "+
		"copy, or choose an earlier target", s.timeline, s.run.ID())
}

func consecutive(segments []Segment) bool {
	for i := 1; i < len(segments); i++ {
		if !segments[i].Follows(segments[i-1]) {
			return false
		}
	}
	return true
}
