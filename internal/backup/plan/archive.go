// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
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

// survives reports whether a backup contains no transaction that a later epoch has discarded.
func (h History) survives(backup Manifest) bool {
	return h.Committed(backup.GTIDSet, backup.Epoch).Equal(backup.GTIDSet)
}

// stored returns the transactions that are known to be in stored segments. A run with a missing segment counts for
// nothing, because the listing does not say which transactions are missing.
func (h History) stored() gtid.Set {
	var set gtid.Set
	for _, run := range h.Runs {
		if n := len(run.Segments); n > 0 && run.Segments[n-1].Sequence-run.Segments[0].Sequence == int64(n-1) {
			set = set.Union(run.End.Subtract(run.Begin))
		}
	}
	return set
}

// lastCommit returns the latest commit time in the archive.
func (h History) lastCommit() time.Time {
	var last time.Time
	for _, run := range h.Runs {
		for _, segment := range run.Segments {
			last = later(last, segment.Last)
		}
	}
	return last
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// Range returns the span of time in which every point can be restored.
func (h History) Range() Range {
	end, archived := h.Archived()
	stored := h.stored()
	backups := slices.DeleteFunc(slices.Clone(h.Backups), func(b Manifest) bool {
		_, err := h.chain(b)
		return err != nil || !h.survives(b)
	})
	if len(backups) == 0 {
		return Range{Gap: archived && len(h.Backups) > 0}
	}
	newest := backups[len(backups)-1]
	if !archived {
		return Range{From: newest.Time, To: newest.Time}
	}
	for _, backup := range backups {
		if stored.Contains(end.Subtract(backup.GTIDSet)) {
			return Range{From: backup.Time, To: later(h.lastCommit(), newest.Time)}
		}
	}
	return Range{From: newest.Time, To: newest.Time, Gap: true}
}

// chain returns the full backup that a backup builds on, followed by the incremental backups up to it.
func (h History) chain(backup Manifest) ([]Manifest, error) {
	chain := []Manifest{backup}
	for !chain[0].Full() {
		i := slices.IndexFunc(h.Backups, func(b Manifest) bool { return b.ID == chain[0].Parent })
		if i < 0 || len(chain) > len(h.Backups) {
			return nil, refuse("incremental backup %s builds on backup %s, which does not exist; choose another backup",
				chain[0].ID, chain[0].Parent)
		}
		chain = slices.Insert(chain, 0, h.Backups[i])
	}
	return chain, nil
}
