// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/certs"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/peers"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// all is the original content of the relay logs, and left is what remains after they are truncated.
const (
	all  = "00000000-0000-0000-0000-000000000001:1-7"
	left = "00000000-0000-0000-0000-000000000001:1-5"
)

// newStoppedManager returns a manager whose mysqld is not running and exits immediately when started. A second call
// with the same directory simulates the next container.
func newStoppedManager(t *testing.T, dir string) *Manager {
	t.Helper()
	paths := testPaths(dir)
	for _, file := range []string{
		naming.KeyManagerPassword, naming.KeyClonePassword, naming.KeyCatchupPassword, naming.KeyAppUsername, naming.KeyAppPassword, naming.SettingsKey,
	} {
		if err := os.WriteFile(filepath.Join(dir, file), []byte("{}"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.MkdirAll(paths.Datadir(), 0o700); err != nil {
		t.Fatal(err)
	}
	store, err := marker.Open(paths.Marker())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	lock, err := os.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = lock.Close() })
	return &Manager{
		hub: server.NewHub(nil),
		cfg: Config{Paths: paths, BootID: "now"}, log: logr.Discard(), store: store, lock: lock, volume: volume.New(paths.Probe()),
		launcher: &mysqld.Launcher{
			Supervisor: supervisor.New(), Paths: paths, Version: version.MySQL{Major: 9, Minor: 7, Patch: 4}, MemoryLimit: 1 << 30, Log: logr.Discard(),
		},
	}
}

// storeRecord stores a marker for an initialized instance, modified by change.
func (m *Manager) storeRecord(t *testing.T, change func(*marker.Record)) {
	t.Helper()
	err := m.store.Update(func(marker.Record) (marker.Record, error) {
		r := marker.Record{Initialized: true, Incarnation: "0123456789abcdef01234567", BootID: m.cfg.BootID}
		change(&r)
		return r, nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// testPaths puts all files in dir. Its mysqld exits immediately.
func testPaths(dir string) layout.Paths {
	return layout.Paths{Data: dir, Run: dir, Tmp: dir, Config: dir, Internal: dir, App: dir, TLS: dir, Mysqld: "false"}
}

// mountCertificates issues a certificate for the instance and writes it where the kubelet would.
func mountCertificates(t *testing.T, paths layout.Paths, ca pki.CA, name string) pki.Identity {
	t.Helper()
	id := pki.Identity{Namespace: "ns", Cluster: "db", Role: naming.IdentityInstance, Instance: name}
	pair, err := ca.Issue(pki.Request{Identity: id}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	for file, pem := range map[string][]byte{naming.KeyCACert: ca.CertPEM(), naming.CertKey(name): pair.CertPEM, naming.PrivateKey(name): pair.KeyPEM} {
		if err := os.WriteFile(filepath.Join(paths.TLS, file), pem, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return id
}

// connect lets the replica call the source.
func connect(t *testing.T, replica, source *Manager) {
	t.Helper()
	ca, err := pki.NewCA(time.Now())
	if err != nil {
		t.Fatal(err)
	}
	for name, m := range map[string]*Manager{"db-0": source, "db-1": replica} {
		m.certs = certs.NewLoader(m.cfg.Paths, mountCertificates(t, m.cfg.Paths, ca, name), m.log)
		if _, err := m.certs.Load(); err != nil {
			t.Fatal(err)
		}
	}
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	service := server.New(server.Config{Namespace: "ns", Cluster: "db", TLS: source.certs.ServerTLS(), Hub: server.NewHub(&wire.Snapshot{}), Orders: source})
	var wg sync.WaitGroup
	wg.Go(func() { _ = service.Serve(listener) })
	replica.peers = &peers.Client{Self: "db-1", Address: func(string) string { return listener.Addr().String() }, TLS: replica.certs.ClientTLS}
	t.Cleanup(func() { _ = replica.peers.Close(); service.Stop(); wg.Wait() })
}

// Two replicas can lose the same transactions when their nodes are reset. If catching up with each other made them
// intact, one could be promoted without acknowledged writes.
func TestReceivedAllRejectsSuspectSource(t *testing.T) {
	for name, c := range map[string]struct {
		source func(*marker.Record)
		want   bool
	}{
		"the source lost nothing":                      {func(*marker.Record) {}, true},
		"its node was reset":                           {func(r *marker.Record) { r.RelayLogSuspect = true }, false},
		"its node was reset, and mysqld is not up yet": {func(r *marker.Record) { r.BootID = "before" }, false},
		"its node was reset while it was primary":      {func(r *marker.Record) { r.BootID, r.WasPrimary = "before", true }, true},
	} {
		t.Run(name, func(t *testing.T) {
			replica, source := newStoppedManager(t, t.TempDir()), newStoppedManager(t, t.TempDir())
			connect(t, replica, source)
			source.storeRecord(t, c.source)
			source.setOfflineSet(left)
			if got := replica.caughtUp(t, left); got != c.want {
				t.Errorf("receivedAll() = %t", got)
			}
		})
	}
}

// setOfflineSet sets the GTID set that a stopped instance reports.
func (m *Manager) setOfflineSet(text string) {
	set := gtid.MustParse(text)
	rec, _ := m.store.Get()
	m.published.view = view{offline: &set, incarnation: rec.Incarnation}
}

// caughtUp reports whether a connected replica with this executed set has caught up with its source.
func (m *Manager) caughtUp(t *testing.T, text string) bool {
	t.Helper()
	m.status = mysql.Status{Executed: gtid.MustParse(text), Channel: mysql.Channel{Configured: true, Receiver: mysql.ReceiverConnected}}
	return m.receivedAll(t.Context(), marker.Record{Order: marker.Order{Source: "db-0"}})
}

// After a restart that truncates the relay log, the receiver may reconnect before the next pass. Compared with the
// catch-up target from before the restart, the replica could be elected without acknowledged writes.
func TestCatchUpTargetIsResetByRestart(t *testing.T) {
	replica, source := newStoppedManager(t, t.TempDir()), newStoppedManager(t, t.TempDir())
	connect(t, replica, source)
	replica.storeRecord(t, func(r *marker.Record) { r.RelayLogSuspect = true })
	source.storeRecord(t, func(*marker.Record) {})
	source.setOfflineSet(left)
	if !replica.caughtUp(t, left) {
		t.Fatal("not caught up before the restart")
	}
	source.setOfflineSet(all)
	replica.startAndExit(t, gtid.MustParse(all))
	if replica.caughtUp(t, left) {
		t.Error("caught up although it lacks acknowledged transactions")
	}
	if !replica.caughtUp(t, all) {
		t.Error("not caught up after receiving everything")
	}
}

// Replacing the pod of a replica that cannot start loses no writes, so it must not make the relay log suspect.
func TestGracefulPodStopKeepsRelayLogTrusted(t *testing.T) {
	for name, c := range map[string]struct {
		boot string
		want bool
	}{
		"mysqld did not run":                    {"now", false},
		"mysqld has not run since a node reset": {"before", true},
	} {
		t.Run(name, func(t *testing.T) {
			m := newStoppedManager(t, t.TempDir())
			m.hub = server.NewHub(&wire.Snapshot{})
			m.storeRecord(t, func(r *marker.Record) { r.BootID = c.boot })
			rec, _ := m.store.Get()
			if !m.stopStep(t.Context(), rec) {
				t.Fatal("the stop did not finish")
			}
			if rec, _ := m.store.Get(); rec.IsRelayLogSuspect("next") != c.want {
				t.Errorf("relay log suspect in the next pod: %t", !c.want)
			}
		})
	}
}

// Only the first sync reports a failed write. A second sync has nothing to write and must not count as a success.
func TestFailedSyncMakesRelayLogSuspect(t *testing.T) {
	m := newStoppedManager(t, t.TempDir())
	m.hub = server.NewHub(&wire.Snapshot{})
	m.storeRecord(t, func(*marker.Record) {})
	good := m.lock
	closed, err := os.Open(t.TempDir())
	if err = errors.Join(err, closed.Close()); err != nil {
		t.Fatal(err)
	}
	for _, m.lock = range []*os.File{closed, good} {
		rec, _ := m.store.Get()
		m.stopStep(t.Context(), rec)
		if rec, _ := m.store.Get(); !rec.IsRelayLogSuspect("next") {
			t.Error("the relay log is trusted in the next pod")
		}
	}
}

// While the node of a sole-member primary is frozen, an administrator may force a promotion. When the node resumes,
// both primaries would acknowledge writes.
func TestReplacedSoleMemberPrimaryCloses(t *testing.T) {
	for name, c := range map[string]struct {
		theirs marker.Order
		want   bool
	}{
		"another is the primary":        {marker.Order{Epoch: 6, Primary: "db-0"}, true},
		"an election has only begun":    {marker.Order{Epoch: 6}, false},
		"it was elected again":          {marker.Order{Epoch: 6, Primary: "db-1"}, false},
		"the peer is in an older epoch": {marker.Order{Epoch: 4, Primary: "db-0"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			m, other := newStoppedManager(t, t.TempDir()), newStoppedManager(t, t.TempDir())
			connect(t, m, other)
			m.cfg.Cluster, m.cfg.Instance, m.hub = "db", "db-1", server.NewHub(&wire.Snapshot{})
			m.storeRecord(t, func(r *marker.Record) {
				r.Order = marker.Order{Epoch: 5, Primary: "db-1", Role: wire.Role_ROLE_PRIMARY}
			})
			other.storeRecord(t, func(r *marker.Record) { r.Order = c.theirs })
			rec, _ := m.store.Get()
			m.watchIsolation(t.Context(), rec)
			m.tasks.Wait()
			m.watchIsolation(t.Context(), rec)
			if closed := m.isolation.closed != ""; closed != c.want {
				t.Errorf("closed = %t, %s", closed, m.isolation.closed)
			}
			m.inbox.confirmed = true // the operator has just confirmed the role
			m.closeIsolated("a stale reply")
			if c.want && !m.isConfirmed() {
				t.Error("the operator's confirmation was lost")
			}
		})
	}
}

// A briefly full volume or one failed write must not turn a rewind into a re-clone.
func TestRewindRetriesTransientErrors(t *testing.T) {
	for name, c := range map[string]struct {
		err    error
		failed time.Duration
		want   bool
	}{
		"the volume is full":                {syscall.ENOSPC, 0, true},
		"the volume stays full":             {syscall.ENOSPC, truncateTimeout, false},
		"the transactions are not the tail": {binlog.ErrNoTail, 0, false},
		"the binlog is damaged":             {binlog.ErrDamaged, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			m := newStoppedManager(t, t.TempDir())
			m.hub = server.NewHub(&wire.Snapshot{})
			m.storeRecord(t, func(r *marker.Record) { r.Rewind, r.Order.Source = &marker.Rewind{Discard: left}, "db-0" })
			m.rewinding = &rewinding{finished: make(chan struct{}), err: c.err}
			close(m.rewinding.finished)
			if c.failed > 0 {
				m.truncateFailingSince = time.Now().Add(-c.failed)
			}
			rec, _ := m.store.Get()
			m.rewindStep(rec)
			if rec, _ := m.store.Get(); (rec.Rewind != nil) != c.want || (m.rewindCheck.blocker == "") != c.want {
				t.Errorf("pending rewind %+v, blocker %q", rec.Rewind, m.rewindCheck.blocker)
			}
		})
	}
}

// A session on the source can claim a GTID with gtid_next and disconnect without committing. A replica must not wait
// for it forever.
func TestReceivedAllIgnoresRolledBackGTID(t *testing.T) {
	replica, source := newStoppedManager(t, t.TempDir()), newStoppedManager(t, t.TempDir())
	connect(t, replica, source)
	source.storeRecord(t, func(*marker.Record) {})
	source.setOfflineSet(all)
	if replica.caughtUp(t, left) {
		t.Fatal("caught up although it lacks transactions of the source")
	}
	source.setOfflineSet(left)
	if !replica.caughtUp(t, left) {
		t.Error("still waiting for a GTID that was never committed")
	}
}

// startAndExit starts mysqld on relay logs with the given content and processes its exit.
func (m *Manager) startAndExit(t *testing.T, received gtid.Set) {
	t.Helper()
	m.offline = &offlineScan{finished: make(chan struct{}), set: &received, received: received}
	close(m.offline.finished)
	rec, _ := m.store.Get()
	if err := m.start(rec); err != nil {
		t.Fatal(err)
	}
	<-m.server.Exited()
	m.handleExit()
}

// mysqld can truncate the relay logs and exit before they are verified. The next process must be checked against the
// original content, for which the instance may have been elected.
func TestReportedRelayGTIDsSurviveEarlyExit(t *testing.T) {
	for name, next := range map[string]func(*Manager) *Manager{
		"mysqld restarts":        func(m *Manager) *Manager { return m },
		"the container restarts": func(m *Manager) *Manager { return newStoppedManager(t, m.cfg.Paths.Data) },
	} {
		for has, lacks := range map[string]bool{all: false, left: true} {
			t.Run(name+", and the next has "+has, func(t *testing.T) {
				m := newStoppedManager(t, t.TempDir())
				m.storeRecord(t, func(*marker.Record) {})
				m.startAndExit(t, gtid.MustParse(all))
				m = next(m)
				m.startAndExit(t, gtid.MustParse(has))
				m.status = mysql.Status{Executed: gtid.MustParse(has)}
				rec, _ := m.store.Get()
				if goesOn := m.verifyRelayGTIDs(rec); goesOn == lacks {
					t.Errorf("verifyRelayGTIDs() = %t", goesOn)
				}
				if rec, _ = m.store.Get(); rec.RelayLogSuspect != lacks || rec.ReportedRelayGTIDs != "" {
					t.Errorf("RelayLogSuspect = %t, ReportedRelayGTIDs = %q", rec.RelayLogSuspect, rec.ReportedRelayGTIDs)
				}
			})
		}
	}
}

// mysqld may truncate damaged logs. The instance is then not intact until it has caught up with its source, even if it
// was elected but never became primary.
func TestDamagedLogsMakeRelayLogSuspect(t *testing.T) {
	replica, primary := marker.Order{Role: wire.Role_ROLE_REPLICA, Source: "db-0"}, marker.Order{Role: wire.Role_ROLE_PRIMARY}
	alone := primary
	alone.InSync = []marker.Member{{Incarnation: "0123456789abcdef01234567"}}
	for name, c := range map[string]struct {
		stored marker.Record
		want   bool
	}{
		"a replica":                                {marker.Record{Order: replica}, true},
		"elected but never primary":                {marker.Record{Order: replica, MayHaveTail: true}, true},
		"a former primary that crashed":            {marker.Record{Order: replica, MayHaveTail: true, WasPrimary: true}, true},
		"a former primary that stopped cleanly":    {marker.Record{Order: replica, MayHaveTail: true, WasPrimary: true, Clean: true}, false},
		"a primary that was stopped":               {marker.Record{Order: primary, MayHaveTail: true, WasPrimary: true, Clean: true}, false},
		"stopped before the promotion took effect": {marker.Record{Order: primary, MayHaveTail: true, Clean: true}, true},
		"the sole member, stopped":                 {marker.Record{Order: alone, MayHaveTail: true, Clean: true}, false},
		"the sole member, crashed":                 {marker.Record{Order: alone, MayHaveTail: true, WasPrimary: true}, false},
	} {
		t.Run(name, func(t *testing.T) {
			m := newStoppedManager(t, t.TempDir())
			m.hub = server.NewHub(&wire.Snapshot{})
			m.inbox.confirmed = true
			m.storeRecord(t, func(r *marker.Record) {
				r.Order, r.MayHaveTail, r.WasPrimary, r.Clean = c.stored.Order, c.stored.MayHaveTail, c.stored.WasPrimary, c.stored.Clean
			})
			rec, _ := m.store.Get()
			m.offline = &offlineScan{finished: make(chan struct{}), published: true, ended: time.Now(), err: binlog.ErrDamaged}
			if (!rec.WasPrimary || !rec.Clean) && m.mayStart(t.Context(), rec) {
				t.Fatal("may start before the logs are scanned")
			}
			close(m.offline.finished)
			if !m.mayStart(t.Context(), rec) {
				t.Fatal("may not start")
			}
			if err := m.start(rec); err != nil {
				t.Fatal(err)
			}
			if rec, _ := m.store.Get(); rec.RelayLogSuspect != c.want {
				t.Errorf("RelayLogSuspect = %t", rec.RelayLogSuspect)
			}
			if rec, _ := m.store.Get(); rec.UUIDs != 0 != (c.stored.MayHaveTail && !c.stored.Clean) {
				t.Errorf("UUIDs = %d, want a new server_uuid exactly if GTIDs could be reused", rec.UUIDs)
			}
		})
	}
}

// A replica that starts while its logs are briefly unreadable would not notice what mysqld truncates. But a bad block
// in a log that mysqld does not need must not keep it offline forever.
func TestReplicaWaitsForUnreadableLogsUntilTimeout(t *testing.T) {
	for name, former := range map[string]bool{"a replica": false, "a former primary": true} {
		t.Run(name, func(t *testing.T) {
			m := newStoppedManager(t, t.TempDir())
			m.storeRecord(t, func(r *marker.Record) {
				r.Order, r.MayHaveTail = marker.Order{Role: wire.Role_ROLE_REPLICA, Source: "db-0"}, former
			})
			if err := os.WriteFile(m.cfg.Paths.RelayIndex(), []byte("./relay.000001\n"), 0o600); err != nil { // lists a missing file
				t.Fatal(err)
			}
			rec, _ := m.store.Get()
			if m.mayStartAfterScan(t, rec) || m.phase != wire.State_STATE_OFFLINE || m.why == "" {
				t.Errorf("may start, or gives no reason: %s, %q", m.phase, m.why)
			}
			m.offline.ended = m.offline.ended.Add(-rescanInterval)
			if m.mayStartAfterScan(t, rec) {
				t.Error("may start after the second attempt")
			}
			m.offline.ended, m.offline.failingSince = m.offline.ended.Add(-rescanInterval), m.offline.failingSince.Add(-unreadableLogsTimeout)
			if !m.mayStartAfterScan(t, rec) {
				t.Fatal("may not start")
			}
			if err := m.start(rec); err != nil {
				t.Fatal(err)
			}
			if rec, _ := m.store.Get(); !rec.RelayLogSuspect {
				t.Error("the relay log is trusted although it was never read")
			}
		})
	}
}

// mayStartAfterScan reports whether mysqld may start once the scan has finished.
func (m *Manager) mayStartAfterScan(t *testing.T, rec marker.Record) bool {
	t.Helper()
	m.scan(rec)
	<-m.offline.finished
	return m.mayStart(t.Context(), rec)
}

// mysqld creates missing log files and tolerates empty ones.
func TestReplicaStartsWithoutLogs(t *testing.T) {
	for name, files := range map[string]map[string]string{
		"a new datadir": {},
		"empty indexes": {mycnf.RelayIndex: "", mycnf.BinlogIndex: ""},
		"empty files":   {mycnf.RelayIndex: "./relay.000001\n", mycnf.BinlogIndex: "./binlog.000001\n", "relay.000001": "", "binlog.000001": ""},
	} {
		t.Run(name, func(t *testing.T) {
			m := newStoppedManager(t, t.TempDir())
			m.storeRecord(t, func(r *marker.Record) { r.Order = marker.Order{Role: wire.Role_ROLE_REPLICA, Source: "db-0"} })
			for file, text := range files {
				if err := os.WriteFile(filepath.Join(m.cfg.Paths.Datadir(), file), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			rec, _ := m.store.Get()
			if !m.mayStartAfterScan(t, rec) || m.offline.err != nil {
				t.Errorf("may not start: %s, %v", m.why, m.offline.err)
			}
		})
	}
}

// A new primary that is killed while it removes its relay logs leaves their index behind. It needs none of them.
func TestNewPrimaryStartsWithoutRelayLogs(t *testing.T) {
	m := newStoppedManager(t, t.TempDir())
	m.storeRecord(t, func(r *marker.Record) { r.Order, r.WasPrimary = marker.Order{Role: wire.Role_ROLE_PRIMARY}, true })
	if err := os.WriteFile(m.cfg.Paths.RelayIndex(), []byte("./relay.000001\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	rec, _ := m.store.Get()
	m.scan(rec)
	<-m.offline.finished
	if m.offline.err != nil {
		t.Errorf("the scan failed: %v", m.offline.err)
	}
}

// The peers and the operator must get the same answer, also before mysqld has started.
func TestSnapshotAndAskAgreeAfterNodeReset(t *testing.T) {
	m := newStoppedManager(t, t.TempDir())
	m.storeRecord(t, func(r *marker.Record) { r.BootID = "before" })
	asked, err := m.Ask(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if snapshot := m.snapshot(view{}).GetMarker(); !snapshot.GetDoubt() || !asked.GetMarker().GetDoubt() {
		t.Errorf("suspect in the snapshot: %t, in the reply to Ask: %t; want both", snapshot.GetDoubt(), asked.GetMarker().GetDoubt())
	}
}

// Transactions that a rewind removes are not lost by accident, but the remaining ones must still be verified.
func TestRewindKeepsRemainingRelayGTIDs(t *testing.T) {
	m := newStoppedManager(t, t.TempDir())
	m.hub = server.NewHub(&wire.Snapshot{})
	m.storeRecord(t, func(r *marker.Record) {
		r.ReportedRelayGTIDs, r.Rewind = all, &marker.Rewind{Discard: "00000000-0000-0000-0000-000000000001:6-7"}
	})
	m.rewinding = &rewinding{finished: make(chan struct{})}
	close(m.rewinding.finished)
	rec, _ := m.store.Get()
	m.rewindStep(rec)
	if rec, _ = m.store.Get(); rec.ReportedRelayGTIDs != left || rec.Rewind != nil {
		t.Errorf("ReportedRelayGTIDs = %q, Rewind = %v", rec.ReportedRelayGTIDs, rec.Rewind)
	}
}

// If a slow, failed scan were restarted before its result is read, the instance would never start.
func TestScanRetryDelayCountsFromEnd(t *testing.T) {
	now := time.Now()
	s := &offlineScan{finished: make(chan struct{}), started: now.Add(-time.Hour), ended: now, err: binlog.ErrDamaged}
	close(s.finished)
	if s.retryDue(now) {
		t.Error("the retry is due immediately")
	}
	if !s.retryDue(now.Add(rescanInterval)) {
		t.Error("the retry is not due after the delay")
	}
}
