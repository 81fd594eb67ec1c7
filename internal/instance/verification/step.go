// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// This file leads a task through its step.

const (
	// listingAge is how long a pass uses a list of objects, unless making one takes long.
	listingAge  = time.Minute
	listTimeout = 5 * time.Minute
	// stepTime is the duration at which the size of spans aims, and requestedStepTime that for a request.
	stepTime          = 50 * time.Millisecond
	requestedStepTime = 400 * time.Millisecond
	// requestedSessionTime is how long a step of a request goes on with further objects.
	requestedSessionTime = 2 * time.Second
	// retryTime is how long a step repeats its parts, in addition to three times its first reading.
	retryTime = 3 * time.Second
	// failurePause follows a step that has settled nothing, so that its cause can pass.
	failurePause = time.Second
)

// listing is the objects that the primary or one of some replicas has, in order.
type listing struct {
	objects  []content.Key
	replicas []member
	made     time.Time
	expires  time.Time
}

func (l listing) covers(t *task, now time.Time) bool {
	return now.Before(l.expires) && !slices.ContainsFunc(t.replicas, func(r *record) bool {
		return !slices.Contains(l.replicas, r.member) || l.made.Before(r.scan(t.scope).Began)
	})
}

// advance moves a pass to the first object at or after its position, and reports whether there is one.
func (l listing) advance(t *task) bool {
	at, exists := slices.BinarySearchFunc(l.objects, t.At.Object, content.Key.Compare)
	if !exists && at < len(l.objects) {
		t.At = position{Object: l.objects[at]}
	}
	return at < len(l.objects)
}

// step takes the next step of a task, and charges its pace for the work.
func (l *leader) step(ctx context.Context, t *task) {
	stepping, cancel := context.WithCancel(ctx)
	defer cancel()
	began, c := time.Now(), &comparison{Pools: l.Pools}
	defer func() { l.budget.spend(t.Pace, time.Since(began)-c.waited, time.Now()) }()
	err := l.checkMemory()
	if err == nil {
		c.own, err = l.open(stepping, l.Reading)
	}
	if err == nil {
		defer c.own.close()
		err = l.locate(stepping, c.own, t)
	}
	if err != nil && ctx.Err() == nil {
		for _, r := range t.replicas {
			l.noteAbsence(r, "the primary cannot be read: "+describe(err))
		}
	} else if err == nil && len(t.replicas) > 0 {
		l.compareObjects(stepping, c, t)
	}
}

// compareObjects goes on with the next objects of a pass while the step has time left. Opening the sessions takes
// longer than comparing a small table.
func (l *leader) compareObjects(ctx context.Context, c *comparison, t *task) {
	began := time.Now()
	sessions := l.connect(ctx, t)
	c.waited = time.Since(began)
	for len(sessions) > 0 && l.compare(ctx, c, t, sessions) && t.scope == (scope{}) && time.Since(began) < t.Pace.sessionTime() {
		if t.At = t.replicas[0].scan(t.scope).At; !l.listed.advance(t) {
			return
		}
	}
}

// locate moves a pass to its next object, and estimates the work of a scan. It removes the replicas from the task that
// have finished or are unavailable.
func (l *leader) locate(ctx context.Context, own *session, t *task) (err error) {
	if t.scope != (scope{}) {
		if t.Total == 0 {
			t.Total, err = estimateRows(ctx, own, `database_name = ? AND SUBSTRING_INDEX(table_name, '#p#', 1) = ?`, t.Object.Name.Database, t.Object.Name.Table)
		}
		return err
	}
	if !l.listed.covers(t, time.Now()) {
		if err := l.list(ctx, own, t); err != nil {
			return err
		}
		t.Total, err = estimateRows(ctx, own, `database_name`+content.UserSchemas)
		t.Total += objectRows * int64(len(l.listed.objects))
	}
	if !l.listed.advance(t) {
		for _, r := range t.replicas {
			r.finishPass()
			l.env.Log.Info("Finished a pass of the comparison", "replica", r.Name, "findings", len(r.Findings))
		}
		t.replicas, l.listed = nil, listing{}
	}
	return err
}

// estimateRows opens no table.
func estimateRows(ctx context.Context, own *session, condition string, args ...any) (int64, error) {
	row, err := tables.QueryRow(ctx, own, `SELECT COALESCE(SUM(n_rows), 0) FROM mysql.innodb_table_stats WHERE `+condition, args...)
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(row[0], 10, 64)
}

func (l *leader) list(ctx context.Context, own *session, t *task) (err error) {
	made := listing{made: time.Now()}
	if made.objects, err = content.List(ctx, own); err != nil {
		return err
	}
	t.replicas = slices.DeleteFunc(t.replicas, func(r *record) bool {
		ctx, cancel := context.WithTimeout(ctx, listTimeout)
		defer cancel()
		var theirs []content.Key
		s, err := l.dial(ctx, r.member)
		if err == nil {
			theirs, err = s.list()
		}
		if err != nil {
			l.noteAbsence(r, err.Error())
			return true
		}
		made.objects, made.replicas = append(made.objects, theirs...), append(made.replicas, r.member)
		slices.SortFunc(made.objects, content.Key.Compare)
		made.objects = slices.Compact(made.objects)
		return false
	})
	made.objects = slices.DeleteFunc(made.objects, isLocal)
	made.expires = time.Now().Add(max(listingAge, 10*passing.period(time.Since(made.made))))
	l.listed = made
	return nil
}

// isLocal reports whether each instance maintains an object for itself.
func isLocal(k content.Key) bool {
	return k.Kind == content.KindAccount && naming.IsOwnAccount(k.Name.Database)
}

// isOwnOfSite reports whether a replica is the standby site, and may have another object by design: each site sets
// passwords from its own Secrets.
func isOwnOfSite(r *record, k content.Key) bool {
	return r.Name == naming.StandbySite && k.Kind == content.KindAccount
}

// connect opens a session on each replica, and removes those from the task that are unavailable.
func (l *leader) connect(ctx context.Context, t *task) (sessions []reader) {
	t.replicas = slices.DeleteFunc(t.replicas, func(r *record) bool {
		s, err := l.dial(ctx, r.member)
		if err != nil {
			l.noteAbsence(r, err.Error())
			return true
		}
		sessions = append(sessions, s)
		return false
	})
	return sessions
}

// compare reports whether an object has ended, and is equal on all replicas. Otherwise a session may be unusable.
func (l *leader) compare(ctx context.Context, c *comparison, t *task, sessions []reader) bool {
	began, waited := time.Now(), c.waited
	worked := func() time.Duration { return time.Since(began) - (c.waited - waited) }
	planned, err := c.plan(ctx, t.At)
	var read round
	if err == nil {
		read, err = c.attempt(ctx, c.request, sessions, nil)
	}
	first := worked()
	planned.total, planned.next.SpanRows = t.Total, resize(planned.next.SpanRows, first, t.Pace)
	planned.rows = read.own.rows()
	equals := 0
	for i, r := range t.replicas {
		found, failure, limit := unsettled, err, worked()+3*first+retryTime
		if err == nil && isOwnOfSite(r, planned.object) {
			found = equal
		} else if err == nil {
			found, failure = c.settle(ctx, sessions[i], read.own, read.theirs[i], func() bool { return worked() < limit })
		}
		if r.Coarse = read.isCoarse(i); ctx.Err() == nil {
			l.enter(r, t, planned, found, failure)
		}
		if found == equal && errors.Join(failure, read.theirs[i].err, ctx.Err()) == nil {
			equals++
		}
	}
	if err == nil {
		l.noteMissing(c, t)
	}
	return planned.ended && equals == len(t.replicas)
}

// noteMissing fails a request for a table that no instance has.
func (l *leader) noteMissing(c *comparison, t *task) {
	if !c.exists && t.Pace == requested && t.scope != (scope{}) && l.order.Load().GetTable() != "" {
		l.ledger.Incomplete = t.Object.String() + " does not exist; check its name, or omit --table to compare a view"
	}
}

// stepTime returns the intended duration of a step.
func (p pace) stepTime() time.Duration {
	if p == requested {
		return requestedStepTime
	}
	return stepTime
}

// sessionTime returns how long a step may begin further objects.
func (p pace) sessionTime() time.Duration {
	if p == requested {
		return requestedSessionTime
	}
	return stepTime
}

// resize returns the size of spans with which the next step takes the intended time.
func resize(rows int64, took time.Duration, p pace) int64 {
	const growth = 8
	intended := p.stepTime()
	// Below this size, the time is that of the statements and not of the rows.
	least := min(rows, firstSpanRows*int64(intended)/max(int64(took)/growth, 1))
	return max(min(rows*int64(intended)/max(int64(took), 1), growth*rows), min(least, firstSpanRows), 1)
}

func (l *leader) enter(r *record, t *task, planned step, found kind, err error) {
	if why, is := errors.AsType[unavailableError](err); is {
		l.noteAbsence(r, why.Error())
		return
	}
	delete(l.absent, r.member)
	v := verdict{Kind: found}
	if err != nil {
		v = verdict{Kind: unsettled, Detail: describe(err)}
		l.absent[r.member] = absence{last: time.Now().Add(failurePause - retryInterval)}
	} else if found == generatedDiffer {
		v.Detail = strings.Join(l.watch.columns[planned.object], ", ")
	}
	known := r.finding(planned.object) != nil
	l.ledger.enter(r, t.scope, planned, v, time.Now())
	if f := r.finding(planned.object); f != nil && !known {
		l.env.Log.Info("An object is not known to equal the primary's", "replica", r.Name, "finding", f.String())
	}
}
