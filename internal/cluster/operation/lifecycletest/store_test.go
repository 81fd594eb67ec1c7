// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// The periods are those of a real cluster, with minutes for days. Sizes are in segments.
const (
	backupInterval  = 6 * time.Minute
	retention       = 10 * time.Minute
	pinLifetime     = 30 * time.Minute
	segmentInterval = 3 * tick
	backupSize      = 100
	capacity        = 30 * backupSize
)

// store is a storage path of finite size. It implements plan.Store.
type store struct {
	timelines plan.Timelines
	histories map[string]*plan.History
	segments  map[string]segment
	pins      map[string]plan.Pin
	used      int
}

type segment struct {
	header       plan.SegmentHeader
	transactions []plan.Transaction
}

// site is a cluster as a writer to the store.
type site struct {
	writer    plan.Writer
	retention time.Duration
	timeline  plan.Timeline
	history   *plan.History
	uuid      string
	// commits are the transactions of the timeline, of which the first stored are archived.
	commits  []plan.Transaction
	stored   int
	executed gtid.Set
	// advertised is the recoverable range in its status.
	advertised plan.Range
	scheduled  time.Time
}

func (s *store) History(timeline plan.Timeline) (plan.History, error) {
	return *s.histories[timeline.ID], nil
}

func (s *store) Header(timeline string, key plan.Segment) (plan.SegmentHeader, error) {
	return s.Transactions(timeline, key, func(plan.Transaction) {})
}

func (s *store) Transactions(_ string, key plan.Segment, visit func(plan.Transaction)) (plan.SegmentHeader, error) {
	found, ok := s.segments[key.Key]
	if !ok {
		return plan.SegmentHeader{}, fmt.Errorf("%w: %s", plan.ErrDamaged, key.Key)
	}
	for _, transaction := range found.transactions {
		visit(transaction)
	}
	return found.header, nil
}

// begin starts a timeline and its archive.
func (s *store) begin(writer *site, timeline plan.Timeline) {
	run := plan.Run{Epoch: 1, Created: timeline.Created, Writer: writer.writer.ID, PrimarySet: timeline.Fork, Start: timeline.Fork}
	history := &plan.History{Timeline: timeline, Runs: []plan.ArchivedRun{{Run: run, Begin: timeline.Fork, End: timeline.Fork}}}
	s.timelines, s.histories[timeline.ID] = append(s.timelines, timeline), history
	slices.SortStableFunc(s.timelines, func(a, b plan.Timeline) int { return a.Created.Compare(b.Created) })
	*writer = site{
		writer: writer.writer, retention: writer.retention, timeline: timeline, history: history, executed: timeline.Fork,
		uuid: fmt.Sprintf("00000000-0000-0000-0000-%012d", len(s.timelines)),
	}
}

// upTo returns the set after a number of transactions.
func (s *site) upTo(n int) gtid.Set {
	if n == 0 {
		return s.timeline.Fork
	}
	return s.timeline.Fork.Union(gtid.FromIntervals([]gtid.Interval{{UUID: s.uuid, First: 1, Last: int64(n)}}))
}

func (s *site) commit(now time.Time) gtid.Set {
	s.commits = append(s.commits, plan.Transaction{GTID: s.uuid + ":" + strconv.Itoa(len(s.commits)+1), Committed: now.Add(-time.Millisecond)})
	s.executed = s.upTo(len(s.commits))
	return s.executed
}

func (s *site) archived() gtid.Set { return s.history.Runs[0].End }

func (s *store) archive(writer *site) {
	pending := writer.commits[writer.stored:]
	if len(pending) == 0 || s.used >= capacity {
		return
	}
	run, last := &writer.history.Runs[0], pending[len(pending)-1].Committed
	key := plan.Segment{Key: writer.timeline.ID + "/" + pending[0].GTID, Sequence: 1, Last: last}
	if n := len(run.Segments); n > 0 {
		key.Sequence = run.Segments[n-1].Sequence + 1
	}
	header := plan.SegmentHeader{Before: run.End, GTIDs: writer.executed.Subtract(run.End), First: pending[0].Committed, Last: last}
	s.segments[key.Key], s.used = segment{header, pending}, s.used+1
	run.Segments, run.End, writer.stored = append(run.Segments, key), writer.executed, len(writer.commits)
}

func (s *store) putBackup(writer *site, id string, now time.Time) (stored bool) {
	if s.used+backupSize > capacity {
		return false
	}
	s.used += backupSize
	writer.history.Backups = append(writer.history.Backups, plan.Manifest{
		ID: id, Timeline: writer.timeline.ID, Method: plan.Physical, Writer: writer.writer.ID, Epoch: 1,
		Time: now, Expires: now.Add(writer.retention), GTIDSet: writer.executed,
	})
	return true
}

func (s *store) remove(expired plan.Expired) {
	h := s.histories[expired.Timeline]
	h.Backups = slices.DeleteFunc(slices.Clone(h.Backups), func(m plan.Manifest) bool { return slices.Contains(expired.Backups, m.ID) })
	for _, key := range expired.Segments {
		delete(s.segments, key.Key)
	}
	s.used -= len(expired.Backups)*backupSize + len(expired.Segments)
	if len(expired.Runs) > 0 {
		h.Runs = nil
	}
	for i := range h.Runs {
		run := &h.Runs[i]
		if run.Segments = run.Segments[len(expired.Segments):]; len(run.Segments) > 0 {
			run.Begin = s.segments[run.Segments[0].Key].header.Before
		}
	}
}

// read returns the set that carrying out a plan gives.
func (s *store) read(chosen plan.Restore) (gtid.Set, error) {
	var set gtid.Set
	for _, backup := range chosen.Backups {
		if !slices.ContainsFunc(s.histories[backup.Timeline].Backups, func(m plan.Manifest) bool { return m.ID == backup.ID }) {
			return set, fmt.Errorf("backup %s does not exist", backup.ID)
		}
		set = backup.GTIDSet
	}
	for _, binlogs := range chosen.Binlogs {
		for _, key := range binlogs.Segments {
			header, err := s.Header(binlogs.Timeline, key)
			if err != nil {
				return set, err
			}
			set = set.Union(header.GTIDs.Intersect(chosen.Set))
		}
	}
	return set, nil
}

// openStore gives the cluster a past. In some worlds, its expired backups fill the store.
func (w *world) openStore() {
	w.store = &store{histories: map[string]*plan.History{}, segments: map[string]segment{}, pins: map[string]plan.Pin{}}
	created := w.cluster.CreationTimestamp.Time
	w.own = &site{writer: plan.Writer{ID: "own", Created: created}, retention: retention}
	w.store.begin(w.own, plan.Timeline{ID: w.ha().ClusterUID, Created: created})
	interval := backupInterval
	if w.rng.IntN(8) == 0 {
		interval = time.Minute
	}
	for at := w.now.Add(-30 * time.Minute); at.Before(w.now); at = at.Add(interval) {
		w.own.commit(at)
		w.store.archive(w.own)
		w.store.putBackup(w.own, w.id("b"), at)
	}
	for _, m := range w.ha().InSync {
		w.member(m.Name).volume.data.executed = w.own.executed
	}
	w.own.scheduled, w.own.advertised = w.now.Add(-time.Duration(w.rng.Int64N(int64(backupInterval)))), w.own.history.Range()
}

// openOtherSite restores the cluster under the same name elsewhere. The copy writes to the same path, and keeps less.
func (w *world) openOtherSite() {
	chosen, err := plan.ForRestore(w.store, w.store.timelines, plan.Request{Timeline: w.own.timeline.ID})
	if w.other != nil || err != nil {
		return
	}
	created := w.now.Add(time.Second)
	w.other = &site{writer: plan.Writer{ID: "other", Created: created}, retention: 2 * time.Minute}
	w.store.begin(w.other, plan.Timeline{ID: w.id("t"), Created: created, Parent: chosen.Timeline, Fork: chosen.Set})
}

// runStore plays the archivers, the restore Job and the other cluster.
func (w *world) runStore() {
	if id := spec.CurrentTimeline(w.cluster); id != "" && id != w.own.timeline.ID {
		w.beginTimeline()
	}
	due := w.now.Truncate(segmentInterval).Equal(w.now)
	if (due || w.closed) && w.runs(w.primary()) {
		w.store.archive(w.own)
	}
	w.runRestoreJob()
	other := w.other
	if other == nil {
		return
	}
	if other.commit(w.now); due {
		w.store.archive(other)
	}
	if w.now.Sub(other.scheduled) >= backupInterval/2 {
		other.scheduled = w.now
		w.store.putBackup(other, w.id("b"), w.now)
		w.prune(other)
	}
}

func (w *world) beginTimeline() {
	origin := w.cluster.Status.Origin
	w.store.begin(w.own, plan.Timeline{
		ID: w.ha().ClusterUID, Created: origin.Time.Time, Parent: origin.Timeline, Fork: gtid.MustParse(origin.GTIDSet),
		Replaces: origin.ReplacedClusterUID,
	})
}

// prune applies the retention of a site, and then checks the range of every site.
func (w *world) prune(by *site) {
	policy := plan.Retention{Now: w.now, Writer: by.writer, Window: by.retention, Pins: slices.Collect(maps.Values(w.store.pins))}
	timeline := by.timeline
	if w.bug == retentionPrunesItsParent && by == w.other && w.rng.IntN(2) == 0 {
		timeline, _ = w.store.timelines.Find(by.timeline.Parent)
		policy.Writer = w.own.writer
	}
	list, err := plan.ForRetention(w.store, w.store.timelines, timeline, policy)
	if err != nil {
		w.failf("retention: %v", err)
	}
	for _, expired := range list {
		w.store.remove(expired)
	}
	by.advertised = by.history.Range()
	w.checkRange(w.own)
	w.checkRange(w.other)
}
