// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"errors"

	"github.com/keelson-dev/mysql-operator/internal/backup/staging"
	"github.com/keelson-dev/mysql-operator/internal/instance/bootstrap"
	"github.com/keelson-dev/mysql-operator/internal/instance/lostfound"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
)

// removeLeftovers removes the files of an interrupted job. A discarded datadir is kept for the next job.
func (m *Manager) removeLeftovers() error {
	err := bootstrap.RemoveLeftovers(m.cfg.Paths)
	if rec, _ := m.store.Get(); !rec.Initialized && !rec.KeepsOldData() {
		err = errors.Join(err, staging.Return(m.cfg.Paths.Staging(), m.cfg.Paths.Datadir()), bootstrap.RemoveData(m.cfg.Paths))
	}
	return err
}

// removeData removes a discarded datadir after saving its errant transactions. It can be interrupted at any point and
// repeated.
func (m *Manager) removeData() error {
	rec, _ := m.store.Get()
	if rec.Lost != (marker.Lost{}) {
		if err := lostfound.SaveLost(m.cfg.Paths, rec.Lost, m.log); err != nil {
			return err
		}
		lostfound.Report(m.cfg.Paths, m.hub) // before Lost is cleared, or a snapshot would report neither
	}
	if err := bootstrap.RemoveData(m.cfg.Paths); err != nil || !rec.KeepsOldData() {
		return err
	}
	return m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.Lost, r.Replaced = marker.Lost{}, false
		return r, nil
	})
}
