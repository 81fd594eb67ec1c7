// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// withDamagedBinlog returns a manager whose binlog cannot be read.
func withDamagedBinlog(t *testing.T) *Manager {
	t.Helper()
	m := &Manager{wake: make(chan struct{}, 1)}
	m.cfg.Paths.Data = t.TempDir()
	index := m.cfg.Paths.BinlogIndex()
	if err := os.MkdirAll(filepath.Dir(index), 0o700); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(filepath.Dir(index), "binlog.000001")
	for path, text := range map[string]string{index: file + "\n", file: "not a binlog header"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var err error
	if m.store, err = marker.Open(m.cfg.Paths.Marker()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = m.store.Close() })
	return m
}

// expireRetryDelay waits for the check to finish and makes its retry due.
func expireRetryDelay(m *Manager, r *noOpCheck) {
	m.tasks.Wait()
	r.ended = r.ended.Add(-rescanInterval)
}

// If a briefly unreadable binlog counted as a data change, a replica would be re-cloned for a FLUSH.
func TestNoOpCheckRetriesUnreadableBinlog(t *testing.T) {
	m := withDamagedBinlog(t)
	m.server = &mysqld.Server{}
	ask := func() (known bool) {
		_, known = m.areNoOps(t.Context(), marker.Record{}, gtid.MustParse("00000000-0000-0000-0000-000000000001:8"))
		return known
	}
	ask()
	for try := 1; try < noOpCheckAttempts; try++ {
		m.tasks.Wait()
		if ask() || m.errantCheck.try != try {
			t.Fatal("a failed attempt counted as a result, or was retried at once")
		}
		expireRetryDelay(m, m.errantCheck)
		ask()
	}
	m.tasks.Wait()
	if !ask() {
		t.Error("the check is retried without limit")
	}
}

// If the binlog stays unreadable, the check must not repeat forever. Later failed transactions would never be checked,
// and the instance could be promoted without their rows.
func TestUnverifiableTransactionCountsAsSkipped(t *testing.T) {
	m := withDamagedBinlog(t)
	failed := gtid.MustParse("00000000-0000-0000-0000-000000000001:8")
	m.failed = failed
	for try := 1; try < noOpCheckAttempts; try++ {
		m.checkFailed(failed)
		if rec, _ := m.store.Get(); rec.SkipReason != "" {
			t.Fatalf("marked as skipped after %d attempts: %s", try, rec.SkipReason)
		}
		expireRetryDelay(m, m.skipCheck)
	}
	m.checkFailed(failed) // the last attempt may finish before this returns
	m.tasks.Wait()
	m.checkFailed(failed)
	if rec, _ := m.store.Get(); rec.SkipReason == "" || !m.failed.IsEmpty() {
		t.Errorf("SkipReason = %q, still to check: %q", rec.SkipReason, m.failed)
	}
}

// If the marker write fails, the skip must be detected again, or the instance could be promoted without the rows.
func TestSkipIsDetectedAgainAfterStoreFailure(t *testing.T) {
	m := withDamagedBinlog(t)
	m.failed = gtid.MustParse("00000000-0000-0000-0000-000000000001:8")
	m.status.Executed = m.failed
	m.skipCheck = &noOpCheck{gtids: m.failed, try: 1, noOps: true, finished: make(chan struct{})}
	close(m.skipCheck.finished)
	replica := marker.Record{Order: marker.Order{Role: wire.Role_ROLE_REPLICA}}
	if err := m.store.Close(); err != nil { // makes the next write fail
		t.Fatal(err)
	}
	m.watchSkips(t.Context(), replica)
	var err error
	if m.store, err = marker.Open(m.cfg.Paths.Marker()); err != nil {
		t.Fatal(err)
	}
	m.watchSkips(t.Context(), replica)
	if rec, _ := m.store.Get(); rec.SkipReason == "" || !m.failed.IsEmpty() {
		t.Errorf("SkipReason = %q, still to check: %q", rec.SkipReason, m.failed)
	}
}

// A replica can be promoted right after a transient applier error. If the transaction were only checked once it is a
// replica again, the binlog could be purged by then, and a healthy instance would be re-cloned.
func TestTransactionAppliedByNewPrimaryIsNotSkipped(t *testing.T) {
	m := withDamagedBinlog(t)
	m.failed = gtid.MustParse("00000000-0000-0000-0000-000000000001:8")
	m.status.Executed = m.failed
	m.skipCheck = &noOpCheck{gtids: m.failed, try: 1, finished: make(chan struct{})}
	close(m.skipCheck.finished)
	m.watchSkips(t.Context(), marker.Record{Order: marker.Order{Role: wire.Role_ROLE_PRIMARY}})
	m.status.Purged = m.status.Executed
	m.watchSkips(t.Context(), marker.Record{Order: marker.Order{Role: wire.Role_ROLE_REPLICA}})
	if rec, _ := m.store.Get(); rec.SkipReason != "" {
		t.Errorf("SkipReason = %s, want none", rec.SkipReason)
	}
}
