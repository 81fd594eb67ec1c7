// SPDX-License-Identifier: Apache-2.0

package bootstrap

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

func TestStallDetectsCopyWithoutProgress(t *testing.T) {
	begin := time.Unix(1000, 0)
	copying := func(bytes int64) mysql.CloneProgress { return mysql.CloneProgress{Stage: "FILE COPY", Bytes: bytes} }
	for name, c := range map[string]struct {
		then mysql.CloneProgress
		want bool
	}{
		"no progress": {copying(7), true},
		"progress":    {copying(8), false},
		"sync stage":  {mysql.CloneProgress{Stage: "FILE SYNC", Bytes: 7}, false},
	} {
		t.Run(name, func(t *testing.T) {
			var s stall
			if s.stalled(copying(7), begin) {
				t.Error("stalled at the first sample")
			}
			if got := s.stalled(c.then, begin.Add(stallTimeout)); got != c.want {
				t.Errorf("stalled() = %v, want %v", got, c.want)
			}
		})
	}
}

// After a copy of nine hours, the donor can need more than stallTimeout to collect the changed pages.
func TestStallTimeoutGrowsWithCloneDuration(t *testing.T) {
	var s stall
	begin := time.Unix(1000, 0)
	s.stalled(mysql.CloneProgress{Stage: "FILE COPY", Bytes: 1}, begin)
	paused := begin.Add(9 * time.Hour)
	last := mysql.CloneProgress{Stage: "FILE COPY", Bytes: 5 << 40}
	s.stalled(last, paused)
	if s.stalled(last, paused.Add(5*time.Minute)) {
		t.Error("stalled after five minutes")
	}
	if !s.stalled(last, paused.Add(time.Hour)) {
		t.Error("not stalled after an hour")
	}
}
