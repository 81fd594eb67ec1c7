// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"errors"
	"slices"
)

const quarter = 4

// firstAfterYield returns the index of the full backup that takes over from Yield. It is zero if Yield must stay,
// because the window would otherwise get shorter without a deleted backup to show for it.
func (p Retention) firstAfterYield(h History, full []Manifest, keep map[string]bool) int {
	old, found := h.backup(p.Yield)
	if !found || keep[old.ID] || slices.ContainsFunc(h.Backups, func(b Manifest) bool { return b.Parent == old.ID }) {
		return 0
	}
	return max(0, slices.IndexFunc(full, func(b Manifest) bool { return b.Compare(old) > 0 }))
}

// Shortage describes a backup that has found its volume full.
type Shortage struct {
	// Yielding are the IDs of the backups that may be deleted early.
	Yielding []string
	// Pinned is true if a restore may keep some of them, or binlogs, from being deleted.
	Pinned bool
	// Stored is what the backup has written, and Free is what it can still use of the volume.
	Stored, Free, VolumeBytes int64
	// DataBytes is its size before compression, or zero if that is unknown. ReadBytes of them have been read.
	DataBytes, ReadBytes int64
}

// CheckYield refuses to delete another backup for one that may fail anyway. A backup gets the room that the largest
// stored one and the reserve after it would take, and more only if its size shows that it will fit. A failed backup
// leaves that room free, so its retries and later runs delete nothing more for themselves.
func (h History) CheckYield(s Shortage) error {
	need, room := h.expectedSize(s), s.Stored+s.Free
	certain, possible := h.yieldableBytes(s.Yielding)
	var usual int64
	for _, b := range h.Backups {
		usual = max(usual, b.Size())
	}
	switch {
	case need*2/3 > room+possible: // even with a third more compression
		return errors.New("the remaining backups are kept, because deleting them would not make enough room")
	case room < usual+max(usual/quarter, h.ArchiveReserve(s.VolumeBytes)):
	case need > 0 && need <= room+certain && !s.Pinned:
	default:
		return errors.New("the remaining backups are kept, because this one is much larger than they are, and may " +
			"not fit even without them; delete MySQLBackups that you do not need")
	}
	return nil
}

// expectedSize applies the compression of the last full backup, or the new one's if that is worse. Zero is unknown.
func (h History) expectedSize(s Shortage) int64 {
	full := h.usableFullBackups()
	if len(full) == 0 || full[len(full)-1].DataSize == 0 {
		return 0
	}
	last := full[len(full)-1]
	ratio := float64(last.Size()) / float64(last.DataSize)
	if s.ReadBytes > 0 {
		ratio = max(ratio, float64(s.Stored)/float64(s.ReadBytes))
	}
	return int64(float64(s.DataBytes) * ratio)
}

// yieldableBytes returns what deleting the backups and their binlogs frees at least and at most, if nothing is pinned.
func (h History) yieldableBytes(yielding []string) (certain, possible int64) {
	full := h.usableFullBackups()
	if len(full) == 0 {
		return 0, 0
	}
	last, parents := full[len(full)-1], map[string]bool{}
	for _, b := range h.Backups {
		parents[b.Parent] = true
	}
	var windowStart Manifest
	for _, b := range h.Backups {
		if b.ID == last.ID || !slices.Contains(yielding, b.ID) {
			continue
		}
		if possible += b.Size(); !parents[b.ID] && b.Compare(last) < 0 {
			certain, windowStart = certain+b.Size(), full[countUpTo(full[:len(full)-1], b.Time)]
		}
	}
	archive := h.bytesArchivedAfter(Manifest{})
	return certain + archive - h.bytesArchivedAfter(windowStart), possible + archive
}

// ArchiveReserve returns the bytes that a volume should have free after a backup: as many as were archived between the
// last two full backups, up to a quarter of the volume. An archiver that had no room has stored less than was written,
// so it is at least a quarter of the last backup.
func (h History) ArchiveReserve(volumeBytes int64) int64 {
	full := h.usableFullBackups()
	if len(full) == 0 || len(h.Runs) == 0 {
		return 0
	}
	previous, last := full[max(0, len(full)-2)], full[len(full)-1]
	return min(max(h.bytesArchivedAfter(previous)-h.bytesArchivedAfter(last), last.Size()/quarter), volumeBytes/quarter)
}

func (h History) tailBytes() int64 {
	full := h.usableFullBackups()
	if len(full) == 0 {
		return 0
	}
	return h.bytesArchivedAfter(full[len(full)-1])
}

func (h History) bytesArchivedAfter(backup Manifest) (size int64) {
	for _, run := range h.Runs {
		for _, segment := range run.Segments {
			if segment.Last.After(backup.Time) {
				size += segment.Size
			}
		}
	}
	return size
}
