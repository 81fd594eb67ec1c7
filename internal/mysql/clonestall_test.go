// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"testing"
	"time"
)

func TestCloneStallDetectsCopyWithoutProgress(t *testing.T) {
	begin := time.Unix(1000, 0)
	copying := func(bytes int64) CloneProgress { return CloneProgress{Stage: "FILE COPY", Bytes: bytes} }
	for name, c := range map[string]struct {
		then CloneProgress
		want bool
	}{
		"no progress": {copying(7), true},
		"progress":    {copying(8), false},
		"sync stage":  {CloneProgress{Stage: "FILE SYNC", Bytes: 7}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := CloneStall{MinTimeout: 10 * time.Minute}
			if s.Check(copying(7), begin) != nil {
				t.Error("stalled at the first sample")
			}
			if got := s.Check(c.then, begin.Add(s.MinTimeout)) != nil; got != c.want {
				t.Errorf("stalled = %v, want %v", got, c.want)
			}
		})
	}
}

// After a copy of nine hours, the donor can need more than MinTimeout to collect the changed pages.
func TestCloneStallTimeoutGrowsWithCloneDuration(t *testing.T) {
	s := CloneStall{MinTimeout: 10 * time.Minute}
	begin := time.Unix(1000, 0)
	_ = s.Check(CloneProgress{Stage: "FILE COPY", Bytes: 1}, begin)
	paused := begin.Add(9 * time.Hour)
	last := CloneProgress{Stage: "FILE COPY", Bytes: 5 << 40}
	_ = s.Check(last, paused)
	if s.Check(last, paused.Add(20*time.Minute)) != nil {
		t.Error("stalled after 20 minutes")
	}
	if s.Check(last, paused.Add(time.Hour)) == nil {
		t.Error("not stalled after an hour")
	}
}
