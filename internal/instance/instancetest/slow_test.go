// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// slowFlushing stands for a slow disk: InnoDB leaves its pages dirty.
func slowFlushing() map[string]string {
	return map[string]string{
		"innodb_io_capacity": "100", "innodb_idle_flush_pct": "0", "innodb_max_dirty_pages_pct_lwm": "80",
		"innodb_adaptive_flushing": "OFF", "innodb_io_capacity_max": "200",
	}
}

func TestFlushWritesDirtyPagesAndCanBeAbandoned(t *testing.T) {
	w, n := onlineWorld(t, slowFlushing())
	w.createWideRows()
	const names = "innodb_io_capacity innodb_io_capacity_max innodb_idle_flush_pct innodb_max_dirty_pages_pct innodb_max_dirty_pages_pct_lwm"
	const manyDirty = "SELECT VARIABLE_VALUE > 4 << 20 FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Innodb_buffer_pool_bytes_dirty'"
	before, admin := n.variables(names), w.admin(n.name)
	if admin.query(manyDirty) != "1" {
		t.Fatal("the pages were written without a flush")
	}
	w.eventually("the flush has ended", func() bool {
		flushing, err := w.pool.Flush(t.Context(), n.key())
		return err == nil && !flushing
	})
	if admin.query(manyDirty) != "0" {
		t.Error("the flush has left the pages dirty")
	}
	n.applyOnline(slowFlushing(), 0, wire.SettingsState_SETTINGS_STATE_APPLIED)
	n.expectVariables(names, before)
	if drift := w.snapshot(n.name).GetDrift(); drift != nil {
		t.Errorf("the flush was reported as drift: %v", drift)
	}
}

func TestCrashRecoveryIsReportedAsProgress(t *testing.T) {
	w, n := onlineWorld(t, slowFlushing())
	w.createWideRows()
	advanced := w.ever(n.name, func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_STARTING && s.GetAdvancing() })
	n.restartContainer(func() {})
	if during, after := advanced(), w.snapshot(n.name).GetAdvancing(); !during || after {
		t.Errorf("advancing is %t during the recovery and %t after it", during, after)
	}
}
