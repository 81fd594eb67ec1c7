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
