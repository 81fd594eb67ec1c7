// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Store reads what a decision needs. An archive can have hundreds of thousands of segments, so they are read on demand.
type Store interface {
	History(timeline Timeline) (History, error)
	// Header and Transactions return an error that wraps ErrDamaged for a missing or corrupt segment, and a
	// MergedError for one that compaction has replaced since the history was read.
	Header(timeline string, segment Segment) (SegmentHeader, error)
	Transactions(timeline string, segment Segment, visit func(Transaction)) (SegmentHeader, error)
}

// Request describes the point to restore. At most one of Time, GTID, BeforeGTID and Set is given. With none, the point
// is the end of SnapshotID, or else the latest.
type Request struct {
	// Timeline selects one timeline. Otherwise Current, the timeline of the cluster that is being restored, limits the
	// choice to its family.
	Timeline, Current string
	SnapshotID        string
	Time              time.Time
	GTID, BeforeGTID  string
	Set               *gtid.Set
	// Suspect adds to the backups that the manifests list as suspect.
	Suspect []string
	// Server is the version of MySQL that restores. With the zero value, versions do not limit the choice.
	Server version.MySQL
	// OwnSeries refuses a Server of another series than the target's, unless that one cannot restore it, or the cluster
	// has returned to the Server's.
	OwnSeries bool
}

func (r Request) transaction() string { return cmp.Or(r.GTID, r.BeforeGTID) }

// Restore is the work of a restore.
type Restore struct {
	// Timeline holds the target, and Set is the exact gtid_executed of the result.
	Timeline string
	Set      gtid.Set
	// Backups are a full backup and the incremental backups that follow it.
	Backups []Manifest
	// Binlogs hold the rest of Set, in order. They can also hold transactions outside it, which must not be applied.
	Binlogs []Binlogs
	// Suspect is true if the full backup may have other rows than the primary had.
	Suspect bool
	// Version is that of the primary at the target. It is zero if the base is the dump of an external server.
	Version version.MySQL
}

// Binlogs are consecutive segments of one run.
type Binlogs struct {
	Timeline string
	Segments []Segment
	// Variables are those of the run.
	Variables map[string]string
}

type planner struct {
	store       Store
	timelines   Timelines
	request     Request
	transaction gtid.Set
	// unusable are the IDs of backups that must not be chosen.
	unusable []string
	// physicalOf limits the choice to the physical backups of a MySQL series, unless it is nil.
	physicalOf *string
	// avoidSuspect excludes the suspect backups.
	avoidSuspect bool
	// point limits the choice to the backups that request.Server can use, unless it is nil.
	point *point
}

// ForRestore decides what to restore. It returns a RefusalError if the stored data cannot reach the target, and that is
// a VersionError if it can on another version of MySQL.
func ForRestore(store Store, timelines Timelines, request Request) (Restore, error) {
	p := planner{store: store, timelines: timelines, request: request}
	h, set, err := resolve(&p)
	if err != nil {
		return Restore{}, err
	}
	return p.reachOnServer(h, set)
}

// resolve finds the timeline and the transactions of the request's target, and completes the planner.
func resolve(p *planner) (h History, set gtid.Set, err error) {
	if p.transaction, err = gtid.Parse(p.request.transaction()); err != nil || p.transaction.Count() > 1 {
		return h, set, refuse("%q is not one GTID; write it as UUID:NUMBER", p.request.transaction())
	}
	if h, err = p.history(); err != nil {
		return h, set, err
	}
	if _, found := h.backup(p.request.SnapshotID); p.request.SnapshotID != "" && !found {
		return h, set, h.explain(refuse("backup %s does not exist in timeline %s; retention may have deleted it",
			p.request.SnapshotID, h.Timeline.ID))
	}
	if set, err = p.targetSet(h); err == nil {
		p.point, err = p.describe(h, set)
	}
	return h, set, err
}

// Fallback plans the restore of exactly the same transactions as a failed one, without the unusable backups. It
// returns a RefusalError if the request names a backup, or if no other backup and the binlogs reach them.
func Fallback(store Store, timelines Timelines, request Request, failed Restore, unusable []string) (Restore, error) {
	timeline, found := timelines.Find(failed.Timeline)
	switch {
	case request.SnapshotID != "":
		return Restore{}, refuse("the restore names backup %s", request.SnapshotID)
	case !found || failed.Set.IsEmpty():
		// The dumps of an external server all have the empty set, whatever they hold.
		return Restore{}, refuse("no binlogs lead from an older backup to the same point")
	}
	h, err := store.History(timeline)
	if err != nil {
		return Restore{}, err
	}
	p := planner{store: store, timelines: timelines, request: request}
	if p.point, err = p.describe(h, failed.Set); err != nil {
		return Restore{}, err
	}
	p.unusable = unusable
	return p.reach(h, failed.Set)
}

// reach finds a base backup and the binlogs from it to the set. A suspect backup is the last choice.
func (p planner) reach(h History, set gtid.Set) (Restore, error) {
	first, err := p.reachExactly(h, set)
	if err != nil || !first.Suspect || p.request.SnapshotID != "" {
		return first, err
	}
	p.avoidSuspect = true
	return reachOr(first, p.reachExactly, h, set)
}

// reachOr returns another plan if the stored data allows one.
func reachOr(otherwise Restore, reach func(History, gtid.Set) (Restore, error), h History, set gtid.Set) (Restore, error) {
	better, err := reach(h, set)
	if _, refused := errors.AsType[RefusalError](err); refused || errors.Is(err, ErrDamaged) {
		return otherwise, nil
	}
	return better, err
}

// reachExactly prefers an older physical backup to a logical one, whose dump does not preserve every value.
func (p planner) reachExactly(h History, set gtid.Set) (Restore, error) {
	newest, err := p.reachFromNewest(h, set)
	if err != nil || newest.Backups[0].Method != Logical || p.request.SnapshotID != "" {
		return newest, err
	}
	p.physicalOf = new(newest.Backups[0].version().Series())
	return reachOr(newest, p.reachFromNewest, h, set)
}

func (p planner) reachFromNewest(h History, set gtid.Set) (Restore, error) {
	backups, histories, err := p.newestBase(h, set)
	if err != nil {
		return Restore{}, err
	} else if backups == nil {
		return Restore{}, p.noBase(h)
	}
	restore := Restore{Timeline: h.Timeline.ID, Set: set, Backups: backups, Suspect: histories[0].isSuspect(backups[0], p.request.Suspect)}
	if p.point != nil {
		restore.Version = p.point.version
	}
	restore.Binlogs, err = p.binlogs(histories, set.Subtract(backups[len(backups)-1].GTIDSet))
	return restore, err
}

// newestBase takes a backup of an ancestor if the timeline has no fitting one yet. The histories lead from the backup's
// timeline to h. The chain is nil if there is no such backup.
func (p planner) newestBase(h History, set gtid.Set) (chain []Manifest, histories []History, err error) {
	for i, timeline := range p.timelines.lineage(h.Timeline) {
		current := h
		if i > 0 {
			if current, err = p.store.History(timeline); err != nil {
				return nil, nil, err
			}
		}
		histories = slices.Insert(histories, 0, current)
		if chain = p.base(current, set); chain != nil {
			break
		}
	}
	return chain, histories, nil
}

// base returns the chain of the newest backup that fits the target, or nil. A backup fits if it has no transaction
// outside the target. For a time it must also be older, which proves that the archive covers that time.
func (p planner) base(h History, set gtid.Set) []Manifest {
	for _, backup := range slices.Backward(h.Backups) {
		wanted := p.request.SnapshotID == "" || p.request.SnapshotID == backup.ID
		early := p.request.Time.IsZero() || !backup.Time.After(p.request.Time)
		if !wanted || !early || !set.Contains(backup.GTIDSet) {
			continue
		}
		if chain, err := h.chain(backup); err == nil && !slices.ContainsFunc(chain, p.isUnusable) && (!p.avoidSuspect || !h.isSuspect(chain[0], p.request.Suspect)) {
			return chain
		}
	}
	return nil
}

func (p planner) isUnusable(backup Manifest) bool {
	excluded := p.physicalOf != nil && (backup.Method == Logical || backup.version().Series() != *p.physicalOf)
	limited := p.point != nil && p.request.Server != version.MySQL{} && backup.Full()
	return excluded || limited && !p.point.admits(p.request.Server, backup) || slices.Contains(p.unusable, backup.ID)
}

func (p planner) noBase(h History) error {
	if len(p.unusable) > 0 {
		return refuse("no other full backup precedes the target")
	}
	backup, named := h.backup(p.request.SnapshotID)
	if !named {
		return h.explain(refuse("no full backup precedes the target; %s", h.describeRange()))
	}
	if _, err := h.chain(backup); err != nil {
		return err
	}
	return refuse("backup %s was taken at %s and contains transactions after the target; omit it, and an earlier "+
		"backup is chosen", backup.ID, stamp(backup.Time))
}

// binlogs returns the segments that hold the needed transactions.
func (p planner) binlogs(histories []History, needed gtid.Set) ([]Binlogs, error) {
	var binlogs []Binlogs
	for _, h := range histories {
		for _, run := range h.Runs {
			wanted := needed.Intersect(run.End.Subtract(run.Begin))
			if wanted.IsEmpty() {
				continue
			}
			segments, err := (&search{store: p.store, timeline: h.Timeline.ID, run: run}).holding(wanted)
			if err != nil {
				return nil, err
			}
			binlogs = append(binlogs, Binlogs{Timeline: h.Timeline.ID, Segments: segments, Variables: run.Variables})
			needed = needed.Subtract(wanted)
		}
	}
	if needed.IsEmpty() {
		return binlogs, nil
	}
	newest := histories[len(histories)-1]
	return nil, newest.explain(refuse("the binlog archive lacks transactions %s, which the target needs; %s",
		needed, newest.describeRange()))
}
