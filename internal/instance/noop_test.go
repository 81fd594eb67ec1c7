// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
)

// Somebody ran FLUSH on the donor at the end of a clone. It is not in the binlog of the clone, which was given up for it before the donor had
// told the source.
func TestACloneWaitsUntilItsDonorHasToldOfAFlush(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	base := uuid + ":1-8"
	for name, c := range map[string]struct {
		errant string
		runs   time.Duration
		known  bool
	}{
		"it came with the clone just now": {uuid + ":8", 0, false},
		"the donor has had its time":      {uuid + ":8", time.Minute, true},
		"it did not come with the clone":  {uuid + ":9", 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			m := &Manager{wake: make(chan struct{}, 1)}
			m.cfg.Paths.Data = t.TempDir()
			m.server, m.upSince = &mysqld.Server{}, time.Now().Add(-c.runs)
			ask := func() (noOps, known bool) {
				return m.areNoOps(t.Context(), marker.Record{Base: &base}, gtid.MustParse(c.errant))
			}
			ask()
			m.tasks.Wait() // it has read the binlog
			if noOps, known := ask(); noOps || known != c.known {
				t.Errorf("harmless() = %t, %t, want known: %t", noOps, known, c.known)
			}
		})
	}
}
