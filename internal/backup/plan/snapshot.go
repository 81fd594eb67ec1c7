// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Snapshot backups are a VolumeSnapshot of an instance's volume. Their parts are a binlog file with the transactions
// that were committed while it was taken.
const Snapshot Method = "snapshot"

// VolumeSnapshot is the Kubernetes object that holds the data directory of a backup.
type VolumeSnapshot struct {
	Name string `json:"name"`
	// Size is that of the volume, or zero if the CSI driver does not report it.
	Size int64 `json:"size,omitempty"`
	// From is the set that the parts continue from. The volume has all of it, and nothing outside the backup's GTIDSet.
	From gtid.Set `json:"from"`
}

// replayed returns the backups of a restore whose parts are binlogs.
func (r Restore) replayed() []Manifest {
	if r.Backups[0].Method == Snapshot {
		return r.Backups
	}
	return r.Backups[1:]
}

// lostSnapshotPins keep what the window would need if the unusable snapshots returned, as they do after an outage of
// the storage system or an import into another Kubernetes cluster. Otherwise their replacement would become the base,
// and all binlogs before it would be deleted.
func (p Retention) lostSnapshotPins(h History, usable []Manifest) Pins {
	if p.Window == 0 {
		return nil
	}
	var covered time.Time
	if n := countUpTo(usable, p.Now.Add(-p.Window)); n > 0 {
		covered = usable[n-1].Time
	}
	var lost Pin
	for _, backup := range h.Backups {
		if backup.VolumeSnapshot != nil && h.Incomplete[backup.ID] && backup.Time.After(covered) {
			lost.Backups = append(lost.Backups, backup.ID)
		}
	}
	if len(lost.Backups) == 0 {
		return nil
	}
	lost.Timelines = []string{h.Timeline.ID}
	return Pins{lost}
}
