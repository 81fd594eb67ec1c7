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

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/accounts"
	"github.com/keelson-dev/mysql-operator/internal/instance/certs"
	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/hosts"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/peers"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/settings"
	"github.com/keelson-dev/mysql-operator/internal/instance/supervisor"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/version"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

const (
	// passInterval is how often the loop goes round when nothing wakes it: mysqld tells of no changes by itself.
	passInterval = 200 * time.Millisecond
	// fastPassInterval is the same shortly after an order. Clients may be waiting for it, and it takes several instances, each of
	// which waits for something that it sees of the others.
	fastPassInterval = 20 * time.Millisecond
	// fastPassDuration is how long that lasts.
	fastPassDuration = 2 * time.Second
)

// versionTimeout bounds the question for mysqld's version, which may have to be read from a slow disk first. It is
// well below the time after which the liveness probe takes the loop for wedged.
const versionTimeout = 5 * time.Second

// Manager runs one instance.
type Manager struct {
	cfg           Config
	log           logr.Logger
	id            string
	lock          *os.File // kept open: nobody else uses the volume
	syncErr       error    // why something that mysqld had written is not on the disk, and never will be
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
	noOpsInFlight atomic.Int32 // for commits that wait
	evictionNoOps atomic.Int32 // for what a replica that was left out has open; that one may never be acknowledged, and the other must go out then
	injecting     atomic.Bool
	tasks         sync.WaitGroup // joined before Run returns

	// quarantine says why nothing may be touched; set once, by New.
	quarantine string
	// unusable says why mysqld cannot be run; nil once it has told its version.
	unusable atomic.Pointer[string]

	inbox     inbox
	published published
	state     // owned by the loop
}

// inbox is what other goroutines leave for the loop.
type inbox struct {
	mu sync.Mutex
	// passwords are those of the last role order, which are stored nowhere.
	passwords passwords
	// confirmed tells that the operator ordered the role of primary since mysqld was last gone.
	confirmed bool
	// fenced tells that an order to be fenced came that could not be stored.
	fenced bool
	// ordered is when the last role was ordered.
	ordered time.Time
	job     *job
	lease   *donorLease
	stop    bool
	// noOpGTIDs are GTIDs that a replica has used up for nothing.
	noOpGTIDs gtid.Set
	// started tells that mysqld runs, or is about to.
	started bool
	// db is the server that answers; nil while none does.
	db *mysqld.Server
}

type passwords struct {
	members map[marker.Member]string
	source  string
}

// state belongs to the loop.
type state struct {
	passwords     passwords      // of the order that this pass goes by
	server        *mysqld.Server // started, and not known to have ended
	answering     bool
	served        bool // it has answered once
	measuresWaits bool // it measures how long commits wait
	status        mysql.Status
	memory        *role.Memory
	history       gtidHistory
	phase         wire.State
	why           string
	loggedWhy     string        // the why that was logged last
	applied       *marker.Order // what is in effect in this process
	catchUpTarget *gtid.Set     // what the source had when the receiver connected, while not intact
	// receiverLost is since when the receiver has not been connected; zero while it is.
	receiverLost time.Time
	connecting   connectAttempt // to the source that it is to have; zero while it does not try
	attached     bool           // was attached once in the life of this manager
	fence        string
	backoff      supervisor.Backoff
	// versionRetryAt is when mysqld is asked for its version again, while it has not told it.
	versionRetryAt time.Time
	versionBackoff supervisor.Backoff
	notBefore      time.Time
	offline        *offlineScan
	lastComparison *role.Comparison
	rewindCheck    rewindCheck
	errantCheck    *noOpCheck // of what the source lacks
	noOpReport     poll.Async[error]
	// failed is where the applier stopped, until it is known how it got beyond that.
	failed               gtid.Set
	skipCheck            *noOpCheck
	rewinding            *rewinding
	truncateFailingSince time.Time // since when each cut has failed; zero: the last one did not
	// downSince is since when no server answers; zero while one does.
	downSince time.Time
	// upSince is since when the server answers.
	upSince time.Time
	// mustClone tells that the server lacks what its binlog holds.
	mustClone bool
	recovery  *recovery
	stopping  *stopping
	restarts  int
	// outOfMemoryAt is when mysqld was last killed for want of memory; zero when it never was.
	outOfMemoryAt time.Time
	// whyDown says why no server runs, until the next attempt to start one.
	whyDown string
	commits commitWait
	// lastDumpThread is the newest connection of a replica when commits were looked after last.
	lastDumpThread uint64
	// gapProbesLeft are yet to be sent; the last was at echoed.
	gapProbesLeft int
	lastGapProbe  time.Time
	isolation     isolation
	logs          logRotation
	prepared      *preparation
	peersAskedAt  time.Time
	warmed        time.Time
}

// New opens the marker and decides whether anything may be touched.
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
	m.accounts = &accounts.Syncer{Paths: cfg.Paths, MountDelay: cfg.Timeouts.Mount, Tasks: &m.tasks, Log: cfg.Log}
	m.settings = &settings.Guard{Tasks: &m.tasks, Log: cfg.Log}
	m.downSince, m.volume = time.Now(), volume.New(cfg.Paths.Probe())
	var err error
	if m.hosts, err = hosts.Open(cfg.Paths.Hosts(), func(peer string) string { return naming.InstanceHost(cfg.Namespace, cfg.Cluster, peer) }); err != nil {
		cfg.Log.Error(err, "mysqld asks DNS for the other instances")
	}
	m.peers = &peers.Client{Self: cfg.Instance, Address: cfg.PeerAddress, TLS: m.certs.ClientTLS, Hosts: m.hosts}
	m.heartbeat()
	if _, err := m.certs.Load(); err != nil {
		return nil, err
	}
	if m.lock, err = marker.Lock(ctx, cfg.Paths.Lock(), func() { cfg.Log.Info("Waiting until nobody else uses the volume") }); err != nil {
		return nil, err
	}
	if err := m.openMarker(); err != nil {
		return nil, err
	}
	m.findVersion(ctx)
	if ctx.Err() != nil {
		return nil, fmt.Errorf("ask mysqld for its version: %w", ctx.Err())
	}
	m.hub = server.NewHub(&wire.Snapshot{Instance: cfg.Instance, ManagerId: m.id, BootId: cfg.BootID, ManagerVersion: cfg.Version})
	return m, nil
}

// findVersion asks mysqld for its version, and notes why when there is none. That is served rather than a process that
// ends again and again, so that the reason is to be read in the cluster's status; and it is asked again: a fork that
// failed once for want of memory would else bar a primary until somebody deletes its pod.
func (m *Manager) findVersion(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	begun := time.Now()
	v, err := mysqld.FindVersion(ctx, m.launcher.Supervisor, m.cfg.Paths.Mysqld)
	m.launcher.Version = v // told also where it cannot be used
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

// checkSeries refuses a mysqld of another series than the data's. An image may hold any: 9.7 converts a datadir of 8.4
// when it starts, there is no way back, and the other instances can neither follow it nor clone from it.
func (m *Manager) checkSeries(v version.MySQL) error {
	if m.store == nil {
		return nil
	}
	rec, _ := m.store.Get()
	if !rec.Initialized || rec.Series == "" || rec.Series == v.Series() {
		return nil
	}
	return fmt.Errorf("the data is of MySQL %s and the image holds %s: %s to that series", rec.Series, v, naming.AdviceSeriesBack)
}

// quarantineReason says why no order can be for this instance; empty when one can.
func (m *Manager) quarantineReason() string {
	if m.quarantine != "" {
		return m.quarantine
	}
	if why := m.unusable.Load(); why != nil {
		return *why
	}
	return ""
}

// openMarker opens the marker. A datadir that no readable marker speaks of is not touched, whatever is in it (I6).
func (m *Manager) openMarker() error {
	hasData := layout.Exists(m.cfg.Paths.Datadir())
	store, err := marker.Open(m.cfg.Paths.Marker())
	if errors.Is(err, marker.ErrDamaged) {
		m.quarantine = "the marker file is damaged: what this volume holds cannot be told"
		return nil
	}
	if err != nil {
		return err
	}
	m.store = store
	rec, found := store.Get()
	if !found { // the official image fills the root of a volume
		hasData = hasData || layout.Exists(filepath.Join(m.cfg.Paths.Data, "ibdata1"))
	}
	if m.quarantine = datadirMismatch(found, rec.Initialized, hasData); m.quarantine != "" {
		return nil
	}
	return m.removeLeftovers()
}

const noDatadir = "the marker speaks of a datadir that is not there"

// datadirMismatch tells why marker and datadir do not belong together; empty when they do.
func datadirMismatch(found, initialized, hasData bool) string {
	switch {
	case !found && hasData:
		return "the volume holds a datadir and no marker: it is not known whose it is"
	case initialized && !hasData:
		return noDatadir
	}
	return ""
}

// Run runs the instance until ctx ends, which means: stop in order. It returns when mysqld is stopped.
func (m *Manager) Run(ctx context.Context) error {
	services, stopServices := context.WithCancel(context.WithoutCancel(ctx))
	defer stopServices()
	failed, err := m.serve(services)
	if err != nil {
		return err
	}
	defer func() { _ = m.peers.Close() }() // nothing is asked any more
	defer m.tasks.Wait()
	defer stopServices() // ends the tasks, which are joined after it
	m.log.Info("Starting instance manager", naming.LogInstance, m.cfg.Instance, "mysqld", m.launcher.Version.String(),
		"manager", m.cfg.Version)
	m.tasks.Go(func() { m.volume.Run(services) })
	m.tasks.Go(func() { m.reportDiskHangs(services) })
	m.tasks.Go(func() {
		m.cfg.Components.Run(services, component.Host{Paths: m.cfg.Paths, Latest: m.hub.Latest, Log: m.log})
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

// untilNext is how long to wait for the next pass.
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

// LastPass returns when the loop last went round.
func (m *Manager) LastPass() time.Time { return time.Unix(0, m.lastPass.Load()) }

// serverExited is closed when mysqld has ended: the loop wakes at once, since others decide by it.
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

// killServer kills mysqld: the manager cannot go on, and a mysqld without it must not.
func (m *Manager) killServer() error {
	if m.server == nil {
		return nil
	}
	return m.server.Kill()
}
