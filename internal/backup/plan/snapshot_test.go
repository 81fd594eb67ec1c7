// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"
	"testing"
	"time"
)

func TestLostSnapshotIsKeptUntilAnotherBackupCoversTheWindow(t *testing.T) {
	const day = 24 * time.Hour
	start := time.Unix(0, 0)
	h := History{Timeline: Timeline{ID: "t"}, Incomplete: map[string]bool{"lost": true}, Backups: []Manifest{
		{ID: "lost", Method: Snapshot, VolumeSnapshot: &VolumeSnapshot{}, Time: start, Expires: start.Add(day)},
		{ID: "replacement", Method: Physical, Time: start.Add(5 * day)},
	}}
	for age, want := range map[time.Duration][]string{6 * day: nil, 13 * day: {"lost"}} {
		expired, err := Retention{Now: start.Add(age), Window: 7 * day}.forTimeline(nil, h)
		if err != nil || !slices.Equal(expired.Backups, want) {
			t.Errorf("after %s, retention deletes %v, %v; want %v", age, expired.Backups, err, want)
		}
	}
}
