// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestSnapshotWaitEnds(t *testing.T) {
	const late = snapshotTimeout + time.Second
	for name, tt := range map[string]struct {
		takenUID string
		own      task.SnapshotState
		after    time.Duration
		done     bool
		failure  string
	}{
		"an error is retried":       {own: task.SnapshotState{UID: "a", Error: "busy"}},
		"an error that stays":       {own: task.SnapshotState{Name: "s", Error: "quota"}, after: late, failure: "quota"},
		"no snapshot controller":    {own: task.SnapshotState{Name: "s", UID: "a"}, after: late, failure: "snapshot controller"},
		"no operator":               {after: late, failure: "the operator"},
		"taken":                     {own: task.SnapshotState{UID: "a", Taken: true}, done: true},
		"a long upload":             {takenUID: "a", own: task.SnapshotState{UID: "a", Taken: true}, after: late},
		"a failed upload":           {takenUID: "a", own: task.SnapshotState{Name: "s", UID: "a", Error: "disk"}, after: late, failure: "disk"},
		"ready":                     {takenUID: "a", own: task.SnapshotState{UID: "a", Taken: true, Ready: true}, done: true},
		"deleted during the upload": {takenUID: "a", failure: "deleted"},
		"replaced by a later one":   {takenUID: "a", own: task.SnapshotState{UID: "b", Taken: true, Ready: true}, failure: "deleted"},
	} {
		wait := snapshotWait{takenUID: tt.takenUID, since: time.Unix(0, 0)}
		done, err := wait.done(tt.own, wait.since.Add(tt.after))
		if done != tt.done || (err != nil) != (tt.failure != "") || err != nil && !strings.Contains(err.Error(), tt.failure) {
			t.Errorf("%s: done = %t, %v; want %t, %q", name, done, err, tt.done, tt.failure)
		}
	}
}
