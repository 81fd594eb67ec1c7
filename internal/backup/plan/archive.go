// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Committed returns the part of a set, observed in an epoch, that no later epoch has discarded.
func (h History) Committed(set gtid.Set, epoch int64) gtid.Set {
	for _, run := range h.Runs {
		if run.Epoch > epoch {
			set = set.Intersect(run.PrimarySet)
		}
	}
	return set
}

// Archived returns the committed set that the archive ends with. ok is false if there is no archive.
func (h History) Archived() (set gtid.Set, ok bool) {
	for _, run := range h.Runs {
		set = set.Union(h.Committed(run.End, run.Epoch))
	}
	return set, len(h.Runs) > 0
}

// Survives reports whether a backup contains no transaction that a later epoch has discarded.
func (h History) Survives(backup Manifest) bool {
	return h.Committed(backup.GTIDSet, backup.Epoch).Equal(backup.GTIDSet)
}

// intact reports whether a backup and those that it builds on are completely stored.
func (h History) intact(backup Manifest) bool {
	chain, err := h.chain(backup)
	return err == nil && !slices.ContainsFunc(chain, func(b Manifest) bool { return h.Incomplete[b.ID] })
}

// Parent returns the newest backup that is intact in every copy of a timeline, for an incremental backup to build on.
func Parent(copies []History) (Manifest, bool) {
	for _, backup := range slices.Backward(copies[0].Backups) {
		if !slices.ContainsFunc(copies, func(h History) bool {
			return !slices.ContainsFunc(h.Backups, func(other Manifest) bool { return other.ID == backup.ID && h.intact(other) })
		}) {
			return backup, true
		}
	}
	return Manifest{}, false
}

// usable reports whether a backup can be the base of a restore to the latest point.
func (h History) usable(backup Manifest) bool { return h.intact(backup) && h.Survives(backup) }

// stored returns the transactions that are known to be in stored segments. In a run with missing segments, only those
// after the last hole count.
func (h History) stored() gtid.Set {
	var set gtid.Set
	for _, run := range h.Runs {
		if consecutive(run.Segments) {
			set = set.Union(run.End.Subtract(run.Begin))
		} else if run.AfterHole != nil {
			set = set.Union(run.End.Subtract(*run.AfterHole))
		}
	}
	return set
}

// Span returns the committed set that the archive ends with, and the part of it that is not stored.
func (h History) Span() (lacked, end gtid.Set) {
	end, _ = h.Archived()
	return end.Subtract(h.stored()), end
}

// lastCommit returns the latest commit time in the archive.
func (h History) lastCommit() time.Time {
	var last time.Time
	for _, run := range h.Runs {
		for _, segment := range run.Segments {
			last = Later(last, segment.Last)
		}
	}
	return last
}

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// Range returns the span of time in which every point can be restored.
func (h History) Range() Range {
	end, archived := h.Archived()
	stored := h.stored()
	backups := slices.DeleteFunc(slices.Clone(h.Backups), func(b Manifest) bool { return !h.usable(b) })
	if len(backups) == 0 {
		return Range{Gap: archived && len(h.Backups) > 0}
	}
	newest := backups[len(backups)-1]
	if !archived {
		return Range{From: newest.Time, To: newest.Time}
	}
	// A backup extends the range only if the archive reaches it. Otherwise the times before it cannot be restored.
	to := h.lastCommit()
	if end.Contains(newest.GTIDSet) {
		to = Later(to, newest.Time)
	}
	for _, backup := range backups {
		if stored.Contains(end.Subtract(backup.GTIDSet)) {
			return Range{From: backup.Time, To: Later(to, backup.Time)}
		}
	}
	return Range{From: newest.Time, To: newest.Time, Gap: true}
}

// restorableUntil returns the end of the recoverable range, extended by the time for which the cluster is known to have
// been idle. The range itself is not extended, or the status of an idle cluster would change every minute.
func (h History) restorableUntil() time.Time {
	r := h.Range()
	end, _ := h.Archived()
	if r.To.IsZero() || r.Gap || !end.Contains(h.Committed(h.Checkpoint.GTIDSet, h.Checkpoint.Epoch)) {
		return r.To
	}
	return Later(r.To, h.Checkpoint.Time)
}

// chain returns the full backup that a backup builds on, followed by the incremental backups up to it.
func (h History) chain(backup Manifest) ([]Manifest, error) {
	chain := []Manifest{backup}
	for !chain[0].Full() {
		parent, found := h.backup(chain[0].Parent)
		if !found || len(chain) > len(h.Backups) {
			return nil, refuse("incremental backup %s builds on backup %s, which does not exist; choose another backup",
				chain[0].ID, chain[0].Parent)
		}
		chain = slices.Insert(chain, 0, parent)
	}
	return chain, nil
}

func (h History) backup(id string) (Manifest, bool) {
	i := slices.IndexFunc(h.Backups, func(b Manifest) bool { return b.ID == id })
	if i < 0 {
		return Manifest{}, false
	}
	return h.Backups[i], true
}

func (r ArchivedRun) holds(set gtid.Set) bool { return r.End.Subtract(r.Begin).Contains(set) }

// lastActivity returns the time of the newest backup or archived transaction.
func (h History) lastActivity() time.Time {
	last := h.lastCommit()
	for _, backup := range h.Backups {
		last = Later(last, backup.Time)
	}
	return last
}

func (h History) describeRange() string {
	r := h.Range()
	if r.From.IsZero() {
		return "timeline " + h.Timeline.ID + " has no usable full backup"
	}
	return "the recoverable range of timeline " + h.Timeline.ID + " is " + stamp(r.From) + " to " + stamp(h.restorableUntil())
}

// explain adds to a refusal why a manifest or a part of the archive could not be read, which is the likely cause.
func (h History) explain(refusal error) error {
	if h.Damaged != nil {
		return fmt.Errorf("%w; %w", refusal, h.Damaged)
	}
	for _, run := range h.Runs {
		if run.Unreadable != nil {
			return fmt.Errorf("%w; %w", refusal, run.Unreadable)
		}
	}
	return refusal
}
