// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/accounts"
	"github.com/keelson-dev/mysql-operator/internal/instance/certs"
	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/hosts"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/lostfound"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/peers"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/settings"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/instance/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

const (
	// passInterval is how often the loop runs when nothing wakes it. mysqld must be polled for changes.
	passInterval = 200 * time.Millisecond
	// fastPassInterval replaces passInterval shortly after an order. Clients may be waiting for a role change, which takes
	// several instances that each wait for the others.
	fastPassInterval = 20 * time.Millisecond
	// fastPassDuration is how long fastPassInterval applies.
	fastPassDuration = 2 * time.Second
)

// versionTimeout bounds mysqld --version, which may have to be loaded from a slow disk. It is well below the timeout of
// the liveness probe.
const versionTimeout = 5 * time.Second

// Manager runs one instance. It holds the high-availability logic only, and an archtest caps its size; other features
// belong in a component.
type Manager struct {
	cfg           Config
	log           logr.Logger
	id            string
	lock          *os.File // held open for exclusive use of the volume
	syncErr       error    // set once a sync has failed: some writes of mysqld are lost
	store         *marker.Store
	launcher      *mysqld.Launcher
	certs         *certs.Loader
	accounts      *accounts.Syncer
	settings      *settings.Guard
	peers         *peers.Client
	hosts         *hosts.Book
	hub           *server.Hub
	volume        *volume.Watch
	wake          chan struct{}
	lastPass      atomic.Int64
	noOpsInFlight atomic.Int32 // no-op transactions that release stalled commits
	// evictionNoOps counts the no-op transactions that make an evicted replica's dump thread exit. They are counted
	// separately, because one may never be acknowledged and must not block the other kind.
	evictionNoOps atomic.Int32
	injecting     atomic.Bool
	tasks         sync.WaitGroup // joined before Run returns

	// quarantine explains why the volume must not be touched. Only New sets it.
	quarantine string
	// unusable explains why mysqld cannot be run. It is nil once mysqld has reported a usable version.
	unusable atomic.Pointer[string]

	inbox     inbox
	published published
	state     // owned by the loop
}

// inbox holds what other goroutines pass to the loop.
type inbox struct {
	mu sync.Mutex
	// passwords come from the last role order. They are never written to disk.
	passwords passwords
	// confirmed is true if the operator has ordered the primary role since mysqld last exited.
	confirmed bool
	// fenced is true if a fence order arrived but could not be stored.
	fenced bool
	// ordered is when the last role order arrived.
	ordered time.Time
	job     *job
	lease   *donorLease
	stop    bool
	// donorAvoidedUntil is set when a lease ends for lack of space.
	donorAvoidedUntil time.Time
	// refused is the last clone, if its donor lacked memory.
	refused refusedClone
	// noOpGTIDs are the GTIDs of no-op errant transactions that replicas have reported.
	noOpGTIDs gtid.Set
	// started is true while mysqld is running or about to start.
	started bool
	// db is the responding server, or nil.
	db *mysqld.Server
}

type passwords struct {
	members map[marker.Member]string
	source  string
}

// state is accessed only by the loop.
type state struct {
	passwords     passwords      // from the order that this pass applies
	server        *mysqld.Server // started, and not known to have exited
	answering     bool
	served        bool // server has responded at least once
	measuresWaits bool // commit wait instrumentation is enabled
	status        mysql.Status
	memory        *role.Memory
	history       gtidHistory
	phase         wire.State
	why           string
	loggedWhy     string        // the last why that was logged
	applied       *marker.Order // the order in effect in this mysqld process
	catchUpTarget *gtid.Set     // the source's set at connect time, while the relay log is suspect
	receiver      receiverAge
	connecting    connectAttempt // zero unless the receiver is connecting to the ordered source
	attached      bool           // the receiver has connected at least once since the manager started
	fence         string
	backoff       supervisor.Backoff
	// versionRetryAt is when a failed version check is retried.
	versionRetryAt time.Time
	versionBackoff supervisor.Backoff
	notBefore      time.Time
	offline        *offlineScan
	lastComparison *role.Comparison
	rewindCheck    rewindCheck
	errantCheck    *noOpCheck // of the transactions that the source lacks
	noOpReport     poll.Async[error]
	// failed holds the transactions at which the applier stopped, until it is known whether they were applied or skipped.
	failed               gtid.Set
	skipCheck            *noOpCheck
	rewinding            *rewinding
	truncateFailingSince time.Time // zero unless the last truncation failed
	// downSince is when mysqld stopped responding, or zero while it responds.
	downSince time.Time
	// upSince is when mysqld began to respond.
	upSince time.Time
	// mustClone is true if the server lacks transactions that its binlog holds.
	mustClone bool
	recovery  *recovery
	stopping  *stopping
	restarts  int
	// outOfMemoryAt is when mysqld was last OOM-killed, or zero.
	outOfMemoryAt time.Time
	// whyDown explains why mysqld is not running, until the next start attempt.
	whyDown string
	commits commitWait
	// lastDumpThread is the newest binlog dump thread seen by releaseStalledCommits.
	lastDumpThread uint64
	// gapProbesLeft counts the scheduled gap probes. The next is due gapProbeInterval after lastGapProbe.
	gapProbesLeft int
	lastGapProbe  time.Time
	isolation     isolation
	logs          logRotation
	prepared      *preparation
	peersAskedAt  time.Time
	warmed        time.Time
}

// New locks the volume, opens the marker and decides whether the volume must be quarantined.
func New(ctx context.Context, cfg Config, sup *supervisor.Supervisor) (*Manager, error) {
	m := &Manager{
		cfg: cfg, log: cfg.Log, id: rand.Text(), wake: make(chan struct{}, 1),
		launcher: &mysqld.Launcher{
			Supervisor: sup, Paths: cfg.Paths, Instance: cfg.Instance, BindAddress: cfg.BindAddress, Port: cfg.Port,
			AdminPort: cfg.AdminPort, MemoryLimit: cfg.MemoryLimit, Extra: cfg.MysqldOptions, Log: cfg.Log,
		},
		certs: certs.NewLoader(cfg.Paths, pki.Identity{
			Namespace: cfg.Namespace, Cluster: cfg.Cluster, Role: naming.IdentityInstance, Instance: cfg.Instance,
		}, cfg.Log),
	}
	m.launcher.Progress = m.heartbeat
	m.accounts = &accounts.Syncer{Paths: cfg.Paths, MountDelay: cfg.Timeouts.Mount, Tasks: &m.tasks, Log: cfg.Log}
	m.settings = &settings.Guard{Tasks: &m.tasks, Log: cfg.Log}
	m.downSince, m.volume = time.Now(), volume.New(cfg.Paths.Probe())
	var err error
	if m.hosts, err = hosts.Open(cfg.Paths.Hosts(), func(peer string) string { return naming.InstanceHost(cfg.Namespace, cfg.Cluster, peer) }); err != nil {
		cfg.Log.Error(err, "Cannot use the hosts file; mysqld will resolve the other instances through DNS")
	}
	m.peers = &peers.Client{Self: cfg.Instance, Address: cfg.PeerAddress, TLS: m.certs.ClientTLS, Hosts: m.hosts}
	m.isolation.partition.peers = m.peers.Observer()
	m.heartbeat()
	if _, err := m.certs.Load(); err != nil {
		return nil, err
	}
	if m.lock, err = marker.Lock(ctx, cfg.Paths.Lock(), func() { cfg.Log.Info("Waiting for another process to release the volume") }); err != nil {
		return nil, err
	}
	if err := m.openMarker(); err != nil {
		return nil, err
	}
	m.findVersion(ctx)
	if ctx.Err() != nil {
		return nil, fmt.Errorf("get the mysqld version: %w", ctx.Err())
	}
	m.hub = server.NewHub(&wire.Snapshot{Instance: cfg.Instance, ManagerId: m.id, BootId: cfg.BootID, ManagerVersion: cfg.Version})
	lostfound.Report(cfg.Paths, m.hub)
	if saved := lostfound.OnlyCopy(m.hub, marker.Lost{}); saved != "" {
		m.hub.Amend(func(s *wire.Snapshot) { s.OnlyCopy = saved })
	}
	return m, nil
}

// findVersion gets the version of mysqld, or records why it is unusable. The manager keeps running and reports the
// reason, so that it appears in the cluster's status instead of a crash loop. The check is retried: otherwise one fork
// that fails for lack of memory would quarantine a primary until its pod is deleted.
func (m *Manager) findVersion(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	begun := time.Now()
	v, err := mysqld.FindVersion(ctx, m.launcher.Supervisor, m.cfg.Paths.Mysqld)
	m.launcher.Version = v // reported even if it is unusable
	if err == nil {
		err = m.checkSeries(v)
	}
	if err != nil {
		why := err.Error()
		m.unusable.Store(&why)
		m.versionRetryAt = time.Now().Add(m.versionBackoff.After(time.Since(begun)))
		return
	}
	m.unusable.Store(nil)
}

// checkSeries rejects a mysqld that does not match the data, until the operator decides (see package upgrade).
func (m *Manager) checkSeries(v version.MySQL) error {
	if m.store == nil {
		return nil
	}
	rec, _ := m.store.Get()
	return upgrade.Check(rec, v)
}

// quarantineReason explains why the instance accepts no orders, or returns "".
func (m *Manager) quarantineReason() string {
	if m.quarantine != "" {
		return m.quarantine
	}
	if why := m.unusable.Load(); why != nil {
		return *why
	}
	return ""
}

// openMarker opens the marker. A datadir without a readable marker is never touched (invariant I6).
func (m *Manager) openMarker() error {
	hasData := layout.Exists(m.cfg.Paths.Datadir())
	store, err := marker.Open(m.cfg.Paths.Marker())
	if errors.Is(err, marker.ErrDamaged) {
		m.quarantine = "the marker file is damaged, so the contents of the volume are unknown"
		return nil
	}
	if err != nil {
		return err
	}
	m.store = store
	rec, found := store.Get()
	if !found { // the official MySQL image keeps its data in the root of the volume
		hasData = hasData || layout.Exists(filepath.Join(m.cfg.Paths.Data, "ibdata1"))
	}
	if m.quarantine = datadirMismatch(found, rec.Initialized, hasData); m.quarantine != "" {
		return nil
	}
	return m.removeLeftovers()
}

const noDatadir = "the marker file refers to a data directory that does not exist"

// datadirMismatch explains why the marker and the datadir do not match, or returns "".
func datadirMismatch(found, initialized, hasData bool) string {
	switch {
	case !found && hasData:
		return "the volume has a data directory but no marker file, so its origin is unknown"
	case initialized && !hasData:
		return noDatadir
	}
	return ""
}

// Run runs the instance. Canceling ctx requests a graceful stop, and Run returns once mysqld has stopped.
func (m *Manager) Run(ctx context.Context) error {
	services, stopServices := context.WithCancel(context.WithoutCancel(ctx))
	defer stopServices()
	failed, err := m.serve(services)
	if err != nil {
		return err
	}
	defer func() { _ = errors.Join(m.peers.Close(), m.isolation.partition.peers.Close()) }() // no calls are in flight
	defer m.tasks.Wait()
	defer stopServices() // cancels the tasks before they are joined
	m.log.Info("Starting instance manager", naming.LogInstance, m.cfg.Instance, "mysqld", m.launcher.Version.String(),
		"manager", m.cfg.Version)
	m.tasks.Go(func() { m.volume.Run(services) })
	m.tasks.Go(func() { lostfound.Watch(services, m.cfg.Paths, m.hub) })
	m.tasks.Go(func() { m.reportDiskHangs(services) })
	m.cfg.Routers.Moves.Finished = m.wakeLoop
	m.tasks.Go(func() {
		observer := m.peers.Observer()
		defer func() { _ = observer.Close() }() // the components have stopped
		m.cfg.Components.Run(services, m.cfg.Paths, component.Env{
			Latest: m.hub.Latest, Ask: observer.AskRaw, Peer: observer.Conn, Report: m.hub.Report, Log: m.log,
			Addresses: m.hosts.Addresses, UserCertificate: func() []byte { return m.certs.Status().Served }, Certificate: m.certs.Presented,
		})
	})
	next := time.NewTimer(passInterval)
	defer next.Stop()
	quit := ctx.Done()
	for {
		if m.pass(services) {
			return m.closeStore()
		}
		m.heartbeat()
		next.Reset(m.untilNext())
		select {
		case <-quit:
			quit = nil
			m.requestStop()
		case err := <-failed:
			return errors.Join(err, m.killServer(), m.closeStore())
		case <-m.wake:
		case <-m.serverExited():
		case <-next.C:
		}
	}
}

// untilNext returns how long to wait for the next pass.
func (m *Manager) untilNext() time.Duration {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	if time.Since(m.inbox.ordered) < fastPassDuration {
		return fastPassInterval
	}
	return passInterval
}

func (m *Manager) closeStore() error {
	if m.store == nil {
		return nil
	}
	return m.store.Close()
}

func (m *Manager) heartbeat() { m.lastPass.Store(time.Now().UnixNano()) }

// LastPass returns when the loop last reported progress.
func (m *Manager) LastPass() time.Time { return time.Unix(0, m.lastPass.Load()) }

// serverExited returns a channel that is closed when mysqld exits. The loop wakes at once, because failover depends on
// that report.
func (m *Manager) serverExited() <-chan struct{} {
	if m.server == nil {
		return nil
	}
	return m.server.Exited()
}

func (m *Manager) wakeLoop() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

func (m *Manager) requestStop() {
	m.log.Info("Stopping on request")
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	m.inbox.stop = true
	if j := m.inbox.job; j != nil && j.cancel != nil {
		j.cancel()
	}
}

// killServer kills mysqld when the manager must exit. mysqld must not run without a manager that can fence it.
func (m *Manager) killServer() error {
	if m.server == nil {
		return nil
	}
	return m.server.Kill()
}
