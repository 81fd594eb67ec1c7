// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"fmt"
	"strings"
	"time"
)

// CloneStall detects a stalled clone. The donor's applier is stopped during a clone, and one that meets DDL there can
// wait forever. It watches only the copy stages, because the others transfer no data.
type CloneStall struct {
	// MinTimeout is the least time without progress after which the clone has stalled.
	MinTimeout time.Duration

	began, since time.Time
	last         CloneProgress
}

// Check takes a sample, and returns an error if the clone has stalled.
//
// The timeout grows with the duration of the clone. After the file copy the donor collects the pages that changed
// meanwhile and sends nothing. That takes longer after a copy of several hours, so with a fixed timeout a large clone
// would never finish.
func (s *CloneStall) Check(p CloneProgress, now time.Time) error {
	if s.began.IsZero() {
		s.began = now
	}
	if s.since.IsZero() || p != s.last || !strings.HasSuffix(p.Stage, "COPY") {
		s.last, s.since = p, now
	}
	if timeout := max(s.MinTimeout, now.Sub(s.began)/20); now.Sub(s.since) >= timeout {
		return fmt.Errorf("the clone made no progress for %s", timeout.Round(time.Second))
	}
	return nil
}
