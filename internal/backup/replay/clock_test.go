// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

func TestRenumberingKeepsDependencies(t *testing.T) {
	type clocks = [][2]int64 // last committed, sequence
	for name, c := range map[string]struct {
		files []clocks
		want  clocks
	}{
		"whole file":         {[]clocks{{{0, 1}, {0, 2}, {2, 3}}}, clocks{{0, 1}, {0, 2}, {2, 3}}},
		"middle of a file":   {[]clocks{{{90, 100}, {95, 101}, {100, 102}}}, clocks{{0, 1}, {0, 2}, {1, 3}}},
		"numbers restart":    {[]clocks{{{0, 1}, {0, 2}}, {{0, 1}, {0, 2}}}, clocks{{0, 1}, {0, 2}, {2, 3}, {2, 4}}},
		"numbers only match": {[]clocks{{{0, 1}, {0, 2}}, {{1, 3}, {3, 4}}}, clocks{{0, 1}, {0, 2}, {2, 3}, {3, 4}}},
		"hole":               {[]clocks{{{0, 1}, {0, 2}, {1, 4}, {3, 5}}}, clocks{{0, 1}, {0, 2}, {2, 3}, {2, 4}}},
		"no clock":           {[]clocks{{{0, 1}, {0, 0}, {0, 0}, {0, 1}}}, clocks{{0, 1}, {1, 2}, {2, 3}, {3, 4}}},
	} {
		t.Run(name, func(t *testing.T) {
			var r renumbering
			var got clocks
			for _, file := range c.files {
				r.cut()
				for _, in := range file {
					out := r.next(binlog.Clock{LastCommitted: in[0], Sequence: in[1]})
					got = append(got, [2]int64{out.LastCommitted, out.Sequence})
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("clocks (-want +got):\n%s", diff)
			}
		})
	}
}
