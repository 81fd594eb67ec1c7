// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"errors"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Retention is the policy that one backup applies before it begins and when it has completed.
type Retention struct {
	Now    time.Time
	Writer Writer
	// Window is how far back every point must remain restorable. With zero, the archive is left as it is.
	Window time.Duration
	// Keep is the number of backups of Schedule to retain. Zero means no limit by count.
	Schedule string
	Keep     int
	// Shortened are the IDs of backups that have expired although their manifest has a later time.
	Shortened []string
	// Yield is the ID of an unexpired backup that may go because the store is full. The window then begins after it.
	Yield string
	// HandedOver are timelines whose cluster, according to the user, no longer exists.
	HandedOver []string
	// WayBack is the earlier MySQL series to which the cluster can still return, or "".
	WayBack string
	// Suspect adds to the backups that the manifests list as suspect.
	Suspect []string
	Pins    Pins
}

// Expired is what retention deletes from one timeline.
type Expired struct {
	Timeline string
	Backups  []string
	Segments []Segment
	Runs     []Run
	// Base is the backup from which the window is restored afterwards. It is zero without an archive.
	Base Manifest
}

// ForRetention decides what may be deleted from the current timeline and from those that it has provably replaced.
// Every other timeline may belong to a cluster that still runs, even if the current one was restored from it.
//
// It never deletes the last usable full backup or the last one that is not suspect, the parent of a retained backup,
// what a pin holds, or anything that a restore within the window needs, unless Yield shortens that. If it cannot read
// an earlier timeline, it returns the others with the error.
func ForRetention(store Store, timelines Timelines, current Timeline, policy Retention) ([]Expired, error) {
	h, err := store.History(current)
	if err != nil {
		return nil, err
	}
	if len(h.usableFullBackups()) == 0 {
		pin, err := forkPin(store, timelines, current, policy.Now)
		if err != nil {
			return nil, err
		}
		policy.Pins = append(slices.Clone(policy.Pins), pin)
	}
	expired, err := policy.forTimeline(store, h)
	if err != nil {
		return nil, err
	}
	expired.Timeline = current.ID
	list := []Expired{expired}
	for _, c := range policy.claims(timelines, current) {
		earlier, failure := store.History(c.timeline)
		if failure != nil || earlier.lastWrite().After(c.until) {
			err = errors.Join(err, failure)
			continue
		}
		if expired, failure = policy.forReplaced(store, earlier, h); failure == nil {
			expired.Timeline = c.timeline.ID
			list = append(list, expired)
		}
		err = errors.Join(err, failure)
	}
	return list, err
}

func (p Retention) forTimeline(store Store, h History) (Expired, error) {
	full := h.usableFullBackups()
	if len(full) == 0 {
		return Expired{}, nil
	}
	keep, pins := p.unexpired(h), append(p.Pins.on(h.Timeline.ID, p.Now), p.lostSnapshotPins(h, full)...)
	delete(keep, p.Yield)
	// Without an archive, only the newest backup has the latest point. The next incremental backup builds on it too.
	keep[full[len(full)-1].ID], keep[h.Backups[len(h.Backups)-1].ID] = true, true
	keep[full[h.lastTrusted(full, p.Suspect)].ID] = true
	pins.keep(h, keep)
	p.keepOfOtherWriters(h, keep)
	if p.Window == 0 || len(h.Runs) == 0 {
		return Expired{Backups: h.allBut(keep)}, nil
	}
	oldest := p.acrossReturn(h, full, h.lastTrusted(full[:countUpTo(full, p.Now.Add(-p.Window))], p.Suspect))
	base := full[max(oldest, p.firstAfterYield(h, full, keep))]
	keep[base.ID] = true
	h.keepFirstAfterGaps(base, keep)
	expired := Expired{Backups: h.allBut(keep), Base: base}
	base, ok := pins.archiveFrom(h, base)
	if !ok || h.Shared(p.Writer, p.Now) {
		return expired, nil
	}
	return expired.withArchiveBefore(store, h, base)
}

// forReplaced follows the normal rules until the current timeline covers the whole window. After that, only unexpired
// backups remain of the replaced one, unless another cluster, which may only be hibernated, has written to it too.
func (p Retention) forReplaced(store Store, h, current History) (Expired, error) {
	start := p.Now.Add(-p.Window)
	covered := p.Window > 0 && countUpTo(current.usableFullBackups(), start) > 0 && !h.lastActivity().After(start)
	contested := len(p.beside(h)) > 0 && !slices.Contains(p.HandedOver, h.Timeline.ID)
	if !covered || contested || len(p.Pins.on(h.Timeline.ID, p.Now)) > 0 {
		return p.forTimeline(store, h)
	}
	// Backups of the current timeline count towards the limit.
	newer := slices.DeleteFunc(slices.Clone(current.Backups), func(b Manifest) bool {
		return b.Schedule != p.Schedule || !current.intact(b)
	})
	keep := p.unexpired(History{Backups: slices.Concat(h.Backups, newer), Incomplete: h.Incomplete})
	expired := Expired{Backups: h.allBut(keep)}
	for _, run := range h.Runs {
		expired.Segments, expired.Runs = append(expired.Segments, run.Segments...), append(expired.Runs, run.Run)
	}
	return expired, nil
}

// CheckDeletable refuses to delete the last usable full backup or the last one that is not suspect, the parent of
// another backup, and a pinned backup.
func CheckDeletable(h History, id string, suspect []string, pins Pins, now time.Time) error {
	for _, backup := range h.Backups {
		if backup.Parent == id {
			return refuse("backup %s was kept because incremental backup %s builds on it", id, backup.ID)
		}
	}
	if full := h.usableFullBackups(); len(full) == 1 && full[0].ID == id {
		return refuse("backup %s was kept because it is the last full backup", id)
	}
	trusted := slices.DeleteFunc(h.usableFullBackups(), func(b Manifest) bool { return h.isSuspect(b, suspect) })
	if len(trusted) == 1 && trusted[0].ID == id {
		return refuse("backup %s was kept because all other full backups are suspect", id)
	}
	for _, pin := range pins.on(h.Timeline.ID, now) {
		if pin.holds(id) {
			return refuse("backup %s was kept because it is pinned by %s", id, pin.Holder)
		}
	}
	return nil
}

// unexpired counts only complete backups of this writer and its predecessors, so that others cannot displace them.
func (p Retention) unexpired(h History) map[string]bool {
	keep, counted := map[string]bool{}, 0
	beside := p.beside(h)
	for _, backup := range slices.Backward(h.Backups) {
		if p.Keep == 0 || backup.Schedule != p.Schedule {
			ended := !backup.Expires.IsZero() && (!backup.Expires.After(p.Now) || slices.Contains(p.Shortened, backup.ID))
			keep[backup.ID] = !ended
			continue
		}
		keep[backup.ID] = counted < p.Keep
		if !h.Incomplete[backup.ID] && !slices.Contains(beside, backup.Writer) {
			counted++
		}
	}
	return keep
}

// keepFirstAfterGaps keeps each backup that the archive does not lead to from the previous kept one, because the points
// after it cannot be restored without it.
func (h History) keepFirstAfterGaps(base Manifest, keep map[string]bool) {
	stored := h.stored()
	for _, backup := range h.Backups {
		if backup.Time.After(base.Time) && h.usable(backup) && !stored.Contains(backup.GTIDSet.Subtract(base.GTIDSet)) {
			keep[backup.ID], base = true, backup
		}
	}
}

func (h History) usableFullBackups() []Manifest {
	return slices.DeleteFunc(slices.Clone(h.Backups), func(b Manifest) bool { return !b.Full() || !h.usable(b) })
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
