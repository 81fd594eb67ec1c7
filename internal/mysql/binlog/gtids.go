// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// GTID identifies one transaction.
type GTID struct {
	UUID   [16]byte
	Tag    string
	Number int64
}

// String returns UUID:NUMBER or UUID:TAG:NUMBER.
func (g GTID) String() string { return g.origin().String() + ":" + strconv.FormatInt(g.Number, 10) }

func (g GTID) origin() gtidOrigin { return gtidOrigin{uuid: g.UUID, tag: g.Tag} }

// gtidOrigin is the scope in which transaction numbers are unique.
type gtidOrigin struct {
	uuid [16]byte
	tag  string
}

func (o gtidOrigin) String() string {
	if o.tag == "" {
		return uuidText(o.uuid)
	}
	return uuidText(o.uuid) + ":" + o.tag
}

// gtidSpan is the numbers from first to last, both included.
type gtidSpan struct{ first, last int64 }

// GTIDs is a mutable GTID set whose operations on one GTID are cheap. The zero value is empty.
type GTIDs struct {
	// spans are sorted, and neither overlap nor touch.
	spans map[gtidOrigin][]gtidSpan
}

// NewGTIDs returns a mutable copy of a set.
func NewGTIDs(set gtid.Set) *GTIDs {
	s := &GTIDs{spans: map[gtidOrigin][]gtidSpan{}}
	for interval := range set.Intervals() {
		origin := gtidOrigin{tag: interval.Tag}
		_, _ = hex.Decode(origin.uuid[:], []byte(strings.ReplaceAll(interval.UUID, "-", ""))) // a Set has valid UUIDs
		s.spans[origin] = append(s.spans[origin], gtidSpan{first: interval.First, last: interval.Last})
	}
	return s
}

// findSpan returns the index of the span that holds a number, or else of the first span after it.
func findSpan(spans []gtidSpan, number int64) (index int, found bool) {
	index, _ = slices.BinarySearchFunc(spans, number, func(s gtidSpan, n int64) int { return cmp.Compare(s.last, n) })
	return index, index < len(spans) && spans[index].first <= number
}

// Contains reports whether the set holds a GTID.
func (s *GTIDs) Contains(g GTID) bool {
	_, found := findSpan(s.spans[g.origin()], g.Number)
	return found
}

// Add adds a GTID and reports whether it was new.
func (s *GTIDs) Add(g GTID) bool {
	spans := s.spans[g.origin()]
	i, found := findSpan(spans, g.Number)
	if found {
		return false
	}
	merged, from, to := gtidSpan{first: g.Number, last: g.Number}, i, i
	if i > 0 && spans[i-1].last+1 == g.Number {
		merged.first, from = spans[i-1].first, i-1
	}
	if i < len(spans) && spans[i].first-1 == g.Number {
		merged.last, to = spans[i].last, i+1
	}
	if s.spans == nil {
		s.spans = map[gtidOrigin][]gtidSpan{}
	}
	s.spans[g.origin()] = slices.Replace(spans, from, to, merged)
	return true
}

// Set returns an immutable copy.
func (s *GTIDs) Set() gtid.Set {
	var intervals []gtid.Interval
	for origin, spans := range s.spans {
		uuid := uuidText(origin.uuid)
		for _, span := range spans {
			intervals = append(intervals, gtid.Interval{UUID: uuid, Tag: origin.tag, First: span.first, Last: span.last})
		}
	}
	return gtid.FromIntervals(intervals)
}

// Encode returns the binary form that COM_BINLOG_DUMP_GTID takes. It uses the format for tags, which needs MySQL 8.3 or
// later, only if the set has a tag.
func (s *GTIDs) Encode() []byte {
	origins := slices.SortedFunc(maps.Keys(s.spans), func(a, b gtidOrigin) int {
		return cmp.Or(bytes.Compare(a.uuid[:], b.uuid[:]), strings.Compare(a.tag, b.tag))
	})
	tagged := slices.ContainsFunc(origins, func(o gtidOrigin) bool { return o.tag != "" })
	head := uint64(len(origins))
	if tagged {
		head = 1<<56 | head<<8 | 1 // the first and the last byte name the format
	}
	out := binary.LittleEndian.AppendUint64(nil, head)
	for _, origin := range origins {
		out = append(out, origin.uuid[:]...)
		if tagged {
			out = append(appendVarint(out, uint64(len(origin.tag))), origin.tag...)
		}
		out = binary.LittleEndian.AppendUint64(out, uint64(len(s.spans[origin])))
		for _, span := range s.spans[origin] {
			out = binary.LittleEndian.AppendUint64(out, uint64(span.first))  //nolint:gosec // positive
			out = binary.LittleEndian.AppendUint64(out, uint64(span.last)+1) //nolint:gosec // positive
		}
	}
	return out
}

// DecodeGTIDs reads the form that Encode returns.
func DecodeGTIDs(data []byte) (gtid.Set, error) { return decodePrevious(data) }

// Begins takes an event, or at least its first kilobyte, and returns the transaction that it begins, if any.
func Begins(event []byte) (_ GTID, begins bool, _ error) {
	if len(event) < headerSize {
		return GTID{}, false, fmt.Errorf("%w: an event has %d bytes", ErrDamaged, len(event))
	}
	decode := decodeGTID
	if event[typeOffset] == eventTagged {
		decode = decodeTagged
	} else if event[typeOffset] != eventGTID {
		return GTID{}, false, nil
	}
	i, err := decode(event[headerSize:])
	return GTID{UUID: i.uuid, Tag: i.tag, Number: i.number}, true, err
}

// Timestamp returns the time in the header of an event, to the second.
func Timestamp(event []byte) time.Time { return time.Unix(int64(binary.LittleEndian.Uint32(event)), 0) }
