// SPDX-License-Identifier: Apache-2.0

package plan

import "slices"

// isSuspect reports whether a backup is listed, or a later manifest lists it.
func (h History) isSuspect(backup Manifest, listed []string) bool {
	return slices.Contains(listed, backup.ID) ||
		slices.ContainsFunc(h.Backups, func(later Manifest) bool { return slices.Contains(later.Suspect, backup.ID) })
}

// lastTrusted returns the index of the last backup that is not suspect, or else that of the last one.
func (h History) lastTrusted(backups []Manifest, listed []string) int {
	for i, backup := range slices.Backward(backups) {
		if !h.isSuspect(backup, listed) {
			return i
		}
	}
	return len(backups) - 1
}
