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

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/certs"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/peers"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/version"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// all is what the relay logs of an instance held, and left what is there after they lost their end.
const (
	all  = "00000000-0000-0000-0000-000000000001:1-7"
	left = "00000000-0000-0000-0000-000000000001:1-5"
)

// newStoppedManager returns the manager of an instance whose mysqld does not run, and ends at once when it is started. Made again in the same folder it is that of the next
// container.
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
		cfg: Config{Paths: paths, BootID: "now"}, log: logr.Discard(), store: store, lock: lock, volume: volume.New(paths.Probe()),
		launcher: &mysqld.Launcher{
			Supervisor: supervisor.New(), Paths: paths, Version: version.MySQL{Major: 9, Minor: 7, Patch: 4}, MemoryLimit: 1 << 30, Log: logr.Discard(),
		},
	}
}

// storeRecord changes what the marker says of an instance with data.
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

// connect lets the replica ask the source.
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

// Two replicas lost the same end of their relay logs when their nodes were reset. Each had all that the other one had, so both counted again, and one led without
// the writes that they had acknowledged last.
func TestTwoThatLostTheSameEndDoNotConfirmEachOther(t *testing.T) {
	for name, c := range map[string]struct {
		source func(*marker.Record)
		want   bool
	}{
		"the source lost nothing":                      {func(*marker.Record) {}, true},
		"its node was reset":                           {func(r *marker.Record) { r.RelayLogSuspect = true }, false},
		"its node was reset, and mysqld is not up yet": {func(r *marker.Record) { r.BootID = "before" }, false},
		"its node was reset while it led":              {func(r *marker.Record) { r.BootID, r.WasPrimary = "before", true }, true},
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

// setOfflineSet lets an instance whose mysqld does not run tell that it has this.
func (m *Manager) setOfflineSet(text string) {
	set := gtid.MustParse(text)
	rec, _ := m.store.Get()
	m.published.view = view{offline: &set, incarnation: rec.Incarnation}
}

// caughtUp tells whether a replica that has this and is connected to its source has heard it out.
func (m *Manager) caughtUp(t *testing.T, text string) bool {
	t.Helper()
	m.status = mysql.Status{Executed: gtid.MustParse(text), Channel: mysql.Channel{Configured: true, Receiver: mysql.ReceiverConnected}}
	return m.receivedAll(t.Context(), marker.Record{Order: marker.Order{Source: "db-0"}})
}

// A replica had heard its source out. Hours later mysqld ended, and cut what it had acknowledged since. The receiver was connected again before anybody looked, and
// the replica was held against what the source had in the morning: it counted, and could be elected without the rest.
func TestWhatWasHeardEndsOneDoubtOnly(t *testing.T) {
	replica, source := newStoppedManager(t, t.TempDir()), newStoppedManager(t, t.TempDir())
	connect(t, replica, source)
	replica.storeRecord(t, func(r *marker.Record) { r.RelayLogSuspect = true })
	source.storeRecord(t, func(*marker.Record) {})
	source.setOfflineSet(left)
	if !replica.caughtUp(t, left) {
		t.Fatal("the first doubt does not end")
	}
	source.setOfflineSet(all)
	replica.startAndExit(t, gtid.MustParse(all))
	if replica.caughtUp(t, left) {
		t.Error("it counts again, and lacks what it had acknowledged")
	}
	if !replica.caughtUp(t, all) {
		t.Error("the second doubt does not end")
	}
}

// A replica could not start with too little memory. Its pod was replaced to heal that, and the next one was in doubt, which had lost nothing.
func TestAPodThatEndsAsItIsToldLeavesNoDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		boot string
		want bool
	}{
		"mysqld did not run":                         {"now", false},
		"nor since the node was reset or pod killed": {"before", true},
	} {
		t.Run(name, func(t *testing.T) {
			m := newStoppedManager(t, t.TempDir())
			m.hub = server.NewHub(&wire.Snapshot{})
			m.storeRecord(t, func(r *marker.Record) { r.BootID = c.boot })
			rec, _ := m.store.Get()
			if !m.stopStep(t.Context(), rec) {
				t.Fatal("it does not end")
			}
			if rec, _ := m.store.Get(); rec.IsRelayLogSuspect("next") != c.want {
				t.Errorf("the next pod is in doubt: %t", !c.want)
			}
		})
	}
}

// A relay log could not be written, and the first attempt to sync the volume said so. The second had nothing left to write, and passed for success.
func TestAVolumeThatLostAWriteLeavesADoubt(t *testing.T) {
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
			t.Error("the next pod counts as whole")
		}
	}
}

// The node of a primary that was alone on its list stood still for an hour. A person took it for dead and made another one the primary, accepting the loss of it;
// then it went on, and both acknowledged writes.
func TestAPrimaryThatWasReplacedWhileItStoodStillCloses(t *testing.T) {
	for name, c := range map[string]struct {
		theirs marker.Order
		want   bool
	}{
		"another is the primary":          {marker.Order{Epoch: 6, Primary: "db-0"}, true},
		"an election has only begun":      {marker.Order{Epoch: 6}, false},
		"it was elected again":            {marker.Order{Epoch: 6, Primary: "db-1"}, false},
		"the other one has not heard yet": {marker.Order{Epoch: 4, Primary: "db-0"}, false},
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
				t.Errorf("it closes: %t, %s", closed, m.isolation.closed)
			}
			m.inbox.confirmed = true // by an operator, just now
			m.closeIsolated("the answer of before")
			if c.want && !m.isConfirmed() {
				t.Error("the operator's word was forgotten")
			}
		})
	}
}

// The volume was full for a moment, or a write failed: all data were cloned anew instead of one transaction cut off.
func TestACutIsTriedAgain(t *testing.T) {
	for name, c := range map[string]struct {
		err    error
		failed time.Duration
		want   bool
	}{
		"the volume is full":         {syscall.ENOSPC, 0, true},
		"it has been for long":       {syscall.ENOSPC, truncateTimeout, false},
		"they cannot be cut at all":  {binlog.ErrNoTail, 0, false},
		"what is there is not whole": {binlog.ErrDamaged, 0, false},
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
				t.Errorf("it is to be cut: %+v, it cannot be: %q", rec.Rewind, m.rewindCheck.blocker)
			}
		})
	}
}

// A session on the source had taken a number with gtid_next, and went away without a commit. The replica that had just asked what there was never counted again.
func TestWhatTheSourceGaveUpIsNotWaitedFor(t *testing.T) {
	replica, source := newStoppedManager(t, t.TempDir()), newStoppedManager(t, t.TempDir())
	connect(t, replica, source)
	source.storeRecord(t, func(*marker.Record) {})
	source.setOfflineSet(all)
	if replica.caughtUp(t, left) {
		t.Fatal("it counts, and lacks what the source has")
	}
	source.setOfflineSet(left)
	if !replica.caughtUp(t, left) {
		t.Error("it goes on waiting for what was never committed")
	}
}

// startAndExit starts mysqld on relay logs that hold this, and takes in that it has ended.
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

// An instance was elected for what its relay logs held. mysqld cut them, and ended before anybody had looked what it has. The next one had all that the files held by
// then, and the instance led without the rest.
func TestWhatItWasElectedForOutlivesAServerThatEndsTooSoon(t *testing.T) {
	for name, next := range map[string]func(*Manager) *Manager{
		"mysqld alone":       func(m *Manager) *Manager { return m },
		"with its container": func(m *Manager) *Manager { return newStoppedManager(t, m.cfg.Paths.Data) },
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
					t.Errorf("settlePromise() = %t", goesOn)
				}
				if rec, _ = m.store.Get(); rec.RelayLogSuspect != lacks || rec.ReportedRelayGTIDs != "" {
					t.Errorf("it is in doubt: %t, and still to be compared with %q", rec.RelayLogSuspect, rec.ReportedRelayGTIDs)
				}
			})
		}
	}
}

// mysqld may cut damaged logs. Whoever lets it does not count until it has heard its source out, also one that was elected once and never led.
func TestAReplicaWithDamagedLogsIsInDoubt(t *testing.T) {
	replica, primary := marker.Order{Role: wire.Role_ROLE_REPLICA, Source: "db-0"}, marker.Order{Role: wire.Role_ROLE_PRIMARY}
	alone := primary
	alone.InSync = []marker.Member{{Incarnation: "0123456789abcdef01234567"}}
	for name, c := range map[string]struct {
		stored marker.Record
		want   bool
	}{
		"a replica":                             {marker.Record{Order: replica}, true},
		"it was elected and did not lead":       {marker.Record{Order: replica, MayHaveTail: true}, true},
		"it led until it crashed":               {marker.Record{Order: replica, MayHaveTail: true, WasPrimary: true}, true},
		"it led, and all is in its tables":      {marker.Record{Order: replica, MayHaveTail: true, WasPrimary: true, Clean: true}, false},
		"a primary that was stopped":            {marker.Record{Order: primary, MayHaveTail: true, WasPrimary: true, Clean: true}, false},
		"it was stopped before it led":          {marker.Record{Order: primary, MayHaveTail: true, Clean: true}, true},
		"nobody else counts, or it never opens": {marker.Record{Order: alone, MayHaveTail: true, Clean: true}, false},
		"nobody else counts, and it crashed":    {marker.Record{Order: alone, MayHaveTail: true, WasPrimary: true}, false},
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
				t.Fatal("it starts before its logs are read")
			}
			close(m.offline.finished)
			if !m.mayStart(t.Context(), rec) {
				t.Fatal("it never starts")
			}
			if err := m.start(rec); err != nil {
				t.Fatal(err)
			}
			if rec, _ := m.store.Get(); rec.RelayLogSuspect != c.want {
				t.Errorf("it is in doubt: %t", rec.RelayLogSuspect)
			}
			if rec, _ := m.store.Get(); rec.UUIDs != 0 != (c.stored.MayHaveTail && !c.stored.Clean) {
				t.Errorf("it has had %d new server_uuids: where it may have written, it may give a number out again", rec.UUIDs)
			}
		})
	}
}

// A volume did not let the logs be read for a moment. The replica started with nothing promised, and counted without what mysqld cut then. But a bad block in a log that
// mysqld does not need must not keep it offline for ever.
func TestAReplicaWaitsUntilItsLogsCanBeRead(t *testing.T) {
	for name, former := range map[string]bool{"a replica": false, "a former primary": true} {
		t.Run(name, func(t *testing.T) {
			m := newStoppedManager(t, t.TempDir())
			m.storeRecord(t, func(r *marker.Record) {
				r.Order, r.MayHaveTail = marker.Order{Role: wire.Role_ROLE_REPLICA, Source: "db-0"}, former
			})
			if err := os.WriteFile(m.cfg.Paths.RelayIndex(), []byte("./relay.000001\n"), 0o600); err != nil { // whose only file is gone
				t.Fatal(err)
			}
			rec, _ := m.store.Get()
			if m.mayStartAfterScan(t, rec) || m.phase != wire.State_STATE_OFFLINE || m.why == "" {
				t.Errorf("it starts, or does not say why not: %s, %q", m.phase, m.why)
			}
			m.offline.ended = m.offline.ended.Add(-rescanInterval)
			if m.mayStartAfterScan(t, rec) {
				t.Error("it starts after the second attempt")
			}
			m.offline.ended, m.offline.failingSince = m.offline.ended.Add(-rescanInterval), m.offline.failingSince.Add(-unreadableLogsTimeout)
			if !m.mayStartAfterScan(t, rec) {
				t.Fatal("it never starts")
			}
			if err := m.start(rec); err != nil {
				t.Fatal(err)
			}
			if rec, _ := m.store.Get(); !rec.RelayLogSuspect {
				t.Error("nobody has read what it had, and it counts")
			}
		})
	}
}

// mayStartAfterScan tells whether mysqld may start once the logs are read.
func (m *Manager) mayStartAfterScan(t *testing.T, rec marker.Record) bool {
	t.Helper()
	m.scan(rec)
	<-m.offline.finished
	return m.mayStart(t.Context(), rec)
}

// mysqld makes the files that are not there, and goes on after one that is empty.
func TestAReplicaStartsWithoutLogs(t *testing.T) {
	for name, files := range map[string]map[string]string{
		"a new datadir": {},
		"empty lists":   {mycnf.RelayIndex: "", mycnf.BinlogIndex: ""},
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
				t.Errorf("it does not start: %s, %v", m.why, m.offline.err)
			}
		})
	}
}

// A new primary was killed while it removed its relay logs, and their list was still there. It needs none of them, and stayed offline.
func TestANewPrimaryNeedsNoRelayLogs(t *testing.T) {
	m := newStoppedManager(t, t.TempDir())
	m.storeRecord(t, func(r *marker.Record) { r.Order, r.WasPrimary = marker.Order{Role: wire.Role_ROLE_PRIMARY}, true })
	if err := os.WriteFile(m.cfg.Paths.RelayIndex(), []byte("./relay.000001\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	rec, _ := m.store.Get()
	m.scan(rec)
	<-m.offline.finished
	if m.offline.err != nil {
		t.Errorf("it stays offline: %v", m.offline.err)
	}
}

// To its peers an instance said that it may lack something, and to the operator that it does not, until its mysqld was up.
func TestAnInstanceSaysTheSameToEverybody(t *testing.T) {
	m := newStoppedManager(t, t.TempDir())
	m.storeRecord(t, func(r *marker.Record) { r.BootID = "before" })
	asked, err := m.Ask(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if snapshot := m.snapshot(view{}).GetMarker(); !snapshot.GetDoubt() || !asked.GetMarker().GetDoubt() {
		t.Errorf("its node was reset. It says by itself: %t, and when asked: %t", snapshot.GetDoubt(), asked.GetMarker().GetDoubt())
	}
}

// What a rewind cuts off on purpose is no broken promise. The rest was forgotten with it, and mysqld could cut that unnoticed.
func TestARewindForgetsWhatItCutsAlone(t *testing.T) {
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
		t.Errorf("still to be compared is %q; the rewind is %v", rec.ReportedRelayGTIDs, rec.Rewind)
	}
}

// A scan that took longer than the pause between two of them, and ended with an error, was made again and again before anybody looked at it: the instance never started.
func TestAScanThatTookLongIsLookedAt(t *testing.T) {
	now := time.Now()
	s := &offlineScan{finished: make(chan struct{}), started: now.Add(-time.Hour), ended: now, err: binlog.ErrDamaged}
	close(s.finished)
	if s.retryDue(now) {
		t.Error("it is made again at once")
	}
	if !s.retryDue(now.Add(rescanInterval)) {
		t.Error("it is never made again")
	}
}
