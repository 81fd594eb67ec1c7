// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// A FLUSH on the donor at the end of a clone is not in the clone's binlog. The clone must not be discarded for it
// before the donor has reported it to the source.
func TestCloneWaitsForDonorToReportNoOp(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	base := uuid + ":1-8"
	for name, c := range map[string]struct {
		errant string
		runs   time.Duration
		known  bool
	}{
		"part of a fresh clone":  {uuid + ":8", 0, false},
		"the donor's time is up": {uuid + ":8", time.Minute, true},
		"not part of the clone":  {uuid + ":9", 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			m := &Manager{wake: make(chan struct{}, 1)}
			m.cfg.Paths.Data = t.TempDir()
			m.server, m.upSince = &mysqld.Server{}, time.Now().Add(-c.runs)
			ask := func() (noOps, known bool) {
				return m.areNoOps(t.Context(), marker.Record{Base: &base}, gtid.MustParse(c.errant))
			}
			ask()
			m.tasks.Wait() // for the binlog check
			if noOps, known := ask(); noOps || known != c.known {
				t.Errorf("areNoOps() = %t, %t, want known: %t", noOps, known, c.known)
			}
		})
	}
}
