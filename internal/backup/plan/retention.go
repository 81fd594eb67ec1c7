// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

// Retention is the policy that one backup applies when it has completed.
type Retention struct {
	Now time.Time
	// Window is how far back every point must remain restorable. With zero, the archive is left as it is.
	Window time.Duration
	// Keep is the number of backups of Schedule to retain. Zero means no limit by count.
	Schedule string
	Keep     int
}

// Expired is what retention deletes from one timeline.
type Expired struct {
	Backups  []string
	Segments []Segment
	Runs     []Run
}

// ForRetention decides what may be deleted from a timeline. It never deletes the last full backup, the parent of a
// retained backup, or anything that a restore within the window needs.
func ForRetention(store Store, h History, policy Retention) (Expired, error) {
	keep := policy.unexpired(h)
	full := h.usableFullBackups()
	if len(full) == 0 {
		return Expired{}, nil
	}
	keep[full[len(full)-1].ID] = true
	if policy.Window == 0 || len(h.Runs) == 0 {
		return Expired{Backups: h.allBut(keep)}, nil
	}
	start := policy.Now.Add(-policy.Window)
	base := full[max(0, countUpTo(full, start)-1)]
	keep[base.ID] = true
	h.keepFirstAfterGaps(base, keep)
	expired := Expired{Backups: h.allBut(keep)}
	return expired.withArchiveBefore(store, h, base)
}

// ForSupersededTimeline decides what may be deleted from an earlier timeline of the same family. It follows the normal
// rules until the current timeline covers the whole window; after that only unexpired backups remain.
func ForSupersededTimeline(store Store, h, current History, policy Retention) (Expired, error) {
	start := policy.Now.Add(-policy.Window)
	if policy.Window == 0 || countUpTo(current.usableFullBackups(), start) == 0 || h.lastActivity().After(start) {
		return ForRetention(store, h, policy)
	}
	// Backups of the current timeline count towards the limit.
	newer := slices.DeleteFunc(slices.Clone(current.Backups), func(b Manifest) bool { return b.Schedule != policy.Schedule })
	keep := policy.unexpired(History{Backups: slices.Concat(h.Backups, newer)})
	expired := Expired{Backups: h.allBut(keep)}
	for _, run := range h.Runs {
		expired.Segments, expired.Runs = append(expired.Segments, run.Segments...), append(expired.Runs, run.Run)
	}
	return expired, nil
}

// CheckDeletable refuses to delete the last full backup and the parent of another backup.
func CheckDeletable(h History, id string) error {
	for _, backup := range h.Backups {
		if backup.Parent == id {
			return refuse("backup %s was kept because incremental backup %s builds on it", id, backup.ID)
		}
	}
	if full := h.usableFullBackups(); len(full) == 1 && full[0].ID == id {
		return refuse("backup %s was kept because it is the last full backup", id)
	}
	return nil
}

func (p Retention) unexpired(h History) map[string]bool {
	keep, counted := map[string]bool{}, 0
	for _, backup := range slices.Backward(h.Backups) {
		if p.Keep > 0 && backup.Schedule == p.Schedule {
			counted++
			keep[backup.ID] = counted <= p.Keep
		} else {
			keep[backup.ID] = backup.Expires.IsZero() || backup.Expires.After(p.Now)
		}
	}
	return keep
}

// keepFirstAfterGaps keeps each backup that the archive does not lead to from the previous kept one, because the points
// after it cannot be restored without it.
func (h History) keepFirstAfterGaps(base Manifest, keep map[string]bool) {
	stored := h.stored()
	for _, backup := range h.Backups {
		if backup.Time.After(base.Time) && h.survives(backup) && !stored.Contains(backup.GTIDSet.Subtract(base.GTIDSet)) {
			keep[backup.ID], base = true, backup
		}
	}
}

func (h History) usableFullBackups() []Manifest {
	return slices.DeleteFunc(slices.Clone(h.Backups), func(b Manifest) bool { return !b.Full() || !h.survives(b) })
}

// countUpTo returns the number of backups that were taken at or before a time.
func countUpTo(backups []Manifest, at time.Time) int {
	if i := slices.IndexFunc(backups, func(b Manifest) bool { return b.Time.After(at) }); i >= 0 {
		return i
	}
	return len(backups)
}

// allBut returns the backups that are neither kept nor needed by a kept one, newest first, so that an interrupted
// deletion never leaves an incremental backup without its parent.
func (h History) allBut(keep map[string]bool) []string {
	var ids []string
	for _, backup := range slices.Backward(h.Backups) {
		if keep[backup.ID] {
			keep[backup.Parent] = true
		} else {
			ids = append(ids, backup.ID)
		}
	}
	return ids
}

// withArchiveBefore adds the segments and runs that hold nothing beyond the base backup.
func (e Expired) withArchiveBefore(store Store, h History, base Manifest) (Expired, error) {
	for i, run := range h.Runs {
		beyond := func(after gtid.Set) bool { return !base.GTIDSet.Contains(h.Committed(after, run.Epoch)) }
		segments, rest, err := (&search{store: store, timeline: h.Timeline.ID, run: run}).before(base, beyond)
		if err != nil {
			return Expired{}, err
		}
		last := i == len(h.Runs)-1
		if last && rest == 0 {
			segments = segments[:max(0, len(segments)-1)] // the archiver resumes from the last segment
		}
		e.Segments = append(e.Segments, segments...)
		emptied := !last && run.Unreadable == nil && rest == 0 && !beyond(run.End)
		// A run's record also says what earlier epochs lost, so it stays as long as anything of those does.
		if emptied && len(e.Runs) == i && !h.hasBackupBefore(run.Epoch, e.Backups) {
			e.Runs = append(e.Runs, run.Run)
		}
	}
	return e, nil
}

func (h History) hasBackupBefore(epoch int64, deleted []string) bool {
	return slices.ContainsFunc(h.Backups, func(b Manifest) bool { return b.Epoch < epoch && !slices.Contains(deleted, b.ID) })
}

// before returns the leading segments that a backup makes unnecessary, and the number of the others.
func (s *search) before(base Manifest, beyond func(gtid.Set) bool) (segments []Segment, rest int, err error) {
	count, _, err := s.first(beyond)
	// A later segment of discarded transactions still shows that nothing else was committed before it.
	for count > 0 && s.run.Segments[count-1].Last.After(base.Time) {
		count--
	}
	return s.run.Segments[:count], len(s.run.Segments) - count, err
}
