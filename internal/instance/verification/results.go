// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"cmp"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
)

// This file enters the results of steps into the ledger, and reports them.

const (
	// maxFailures is how often a step is tried before its object counts as unsettled.
	maxFailures = 5
	// objectRows is the work for a definition, in rows.
	objectRows = 2000
)

// kind is the result of a step for a replica. The values are stored.
type kind string

const (
	equal           kind = ""
	unsettled       kind = "unsettled"
	objectMissing   kind = "missing"
	objectExtra     kind = "extra"
	definedDiffer   kind = "definition"
	rowsDiffer      kind = "rows"
	generatedDiffer kind = "generated"
)

// verdict is a result with its details. It has no values of rows.
type verdict struct {
	Kind kind `json:"kind"`
	// Detail is why an object is unsettled, or names the generated columns that depend on the session.
	Detail string `json:"detail,omitempty"`
}

func (v verdict) isDifference() bool { return v.Kind != equal && v.Kind != unsettled }

// reversed returns the verdict after the replica and the primary have changed roles.
func (v verdict) reversed() verdict {
	v.Kind = cmp.Or(map[kind]kind{objectMissing: objectExtra, objectExtra: objectMissing}[v.Kind], v.Kind)
	return v
}

func (f finding) String() string {
	text := f.Object.String() + ": " + map[kind]string{
		unsettled: "not compared", objectMissing: "missing", objectExtra: "not on the primary", definedDiffer: "other definition",
		rowsDiffer: "other rows", generatedDiffer: "other generated values",
	}[f.Verdict.Kind]
	if f.Verdict.Detail != "" {
		text += " (" + f.Verdict.Detail + ")"
	}
	return text
}

// step is what a step has covered.
type step struct {
	object content.Key
	// next is where the object continues, unless it has ended.
	next  position
	ended bool
	rows  int64
	total int64
}

// enter moves a replica's scan past a step, or counts its failure.
func (l *ledger) enter(r *record, of scope, done step, v verdict, now time.Time) {
	s := r.scan(of)
	s.Stepped, s.Total = now, cmp.Or(done.total, s.Total)
	if s.At.Failures++; v.Kind == unsettled && s.At.Failures < maxFailures {
		return
	}
	s.Done += done.rows
	if v.Kind == equal && !done.ended && (!of.Newest || done.next.Steps < newestSteps) {
		s.At = done.next
		return
	}
	// The kind with a suffix sorts between this object and the next.
	s.At, s.Done = position{Object: content.Key{Kind: done.object.Kind + "\x00", Name: done.object.Name}}, s.Done+objectRows
	switch {
	case v.Kind != equal:
		l.enterFinding(r, s, finding{Object: done.object, Verdict: v, Found: now, Checked: now})
	case of.Newest:
		r.end(of)
	case of != scope{}:
		l.enterEqual(r, s, now)
	}
}

func (l *ledger) enterFinding(r *record, s *scan, f finding) {
	if s.Pace == requested && f.Verdict.Kind == unsettled {
		l.Incomplete = cmp.Or(l.Incomplete, f.String())
	}
	entered := r.add(f)
	if f.Verdict.isDifference() || !entered {
		r.Flawed = f.Checked
	}
	if f.Verdict.isDifference() && !entered {
		l.abandon(r, "too many of its objects differ")
		r.Passed = time.Time{}
		r.end(scope{})
	}
	// A scan of the object that is already past this place must not withdraw the finding.
	r.end(scope{Object: f.Object})
	r.end(scope{Object: f.Object, Newest: true})
}

// add reports whether the record has room for a finding. A failure does not replace a difference.
func (r *record) add(f finding) bool {
	old, alike := r.finding(f.Object), r.differences()
	if !f.Verdict.isDifference() {
		alike = len(r.Findings) - alike
	}
	if old != nil {
		old.Checked, f.Inherited = f.Checked, old.Inherited
	}
	switch {
	case old != nil && (old.Verdict.Kind == f.Verdict.Kind || !f.Verdict.isDifference()):
	case alike >= maxFindings && (old == nil || !old.Verdict.isDifference()):
		return false
	case old != nil:
		*old = f
	default:
		r.Findings = append(r.Findings, f)
	}
	return true
}

// enterEqual ends the scan of an object that equals the primary's in all parts.
func (l *ledger) enterEqual(r *record, s *scan, now time.Time) {
	r.Findings = slices.DeleteFunc(r.Findings, func(f finding) bool { return f.Object == s.Object })
	if pass := r.scan(scope{}); len(r.Findings) == 0 && pass != nil && !pass.Began.After(r.Flawed) {
		r.begin(scope{}, pass.Pace, now)
	}
	r.noteClean()
	for _, other := range l.replicas() {
		if f := other.finding(s.Object); f != nil && !s.Began.Before(f.Found) && l.mayWitness(r, other, *f) {
			f.Witness = r.member
		}
	}
	if r.end(s.scope); s.Again {
		r.begin(s.scope, watching, now)
	}
}

// finishPass ends a pass that has no further object.
func (r *record) finishPass() {
	r.Passed = r.scan(scope{}).Began
	r.end(scope{})
	r.noteClean()
}

// noteClean discards a pass during which the replica differed, so that another one begins.
func (r *record) noteClean() {
	switch {
	case len(r.Findings) > 0:
	case r.Passed.After(r.Flawed):
		r.Clean, r.Repaired = r.Passed, false
	default:
		r.Passed = time.Time{}
	}
}

// report takes why each replica is not being compared.
func (l *ledger) report(order string, waiting func(*record) string) *wire.VerificationReport {
	out := &wire.VerificationReport{Order: order, Epoch: l.Epoch, Answered: l.Answered, Percent: l.percent()}
	if l.Answered == l.Request {
		out.Incomplete = l.Incomplete
	}
	for _, r := range l.replicas() {
		one := &wire.ReplicaVerification{
			Instance: &wire.Member{Name: r.Name, Incarnation: r.Incarnation},
			PassedAt: max(r.Passed.Unix(), 0), CleanAt: max(r.Clean.Unix(), 0),
		}
		for _, f := range r.Findings {
			if f.Verdict.isDifference() {
				one.Differences, one.Obstacle = append(one.Differences, f.String()), l.obstacle(r)
			} else {
				one.Unsettled = f.String()
			}
		}
		if len(r.Scans) > 0 {
			one.Waiting = waiting(r)
		}
		out.Replicas = append(out.Replicas, one)
	}
	return out
}

// percent returns the progress of the slowest scan of a request, or else of a pass.
func (l *ledger) percent() *int32 {
	const almost = 99
	var slowest [paces]*int32
	for _, r := range l.replicas() {
		for _, s := range r.Scans {
			percent := int32(min(100*s.Done/max(s.Total, s.Done, 1), almost)) //nolint:gosec // it is bounded
			if slowest[s.Pace] == nil || percent < *slowest[s.Pace] {
				slowest[s.Pace] = &percent
			}
		}
	}
	return cmp.Or(slowest[requested], slowest[passing])
}
