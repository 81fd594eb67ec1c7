// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

var start = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// store is an in-memory repository.
type store struct {
	timelines plan.Timelines
	histories map[string]*plan.History
	segments  map[string]segment
	now       time.Time
	servers   int
}

type segment struct {
	header       plan.SegmentHeader
	transactions []plan.Transaction
	damaged      bool
	mergedInto   *plan.Segment
}

func newStore() *store {
	return &store{histories: map[string]*plan.History{}, segments: map[string]segment{}, now: start}
}

func (s *store) History(timeline plan.Timeline) (plan.History, error) {
	return *s.histories[timeline.ID], nil
}

func (s *store) Header(timeline string, key plan.Segment) (plan.SegmentHeader, error) {
	return s.Transactions(timeline, key, func(plan.Transaction) {})
}

func (s *store) Transactions(_ string, key plan.Segment, visit func(plan.Transaction)) (plan.SegmentHeader, error) {
	found, ok := s.segments[key.Key]
	if !ok || found.damaged {
		return plan.SegmentHeader{}, fmt.Errorf("%w: %s", plan.ErrDamaged, key.Key)
	}
	if found.mergedInto != nil {
		return plan.SegmentHeader{}, plan.MergedError{Into: *found.mergedInto}
	}
	for _, transaction := range found.transactions {
		visit(transaction)
	}
	return found.header, nil
}

func (s *store) tick() time.Time {
	s.now = s.now.Add(time.Hour)
	return s.now
}

// cluster writes one timeline, as a cluster with its backups and its archiver does.
type cluster struct {
	*store
	history  *plan.History
	executed gtid.Set
	epoch    int64
	uuid     string
	next     int
	version  string
	// commits are the surviving transactions, in order.
	commits []plan.Transaction
}

func (s *store) cluster(id, parent string, fork gtid.Set) *cluster {
	timeline := plan.Timeline{ID: id, Created: s.tick(), Parent: parent, Fork: fork}
	s.timelines = append(s.timelines, timeline)
	s.histories[id] = &plan.History{Timeline: timeline}
	c := &cluster{store: s, history: s.histories[id], executed: fork}
	c.failover(0)
	return c
}

// failover starts an epoch on a primary that lacks the last transactions.
func (c *cluster) failover(lost int) {
	for _, t := range c.commits[len(c.commits)-lost:] {
		c.executed = c.executed.Subtract(gtid.MustParse(t.GTID))
	}
	c.commits = c.commits[:len(c.commits)-lost]
	c.servers++
	c.epoch, c.next, c.uuid = c.epoch+1, 0, fmt.Sprintf("00000000-0000-0000-0000-%012d", c.servers)
	c.beginRun()
}

func (c *cluster) beginRun() {
	run := plan.Run{Epoch: c.epoch, Created: c.tick(), PrimarySet: c.executed, Start: c.executed, MySQLVersion: c.version}
	c.history.Runs = append(c.history.Runs, plan.ArchivedRun{Run: run, Begin: c.executed, End: c.executed})
}

func (c *cluster) commit() plan.Transaction {
	c.next++
	t := plan.Transaction{GTID: fmt.Sprintf("%s:%d", c.uuid, c.next), Committed: c.tick()}
	c.executed, c.commits = c.executed.Union(gtid.MustParse(t.GTID)), append(c.commits, t)
	return t
}

// write commits transactions and archives them as one segment.
func (c *cluster) write(n int) []plan.Transaction {
	run := &c.history.Runs[len(c.history.Runs)-1]
	stored := segment{header: plan.SegmentHeader{Before: c.executed}}
	for range n {
		stored.transactions = append(stored.transactions, c.commit())
	}
	stored.header.GTIDs = c.executed.Subtract(stored.header.Before)
	key := plan.Segment{Sequence: 1, Last: c.now, Key: c.now.String()}
	if len(run.Segments) > 0 {
		key.Sequence = run.Segments[len(run.Segments)-1].Sequence + 1
	}
	c.segments[key.Key], run.Segments, run.End = stored, append(run.Segments, key), c.executed
	return stored.transactions
}

// gap commits a transaction whose binlog is purged before it is archived.
func (c *cluster) gap() plan.Transaction {
	defer c.beginRun()
	return c.commit()
}

func (c *cluster) backup(method plan.Method, keep time.Duration) plan.Manifest {
	m := plan.Manifest{Method: method, Timeline: c.history.Timeline.ID, Time: c.tick(), Epoch: c.epoch, GTIDSet: c.executed}
	m.ID, m.Expires, m.MySQLVersion = m.Time.Format("0102-15"), m.Time.Add(keep), c.version
	if method == plan.Incremental {
		m.Parent = c.history.Backups[len(c.history.Backups)-1].ID
	}
	c.history.Backups = append(c.history.Backups, m)
	return m
}

// at returns the surviving transactions that were committed by a time.
func (c *cluster) at(t time.Time) gtid.Set {
	set := c.history.Timeline.Fork
	for _, commit := range c.commits {
		if !commit.Committed.After(t) {
			set = set.Union(gtid.MustParse(commit.GTID))
		}
	}
	return set
}

// restoreInPlace continues the cluster on a new timeline, from its latest point.
func (c *cluster) restoreInPlace(id string) *cluster {
	next := c.cluster(id, c.history.Timeline.ID, c.executed)
	next.history.Timeline.Replaces = c.history.Timeline.ID
	c.timelines[len(c.timelines)-1] = next.history.Timeline
	return next
}

// prune applies the retention of a cluster, by default at the current time. It returns what it deleted, by timeline.
func (c *cluster) prune(t *testing.T, policy plan.Retention) map[string]plan.Expired {
	t.Helper()
	if policy.Now.IsZero() {
		policy.Now = c.now
	}
	list, err := plan.ForRetention(c, c.timelines, c.history.Timeline, policy)
	if err != nil {
		t.Fatal(err)
	}
	deleted := map[string]plan.Expired{}
	for _, expired := range list {
		deleted[expired.Timeline] = expired
		c.remove(expired)
	}
	return deleted
}

func count(deleted map[string]plan.Expired) (objects int) {
	for _, expired := range deleted {
		objects += len(expired.Backups) + len(expired.Segments) + len(expired.Runs)
	}
	return objects
}

func (s *store) remove(expired plan.Expired) {
	h := s.histories[expired.Timeline]
	h.Backups = slices.DeleteFunc(h.Backups, func(m plan.Manifest) bool { return slices.Contains(expired.Backups, m.ID) })
	h.Runs = slices.DeleteFunc(h.Runs, func(r plan.ArchivedRun) bool {
		return slices.ContainsFunc(expired.Runs, func(gone plan.Run) bool { return gone.ID() == r.ID() })
	})
	for i := range h.Runs {
		run := &h.Runs[i]
		run.Segments = slices.DeleteFunc(run.Segments, func(one plan.Segment) bool { return slices.Contains(expired.Segments, one) })
		if len(run.Segments) == 0 {
			run.Begin, run.End = run.Start, run.Start
		} else {
			run.Begin = s.segments[run.Segments[0].Key].header.Before
		}
	}
	for _, one := range expired.Segments {
		delete(s.segments, one.Key)
	}
}

// restore plans a restore and returns the set that carrying out the plan would give.
func (s *store) restore(request plan.Request) (gtid.Set, error) {
	chosen, err := plan.ForRestore(s, s.timelines, request)
	if err != nil {
		return gtid.Set{}, err
	}
	set := chosen.Backups[len(chosen.Backups)-1].GTIDSet
	for _, binlogs := range chosen.Binlogs {
		for _, key := range binlogs.Segments {
			header, err := s.Header(binlogs.Timeline, *cmp.Or(s.segments[key.Key].mergedInto, &key))
			if err != nil {
				return set, err
			}
			set = set.Union(header.GTIDs.Intersect(chosen.Set))
		}
	}
	if !set.Equal(chosen.Set) {
		return set, fmt.Errorf("the plan gives %s instead of %s", set, chosen.Set)
	}
	return set, nil
}
