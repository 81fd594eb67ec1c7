// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"
	"time"
)

// Pin keeps what a restore reads from being deleted. It is stored beside the backups, because the restore may run in
// another Kubernetes cluster.
type Pin struct {
	Format int    `json:"format"`
	ID     string `json:"id"`
	// Holder names the restore, for messages.
	Holder string `json:"holder"`
	// Expires ends the pin of a restore that no longer renews it.
	Expires time.Time `json:"expires"`
	// Timelines are those that the restore reads. Without any, it has not chosen yet, and everything is pinned.
	Timelines []string `json:"timelines,omitempty"`
	// Backups are pinned together with the archive that follows them. In a timeline that has none of them, the whole
	// archive is pinned.
	Backups []string `json:"backups,omitempty"`
}

// NarrowedTo returns the pin of only what a restore needs.
func (p Pin) NarrowedTo(restore Restore) Pin {
	p.Timelines, p.Backups = []string{restore.Timeline}, nil
	for _, backup := range restore.Backups {
		p.Timelines, p.Backups = append(p.Timelines, backup.Timeline), append(p.Backups, backup.ID)
	}
	for _, binlogs := range restore.Binlogs {
		p.Timelines = append(p.Timelines, binlogs.Timeline)
	}
	slices.Sort(p.Timelines)
	p.Timelines = slices.Compact(p.Timelines)
	return p
}

func (p Pin) holds(backup string) bool {
	return len(p.Timelines) == 0 || slices.Contains(p.Backups, backup)
}

// Pins are the pins of one directory.
type Pins []Pin

// on returns the pins that are in force for a timeline.
func (pins Pins) on(timeline string, now time.Time) Pins {
	return slices.DeleteFunc(slices.Clone(pins), func(p Pin) bool {
		return !p.Expires.After(now) || len(p.Timelines) > 0 && !slices.Contains(p.Timelines, timeline)
	})
}

// AddedSince reports whether a restore has begun since the earlier pins were read.
func (pins Pins) AddedSince(earlier Pins) bool {
	return slices.ContainsFunc(pins, func(p Pin) bool {
		return !slices.ContainsFunc(earlier, func(old Pin) bool { return old.ID == p.ID })
	})
}

func (pins Pins) keep(h History, keep map[string]bool) {
	for _, backup := range h.Backups {
		if slices.ContainsFunc(pins, func(p Pin) bool { return p.holds(backup.ID) }) {
			keep[backup.ID] = true
		}
	}
}

// archiveFrom moves the point from which the archive is kept back to the oldest pinned backup. ok is false if the whole
// archive is pinned.
func (pins Pins) archiveFrom(h History, base Manifest) (from Manifest, ok bool) {
	for _, pin := range pins {
		i := slices.IndexFunc(h.Backups, func(b Manifest) bool { return slices.Contains(pin.Backups, b.ID) })
		if i < 0 {
			return Manifest{}, false
		}
		base.GTIDSet = base.GTIDSet.Intersect(h.Backups[i].GTIDSet)
		if h.Backups[i].Time.Before(base.Time) {
			base.Time = h.Backups[i].Time
		}
	}
	return base, true
}

// forkPin pins what a timeline without a full backup of its own would be restored from: a backup of an ancestor, and
// the archive from there to the fork.
func forkPin(store Store, timelines Timelines, current Timeline, now time.Time) (Pin, error) {
	pin := Pin{Expires: now.Add(time.Second), Timelines: []string{current.ID}}
	for _, ancestor := range timelines.lineage(current)[1:] {
		h, err := store.History(ancestor)
		if err != nil {
			return Pin{}, err
		}
		pin.Timelines = append(pin.Timelines, ancestor.ID)
		for _, backup := range slices.Backward(h.Backups) {
			if chain, err := h.chain(backup); err == nil && h.intact(backup) && current.Fork.Contains(backup.GTIDSet) {
				return pin.withBackups(chain), nil
			}
		}
	}
	return pin, nil
}

func (p Pin) withBackups(backups []Manifest) Pin {
	for _, backup := range backups {
		p.Backups = append(p.Backups, backup.ID)
	}
	return p
}
