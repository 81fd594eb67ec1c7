// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/wire"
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
	for path, text := range map[string]string{index: file + "\n", file: "no binlog begins so"} {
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

// expireRetryDelay has a review read the binlog to its end, and lets the pause after it pass.
func expireRetryDelay(m *Manager, r *noOpCheck) {
	m.tasks.Wait()
	r.ended = r.ended.Add(-rescanInterval)
}

// A binlog that could not be read for a moment was taken for one that holds changes, and the replica was cloned for a FLUSH.
func TestABinlogThatCannotBeReadIsReadAgain(t *testing.T) {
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
			t.Fatal("it is taken for an answer, or read again at once")
		}
		expireRetryDelay(m, m.errantCheck)
		ask()
	}
	m.tasks.Wait()
	if !ask() {
		t.Error("it is read for ever")
	}
}

// An applier had stopped at two transactions. The binlog that was to tell how it got beyond the first was damaged: that was read, and logged, each second
// for ever, the second transaction was never looked at, and the instance might have led without the rows of both.
func TestWhatTheBinlogCannotTellCountsAsSkipped(t *testing.T) {
	m := withDamagedBinlog(t)
	failed := gtid.MustParse("00000000-0000-0000-0000-000000000001:8")
	m.failed = failed
	for try := 1; try < noOpCheckAttempts; try++ {
		m.checkFailed(failed)
		if rec, _ := m.store.Get(); rec.SkipReason != "" {
			t.Fatalf("it gave up after %d tries: %s", try, rec.SkipReason)
		}
		expireRetryDelay(m, m.skipCheck)
	}
	m.checkFailed(failed) // the last try may be over before this returns
	m.tasks.Wait()
	m.checkFailed(failed)
	if rec, _ := m.store.Get(); rec.SkipReason == "" || !m.failed.IsEmpty() {
		t.Errorf("it is hollow because of %q, and still asks for %q", rec.SkipReason, m.failed)
	}
}

// The disk refused a write when it was found out that a transaction had been skipped. Nobody looked again, and the instance might have led without its rows.
func TestASkipIsNotForgottenWhenItCannotBeStored(t *testing.T) {
	m := withDamagedBinlog(t)
	m.failed = gtid.MustParse("00000000-0000-0000-0000-000000000001:8")
	m.status.Executed = m.failed
	m.skipCheck = &noOpCheck{gtids: m.failed, try: 1, noOps: true, finished: make(chan struct{})}
	close(m.skipCheck.finished)
	replica := marker.Record{Order: marker.Order{Role: wire.Role_ROLE_REPLICA}}
	if err := m.store.Close(); err != nil { // nothing can be stored
		t.Fatal(err)
	}
	m.watchSkips(t.Context(), replica)
	var err error
	if m.store, err = marker.Open(m.cfg.Paths.Marker()); err != nil {
		t.Fatal(err)
	}
	m.watchSkips(t.Context(), replica)
	if rec, _ := m.store.Get(); rec.SkipReason == "" || !m.failed.IsEmpty() {
		t.Errorf("it is hollow because of %q, and still asks for %q", rec.SkipReason, m.failed)
	}
}

// An applier had stopped for a moment, and its instance was elected. It led for a week, and then followed: the binlog with that transaction was purged
// by then, and a healthy replica was cloned.
func TestWhatANewPrimaryAppliesDoesNotCountAsSkipped(t *testing.T) {
	m := withDamagedBinlog(t)
	m.failed = gtid.MustParse("00000000-0000-0000-0000-000000000001:8")
	m.status.Executed = m.failed
	m.skipCheck = &noOpCheck{gtids: m.failed, try: 1, finished: make(chan struct{})}
	close(m.skipCheck.finished)
	m.watchSkips(t.Context(), marker.Record{Order: marker.Order{Role: wire.Role_ROLE_PRIMARY}})
	m.status.Purged = m.status.Executed
	m.watchSkips(t.Context(), marker.Record{Order: marker.Order{Role: wire.Role_ROLE_REPLICA}})
	if rec, _ := m.store.Get(); rec.SkipReason != "" {
		t.Errorf("it counts as hollow: %s", rec.SkipReason)
	}
}
