// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"fmt"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// WithSnapshots makes Inspect and Check take a backup for incomplete if its VolumeSnapshot is not usable according to a
// file of task.Snapshots. It must be called before the repository is used.
func (r *Repository) WithSnapshots(file string) *Repository {
	r.snapshotsFile = file
	return r
}

// SnapshotsVersion changes when the operator has changed the list of VolumeSnapshots.
func (r *Repository) SnapshotsVersion() string {
	text, _ := os.ReadFile(r.snapshotsFile) // checkSnapshot reports an error
	return string(text)
}

func (r *Repository) checkSnapshot(backup plan.Manifest) error {
	if backup.VolumeSnapshot == nil {
		return nil
	}
	snapshots, err := task.ReadSnapshots(r.snapshotsFile)
	if err != nil {
		return err
	}
	if cause := snapshots.WhyUnusable(backup.VolumeSnapshot.Name, backup.Time); cause != "" {
		return task.Permanent(fmt.Errorf("%w: VolumeSnapshot %s of backup %s cannot be used: %s",
			plan.ErrDamaged, backup.VolumeSnapshot.Name, backup.ID, cause))
	}
	return nil
}
