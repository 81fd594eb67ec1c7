// SPDX-License-Identifier: Apache-2.0

package overlap

import (
	"encoding/binary"
	"testing"
)

func TestHorizonExcludesRecentChanges(t *testing.T) {
	for name, c := range map[string]struct {
		start, now redo
		share      float64
		want       uint64
	}{
		"an idle donor":       {redo{9000, 9000}, redo{9000, 9000}, 0.1, 9000},
		"dirty pages":         {redo{9000, 9100}, redo{9100, 9100}, 0.1, 8600},
		"writes for the rest": {redo{9000, 9000}, redo{9000, 9100}, 0.25, 7400},
		"everything is new":   {redo{9000, 9000}, redo{9000, 19000}, 1, 0},
		"no progress yet":     {redo{9000, 9000}, redo{9000, 9001}, 0, 5000},
	} {
		if got := horizon(c.start, c.now, c.share); got != c.want {
			t.Errorf("%s: horizon() = %d, want %d", name, got, c.want)
		}
	}
}

func TestNewestChangeReadsOnlyPageHeaders(t *testing.T) {
	const pageSize = 32 << 10
	content := make([]byte, 3*pageSize)
	for offset, lsn := range map[int]uint64{0: 5, pageSize: 9, pageSize * 3 / 2: 99, 2 * pageSize: 7} {
		binary.BigEndian.PutUint64(content[offset+16:], lsn)
	}
	if got := newestChange(content, pageSize); got != 9 {
		t.Errorf("newestChange() = %d, want 9", got)
	}
}
