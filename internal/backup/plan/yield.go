// SPDX-License-Identifier: Apache-2.0

package plan

import "slices"

// firstAfterYield returns the index of the full backup that takes over from Yield. It is zero if Yield must stay,
// because the window would otherwise get shorter without a deleted backup to show for it.
func (p Retention) firstAfterYield(h History, full []Manifest, keep map[string]bool) int {
	old, found := h.backup(p.Yield)
	if !found || keep[old.ID] || slices.ContainsFunc(h.Backups, func(b Manifest) bool { return b.Parent == old.ID }) {
		return 0
	}
	return max(0, slices.IndexFunc(full, func(b Manifest) bool { return b.Compare(old) > 0 }))
}

// CannotMakeRoom reports whether data of a size, before compression, would clearly not fit into the free bytes even
// after all backups that may yield and all binlogs were deleted. It allows for a third more compression than last time.
func (h History) CannotMakeRoom(yielding []string, dataBytes, freeBytes int64) bool {
	full := h.usableFullBackups()
	if len(full) == 0 || full[len(full)-1].DataSize == 0 {
		return false
	}
	last := full[len(full)-1]
	room := freeBytes + h.bytesArchivedAfter(Manifest{})
	for _, b := range h.Backups {
		if b.ID != last.ID && slices.Contains(yielding, b.ID) {
			room += b.Size()
		}
	}
	return float64(dataBytes)*float64(last.Size())/float64(last.DataSize)*2/3 > float64(room)
}

// ArchiveReserve returns the bytes that a volume should have free after a backup: as many as were archived between the
// last two full backups, up to a quarter of the volume. An archiver that had no room has stored less than was written,
// so it is at least a quarter of the last backup.
func (h History) ArchiveReserve(volumeBytes int64) int64 {
	const quarter = 4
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
