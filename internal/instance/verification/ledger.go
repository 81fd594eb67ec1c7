// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"cmp"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// maxFindings is the most differences that a replica's record names. Its pass ends there, and counts for nothing. The
// record names as many objects that could not be compared.
const maxFindings = 10

// ledger is the state of the comparison. Its methods do no I/O. It has values of keys, so it never leaves the
// instances.
type ledger struct {
	Cluster string `json:"cluster"`
	// Epoch and Sequence order the copies.
	Epoch    int64 `json:"epoch"`
	Sequence int64 `json:"sequence"`
	// Primary is the instance that the records refer to, since Term.
	Primary member    `json:"primary"`
	Term    time.Time `json:"term"`
	// Records has an entry for the primary too.
	Records []*record `json:"records"`
	// Request is the last one that was begun, and Answered the last one that has ended.
	Request    string `json:"request,omitempty"`
	Answered   string `json:"answered,omitempty"`
	Incomplete string `json:"incomplete,omitempty"`
}

// member is the data of an instance.
type member struct {
	Name        string `json:"name"`
	Incarnation string `json:"incarnation"`
}

// record is what is known of a replica.
type record struct {
	member

	// Since is when its data was first seen.
	Since time.Time `json:"since"`
	// Passed is the start of its last complete pass, and Clean that of the last one that left no finding.
	Passed time.Time `json:"passed,omitzero"`
	Clean  time.Time `json:"clean,omitzero"`
	// Flawed is when it last differed, or had a result that was omitted. No earlier pass becomes clean.
	Flawed time.Time `json:"flawed,omitzero"`
	// Request is the last one that has included it.
	Request string `json:"request,omitempty"`
	// Coarse is true if its last step has compared only the outline of a definition.
	Coarse bool `json:"coarse,omitempty"`
	// Repaired is true from the replacement of data that differed until a pass leaves no finding.
	Repaired bool      `json:"repaired,omitempty"`
	Findings []finding `json:"findings,omitempty"`
	Scans    []*scan   `json:"scans,omitempty"`
}

// finding is an object that differs, or that could not be compared.
type finding struct {
	Object  content.Key `json:"object"`
	Verdict verdict     `json:"verdict"`
	// Found is when it first had this verdict, and Checked when it last had.
	Found   time.Time `json:"found"`
	Checked time.Time `json:"checked"`
	// Witness is a replica whose object has equaled the primary's since.
	Witness member `json:"witness,omitzero"`
	// Inherited is true if the primary's own object differed from that of its predecessor.
	Inherited bool `json:"inherited,omitempty"`
}

// scope is what a scan covers. The zero value is everything, and makes the scan a pass.
type scope struct {
	Object content.Key `json:"object,omitzero"`
	// Newest limits the scan to the first steps of the table.
	Newest bool `json:"newest,omitempty"`
}

// scan is a comparison in progress.
type scan struct {
	scope

	Pace    pace      `json:"pace"`
	Began   time.Time `json:"began"`
	Stepped time.Time `json:"stepped"`
	At      position  `json:"at"`
	// Done and Total estimate the work, in rows.
	Done  int64 `json:"done,omitempty"`
	Total int64 `json:"total,omitempty"`
	// Again is true if the table has changed since the scan began.
	Again bool `json:"again,omitempty"`
}

// position is where a scan continues.
type position struct {
	// Object need not exist. A pass continues with the next one that does.
	Object content.Key `json:"object"`
	// From has a meaning only for a table with the same Key.
	Key  string       `json:"key,omitempty"`
	From tables.Bound `json:"from,omitempty"`
	// SpanRows is the size of the next spans, or 0.
	SpanRows int64 `json:"spanRows,omitempty"`
	// Steps counts those in this object, and Failures the consecutive ones that have settled nothing.
	Steps    int `json:"steps,omitempty"`
	Failures int `json:"failures,omitempty"`
}

func (p position) equal(other position) bool {
	return p.Object == other.Object && p.Key == other.Key && slices.EqualFunc(p.From, other.From, slices.Equal)
}

func (l *ledger) compare(other *ledger) int {
	return cmp.Or(cmp.Compare(l.Epoch, other.Epoch), cmp.Compare(l.Sequence, other.Sequence))
}

func (l *ledger) replicas() []*record {
	return slices.DeleteFunc(slices.Clone(l.Records), func(r *record) bool { return r.Name == l.Primary.Name })
}

func (l *ledger) record(m member) *record {
	return find(l.Records, func(r *record) bool { return r.member == m })
}

func find[T any](list []*T, is func(*T) bool) *T {
	if at := slices.IndexFunc(list, is); at >= 0 {
		return list[at]
	}
	return nil
}

func (r *record) scan(of scope) *scan {
	return find(r.Scans, func(s *scan) bool { return s.scope == of })
}

// begin replaces the scan of a scope.
func (r *record) begin(of scope, p pace, now time.Time) {
	r.end(of)
	r.Scans = append(r.Scans, &scan{scope: of, Pace: p, Began: now, Stepped: now, At: position{Object: of.Object}})
}

func (r *record) end(of scope) {
	r.Scans = slices.DeleteFunc(r.Scans, func(s *scan) bool { return s.scope == of })
}

func (r *record) finding(object content.Key) *finding {
	if at := slices.IndexFunc(r.Findings, func(f finding) bool { return f.Object == object }); at >= 0 {
		return &r.Findings[at]
	}
	return nil
}

func (r *record) differs() bool { return r.differences() > 0 }

func (r *record) differences() (n int) {
	for _, f := range r.Findings {
		if f.Verdict.isDifference() {
			n++
		}
	}
	return n
}

func later(a, b time.Time) time.Time { return slices.MaxFunc([]time.Time{a, b}, time.Time.Compare) }

// enroll makes the records match the instances. An instance whose incarnation is unknown keeps its record.
func (l *ledger) enroll(instances []member, now time.Time) {
	var records []*record
	for _, m := range instances {
		switch old := find(l.Records, func(r *record) bool { return r.Name == m.Name }); {
		case old != nil && (m.Incarnation == "" || old.member == m):
			records = append(records, old)
		case old != nil:
			records = append(records, &record{member: m, Since: now, Clean: old.Clean, Repaired: old.Repaired || old.differs()})
		case m.Incarnation != "":
			records = append(records, &record{member: m, Since: now})
		}
	}
	l.Records = records
}

// rebase makes the records refer to another primary. A replica equals it only where both equaled the previous one.
func (l *ledger) rebase(primary member, now time.Time) {
	if l.Primary == primary {
		return
	}
	own := cmp.Or(l.record(primary), &record{})
	for _, r := range l.Records {
		if r == own {
			continue
		}
		if r.member == l.Primary {
			r.Passed, r.Clean = own.Passed, own.Clean
			r.Scans = cloneScans(own.Scans)
		}
		r.rebasePass(own)
		r.rebaseFindings(own, now)
	}
	own.Findings, own.Scans = nil, nil
	l.Primary, l.Term = primary, now
}

func cloneScans(scans []*scan) (copies []*scan) {
	for _, s := range scans {
		copies = append(copies, new(*s))
	}
	return copies
}

func (r *record) rebasePass(primary *record) {
	switch mine, theirs := r.scan(scope{}), primary.scan(scope{}); {
	case mine == nil && theirs != nil && !r.Passed.Before(theirs.Began):
		r.Scans = append(r.Scans, new(*theirs))
	case mine == nil:
	case theirs != nil:
		mine.Began = slices.MinFunc([]time.Time{mine.Began, theirs.Began}, time.Time.Compare)
		if !mine.At.equal(theirs.At) { // bounds have no order outside of a server
			mine.At = position{Object: slices.MinFunc([]content.Key{mine.At.Object, theirs.At.Object}, content.Key.Compare)}
		}
	case primary.Passed.Before(mine.Began):
		mine.At, mine.Done = position{}, 0
	}
	if primary.Passed.Before(r.Passed) {
		r.Passed = primary.Passed
	}
}

// rebaseFindings assumes that a replica differs wherever it or the new primary did, until that is compared again.
func (r *record) rebaseFindings(primary *record, now time.Time) {
	for _, f := range primary.Findings {
		if mine := r.finding(f.Object); mine == nil {
			f.Verdict = f.Verdict.reversed()
			r.Findings = append(r.Findings, f)
		}
		if mine := r.finding(f.Object); f.Verdict.isDifference() {
			mine.Inherited = true
		}
	}
	if r.Flawed = later(r.Flawed, primary.Flawed); len(r.Findings) > maxFindings {
		r.Findings = slices.DeleteFunc(r.Findings, func(f finding) bool { return !f.Verdict.isDifference() })
		r.Findings, r.Passed, r.Flawed = r.Findings[:min(len(r.Findings), maxFindings)], time.Time{}, now
	}
	for i := range r.Findings {
		r.Findings[i].Witness, r.Findings[i].Found, r.Findings[i].Checked = member{}, now, time.Time{}
	}
	for _, s := range r.Scans {
		if s.scope != (scope{}) {
			s.Began, s.At, s.Done = now, position{Object: s.Object}, 0
		}
	}
}

// mayWitness reports whether the agreement of a replica with the primary is evidence against another one. A clone of a
// wrong copy agrees with it too, so the witness must be older than the difference, unless that has arisen under this
// primary. What happened before the first ledger is unknown.
func (l *ledger) mayWitness(witness, against *record, f finding) bool {
	underThisPrimary := !against.Clean.Before(l.Term) || against.Since.After(l.Term)
	return witness != against && witness.Name != naming.StandbySite && against.Name != naming.StandbySite &&
		witness.reveals(f) && !witness.differs() && !witness.Since.After(f.Found) && (underThisPrimary || !witness.Since.After(against.Clean))
}

// reveals reports whether the comparison of a replica would show a difference of this kind.
func (r *record) reveals(f finding) bool {
	return !r.Coarse || f.Verdict.Kind != definedDiffer && f.Object.Kind != content.KindAccount
}

// obstacle returns why a replica that differs may not be repaired unasked, or "".
func (l *ledger) obstacle(r *record) string {
	if r.Repaired {
		return "it differs again after a repair"
	}
	for _, f := range r.Findings {
		switch witness := l.record(f.Witness); {
		case f.Verdict.Kind == generatedDiffer:
			return "a generated column depends on the session, so the difference can return with any write; change the column first (see docs/verification.md)"
		case f.Verdict.isDifference() && f.Inherited:
			return "the primary differed from its predecessor, so it may be the wrong copy"
		case f.Verdict.isDifference() && (witness == nil || witness.differs() || witness.Name == l.Primary.Name):
			return "no replica with its own copy of the data agrees with the primary, so the primary may be the wrong copy"
		}
	}
	return ""
}
