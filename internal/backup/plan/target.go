// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// targetSet translates the request into the exact set of transactions to restore.
func (p planner) targetSet(h History) (gtid.Set, error) {
	switch {
	case p.request.Set != nil:
		return *p.request.Set, nil
	case !p.request.Time.IsZero():
		return p.setAt(h, p.request.Time)
	case !p.transaction.IsEmpty():
		return p.setUpTo(h)
	case p.request.SnapshotID != "":
		backup, _ := h.backup(p.request.SnapshotID)
		return backup.GTIDSet, nil
	}
	return h.latest()
}

// latest returns everything that is known to be committed.
func (h History) latest() (gtid.Set, error) {
	// Restoring less than the archive holds would lose acknowledged writes without saying so.
	if n := len(h.Runs); n > 0 && h.Runs[n-1].Unreadable != nil {
		return gtid.Set{}, h.Runs[n-1].Unreadable
	}
	set, archived := h.Archived()
	if h.Damaged != nil && !archived {
		return gtid.Set{}, h.Damaged // it may be the newest backup
	}
	for _, backup := range slices.Backward(h.Backups) {
		// Only the newest counts: without an archive, nothing else says whether an older one was discarded since.
		if h.Survives(backup) {
			set = set.Union(backup.GTIDSet)
			break
		}
	}
	return set.Union(h.Timeline.Fork), nil
}

// setAt returns the transactions up to the first that was committed after a time.
func (p planner) setAt(h History, at time.Time) (gtid.Set, error) {
	if h.Timeline.Parent != "" && at.Before(h.Timeline.Created) {
		return gtid.Set{}, refuse("%s is before timeline %s began at %s; restore from its parent %s",
			stamp(at), h.Timeline.ID, stamp(h.Timeline.Created), h.Timeline.Parent)
	}
	for _, run := range h.Runs {
		i := slices.IndexFunc(run.Segments, func(s Segment) bool { return s.Last.After(at) })
		if i < 0 {
			continue
		}
		return p.prefix(h, run, run.Segments[i], func(t Transaction) bool { return t.Committed.After(at) })
	}
	set, archived := h.Archived()
	latest, err := h.latest()
	switch {
	case err != nil:
		return gtid.Set{}, err
	case !archived:
		return gtid.Set{}, refuse("a target time needs the binlog archive, and timeline %s has none; "+
			"restore a backup without a target", h.Timeline.ID)
	case at.After(h.restorableUntil()) || !set.Contains(latest):
		return gtid.Set{}, refuse("%s is after the last archived transaction; %s; omit the target to restore the "+
			"latest point", stamp(at), h.describeRange())
	}
	return set, nil
}

// setUpTo returns the transactions before the requested one, and that one too unless BeforeGTID is set.
func (p planner) setUpTo(h History) (gtid.Set, error) {
	for _, run := range h.Runs {
		if !run.holds(p.transaction) {
			continue
		}
		if h.Committed(p.transaction, run.Epoch).IsEmpty() {
			return gtid.Set{}, refuse("transaction %s was discarded by a failover; choose another target", p.transaction)
		}
		segments, err := (&search{store: p.store, timeline: h.Timeline.ID, run: run}).holding(p.transaction)
		if err != nil {
			return gtid.Set{}, err
		}
		set, err := p.prefix(h, run, segments[0], func(t Transaction) bool {
			return strings.EqualFold(t.GTID, p.transaction.String())
		})
		if p.request.GTID != "" {
			set = set.Union(p.transaction)
		}
		return set, err
	}
	return gtid.Set{}, h.explain(refuse("transaction %s is not in the binlog archive; %s", p.transaction,
		h.describeRange()))
}

// prefix returns the committed history before the first transaction of a segment that matches.
func (p planner) prefix(h History, run ArchivedRun, segment Segment, stop func(Transaction) bool) (gtid.Set, error) {
	var before transactionSet
	stopped := false
	header, err := p.store.Transactions(h.Timeline.ID, segment, func(t Transaction) {
		if stopped = stopped || stop(t); !stopped {
			before.add(t)
		}
	})
	if merged, ok := errors.AsType[MergedError](err); ok {
		return p.prefix(h, run, merged.Into, stop)
	} else if err != nil {
		return gtid.Set{}, err
	}
	before.flush()
	return h.Committed(header.Before.Union(before.set), run.Epoch), before.err
}

// transactionSet collects transactions in batches, because a merged segment can have millions.
type transactionSet struct {
	batch []string
	set   gtid.Set
	err   error
}

func (s *transactionSet) add(t Transaction) {
	const batchSize = 4096
	if s.batch = append(s.batch, t.GTID); len(s.batch) == batchSize {
		s.flush()
	}
}

func (s *transactionSet) flush() {
	set, err := gtid.Parse(strings.Join(s.batch, ","))
	s.batch, s.set, s.err = s.batch[:0], s.set.Union(set), cmp.Or(s.err, err)
}
