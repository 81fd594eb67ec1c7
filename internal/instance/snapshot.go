// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/lostfound"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// published holds the loop's last observation, from which snapshots are built. Its lock serializes publishing, so that
// a snapshot never reports an older order than its predecessor.
type published struct {
	mu   sync.Mutex
	view view
}

type view struct {
	phase       wire.State
	why         string
	answering   bool
	advancing   bool
	startID     string
	status      mysql.Status
	version     string
	applied     *marker.Order
	barrier     *gtid.Set
	relayed     *wire.Hearsay // immutable
	opened      bool
	follows     bool
	attached    bool
	offline     *gtid.Set
	incarnation string // that offline belongs to
	restarts    int
	// outOfMemoryAt is in Unix seconds, or 0 for never.
	outOfMemoryAt int64
	// receiverDown is how long the receiver has been disconnected.
	receiverDown  time.Duration
	receiverIsNew bool
	loadingPool   bool
	sweeps        bool
	moving        time.Duration
	up, down      time.Duration
	hang          *wire.Hang // immutable
	// waits is how long commits have waited without progress. mysqld's own measurement is lost when a user resets
	// performance_schema.
	waits        time.Duration
	closed       bool
	mustClone    bool
	compared     role.Comparison // unset if its Source is empty
	cannotRewind string
	wantsPing    bool
}

// publish publishes the loop's current observation.
func (m *Manager) publish() {
	v := view{
		phase: m.phase, why: m.why, answering: m.answering, attached: m.attached,
		restarts: m.restarts,
	}
	if m.launcher.Version != (version.MySQL{}) {
		v.version = m.launcher.Version.String()
	}
	if !m.downSince.IsZero() {
		v.down = max(time.Millisecond, time.Since(m.downSince))
	}
	if !m.outOfMemoryAt.IsZero() {
		v.outOfMemoryAt = m.outOfMemoryAt.Unix()
	}
	v.hang = m.hang()
	if m.lastComparison != nil {
		v.compared, v.cannotRewind = *m.lastComparison, m.rewindCheck.blocker
	}
	switch {
	case m.server == nil:
		v.applied = m.applied // being fenced or having no source needs no running server
		v.advancing = m.offline.advancing()
	case m.answering:
		m.viewServer(&v)
	case !m.served:
		v.advancing = m.server.Advancing()
	}
	if m.offline != nil && m.offline.finished.done() {
		v.offline = m.offline.set
		rec, _ := m.store.Get()
		v.incarnation = rec.Incarnation
	}
	m.published.mu.Lock()
	defer m.published.mu.Unlock()
	m.published.view = v
	m.hub.Publish(m.snapshot(v))
}

// maxReportedUptime caps the reported uptime. A value that keeps rising would make every snapshot a new one.
const maxReportedUptime = 10 * time.Second

// maxPoolLoad limits how long the load of the buffer pool is reported, and so how long a switchover waits for it.
const maxPoolLoad = time.Minute

// viewServer adds the state of a responding server.
func (m *Manager) viewServer(v *view) {
	if m.commitsWait() && !m.commits.since.IsZero() {
		v.waits = time.Since(m.commits.since)
	}
	v.receiverDown, v.closed, v.mustClone = m.receiverDown(), m.memory.Closed(), m.mustClone
	v.follows, v.wantsPing = m.memory.Follows(), m.isolation.partition.wantsPing && m.memory.Opened()
	v.receiverIsNew = m.receiver.isNew(m.status, m.upSince, time.Now())
	v.loadingPool = m.status.LoadingBufferPool && time.Since(m.upSince) < maxPoolLoad
	v.sweeps, v.moving = m.memory.SweepsSoon(), m.memory.MovingTime()
	v.up = min(time.Since(m.upSince), maxReportedUptime)
	v.startID, v.status, v.applied, v.opened = m.server.StartID, m.status, m.applied, m.memory.Opened()
	if b, ok := m.memory.Barrier(); ok {
		rec, _ := m.store.Get()
		v.barrier, v.relayed = &b, m.relayedPeerStatus(rec)
	}
}

// receiverDown returns how long the receiver has been disconnected, or 0 if it is connected or has no source. The
// operator uses it to distinguish a partitioned member from one that is reconnecting.
func (m *Manager) receiverDown() time.Duration {
	c := m.status.Channel
	if !c.Configured || c.Receiver == mysql.ReceiverConnected {
		m.receiver.lost = time.Time{}
		return 0
	}
	if m.receiver.lost.IsZero() {
		m.receiver.lost = time.Now()
	}
	return max(time.Millisecond, time.Since(m.receiver.lost))
}

// catchUpTime is how long the operator lets a new receiver catch up before it makes commits wait for it.
const catchUpTime = 30 * time.Second

// receiverAge holds when the receiver was first seen connected or disconnected. The other time is zero.
type receiverAge struct{ connected, lost time.Time }

// isNew returns wire.Server.ReceiverIsNew for a mysqld that has responded since up.
func (a *receiverAge) isNew(st mysql.Status, up, now time.Time) bool {
	if st.Channel.Receiver != mysql.ReceiverConnected {
		a.connected = time.Time{}
	} else if a.connected.Before(up) {
		a.connected = now
	}
	return !st.ReplicaStatus && now.Sub(a.connected) < catchUpTime
}

// republish publishes an order that has just been stored.
func (m *Manager) republish() {
	m.published.mu.Lock()
	defer m.published.mu.Unlock()
	m.hub.Publish(m.snapshot(m.published.view))
}

// snapshot builds the message. The caller holds the lock of m.published.
func (m *Manager) snapshot(v view) *wire.Snapshot {
	s := &wire.Snapshot{
		Instance: m.cfg.Instance, State: v.phase, Why: v.why, ManagerId: m.id, BootId: m.cfg.BootID,
		ManagerVersion: m.cfg.Version, MysqlVersion: v.version, DownMilliseconds: v.down.Milliseconds(),
		Volume: wireVolume(m.volume), Advancing: v.advancing, WantsPing: v.wantsPing, MovingSeconds: int32(v.moving.Seconds()),
	}
	m.fillInbox(s)
	s.ServerCertificate = &wire.ServerCertificate{}
	if m.store == nil {
		s.OnlyCopy = lostfound.OnlyCopy(m.hub, marker.Lost{})
		return s
	}
	rec, found := m.store.Get()
	s.OnlyCopy = lostfound.OnlyCopy(m.hub, rec.Lost)
	s.ServerCertificate = wireServerCertificate(m.certs.Status(), v, rec.Order)
	if found {
		s.Marker, s.UpgradeFailed = rec.Wire(m.cfg.BootID), rec.UpgradeFailed()
	}
	s.Intact = !rec.Initialized || !rec.IsRelayLogSuspect(m.cfg.BootID) && (rec.SkipReason == "" || rec.Order.Role == wire.Role_ROLE_PRIMARY)
	inEffect := v.inEffect(rec.Order)
	if inEffect {
		s.AppliedEpoch, s.AppliedRevision = rec.Order.Epoch, rec.Order.Revision
	}
	fillSets(s, v, rec)
	if inEffect && v.answering && v.barrier != nil {
		s.Server.Barrier, s.Server.Hearsay = v.barrier.String(), v.relayed
	}
	s.Hang, s.OutOfMemoryAt, s.MysqldExits = v.hang, v.outOfMemoryAt, int64(v.restarts)
	s.Ready = ready(v, rec)
	fillComparison(s, v, rec)
	fillSkipped(s, rec)
	return s
}

// inEffect reports whether the order is in effect. A primary's order is not until its barrier is known, because a
// missing barrier would read as the empty set, which every member holds.
func (v view) inEffect(order marker.Order) bool {
	known := v.barrier != nil || !v.answering || order.Role != wire.Role_ROLE_PRIMARY
	return known && v.applied != nil && reflect.DeepEqual(*v.applied, order)
}

// fillSets adds the GTID sets, from the running server or from the offline scan.
func fillSets(s *wire.Snapshot, v view, rec marker.Record) {
	switch {
	case v.answering:
		s.Gtid, s.Server = wireSets(v.status), wireServer(v)
	case v.offline != nil && v.incarnation == rec.Incarnation:
		s.Gtid, s.Offline = &wire.GTIDs{Executed: v.offline.String()}, true
	}
}

// fillComparison adds the comparison with the source, if it belongs to the stored order.
func fillComparison(s *wire.Snapshot, v view, rec marker.Record) {
	errant, known := v.compared.Errant()
	if !known || rec.Order.Role != wire.Role_ROLE_REPLICA || v.compared.Source != rec.Order.Source || v.compared.Epoch != rec.Order.Epoch {
		return
	}
	if missed := v.compared.Missed(); s.Server != nil && !missed.IsEmpty() {
		s.Server.NeedsClone = true
		s.Server.ReceiverError = fmt.Sprintf("%s did not send %s and never will", rec.Order.Source, missed)
	}
	s.Errant = new(errant.String())
	switch {
	case errant.IsEmpty():
	case v.answering:
		s.CannotRewind = engineCommitted
	default:
		s.CannotRewind = v.cannotRewind
	}
}

// fillSkipped reports that a replica with skipped transactions needs a clone.
func fillSkipped(s *wire.Snapshot, rec marker.Record) {
	if s.Server != nil && rec.SkipReason != "" && rec.Order.Role == wire.Role_ROLE_REPLICA {
		s.Server.NeedsClone, s.Server.ReceiverError = true, rec.SkipReason+", so this instance is missing changes"
	}
}

// wireVolume rounds the usage up to 1% of the volume.
func wireVolume(w *volume.Watch) *wire.Volume {
	room := w.Space()
	if room.Size == 0 {
		return nil
	}
	step := max(1, room.Size/100)
	return &wire.Volume{SizeBytes: room.Size, UsedBytes: (room.Size - room.Free + step - 1) / step * step, Slow: w.Slow()}
}

func (m *Manager) fillInbox(s *wire.Snapshot) {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	s.StopRequested, s.Lending = m.inbox.stop, m.inbox.lease != nil
	s.BackupLease = s.GetLending() && yieldsDonor(m.cfg.Cluster, m.inbox.lease.recipient)
	s.DonorSpaceLow, s.CloneLacksMemory = m.inbox.donorSpaceLow(), m.inbox.refused != refusedClone{}
	j := m.inbox.job
	if j == nil {
		return
	}
	s.State, s.Why = j.phase, ""
	if j.phase == wire.State_STATE_CLONING {
		s.Clone = &wire.CloneProgress{Donor: j.donor}
	}
	if p := j.progress.Load(); p != nil && s.Clone != nil {
		s.Clone.Stage, s.Clone.Bytes, s.Clone.Estimate = p.Stage, p.Bytes, p.Estimate
	}
}

// diskStallTimeout is how long a replica's disk may stall before the replica is not Ready. A busy disk stalls briefly.
const diskStallTimeout = 10 * time.Second

// ready is the result of the readiness probe (invariant I3). It is true for an open primary, and for a replica that has
// complete data, has connected to its source once and has a writable disk. Replication lag does not matter.
func ready(v view, rec marker.Record) bool {
	if !v.answering || !rec.Initialized || v.phase != wire.State_STATE_RUNNING {
		return false
	}
	switch rec.Order.Role { //nolint:exhaustive // the others are not ready
	case wire.Role_ROLE_PRIMARY:
		return isOpen(v)
	case wire.Role_ROLE_REPLICA:
		stalls := v.hang.GetKind() == wire.HangKind_HANG_KIND_DISK && v.hang.GetMilliseconds() >= diskStallTimeout.Milliseconds()
		return v.attached && !v.status.Offline && !stalls
	}
	return false
}

func isOpen(v view) bool {
	return v.opened && (v.status.AcceptsWrites() || v.follows && !v.status.Offline)
}

func wireServer(v view) *wire.Server {
	st, c := v.status, v.status.Channel
	return &wire.Server{
		StartId: v.startID, ServerUuid: st.ServerUUID, ServerId: st.ServerID, DisconnectsSoon: v.sweeps,
		ReadOnly: st.ReadOnly, SuperReadOnly: st.SuperReadOnly, OfflineMode: st.Offline,
		SourceEnabled: st.SourceEnabled, SourceStatus: st.SourceStatus,
		WaitFor: count(st.WaitFor), Clients: count(st.Clients), WaitSessions: count(st.WaitSessions),
		OldestWaitMilliseconds: milliseconds(max(st.OldestWait, v.waits)), Closed: v.closed, UpMilliseconds: milliseconds(v.up),
		DumpAccounts: dumpAccounts(st), Open: isOpen(v),
		ReplicaEnabled: st.ReplicaEnabled, ReplicaStatus: st.ReplicaStatus,
		SourceHost: c.SourceHost, Receiver: receiver(c), ApplierRunning: c.Applier,
		ReceiverError: c.ReceiverError, ApplierError: c.ApplierError, NeedsClone: c.NeedsClone() || v.mustClone,
		LagMilliseconds: lag(st), ReceiverDownMilliseconds: v.receiverDown.Milliseconds(), Feed: wireFeed(st.Feed),
		ReceiverIsNew: v.receiverIsNew, LoadingBufferPool: v.loadingPool,
	}
}

func wireFeed(c mysql.Channel) *wire.Feed {
	if !c.Configured {
		return nil
	}
	return &wire.Feed{Receiver: receiver(c), ReceiverError: c.ReceiverError, ApplierError: c.ApplierError}
}

// milliseconds rounds up, so that a positive duration is never 0.
func milliseconds(d time.Duration) int64 { return (d + time.Millisecond - 1).Milliseconds() }

func count(n int) int32 { return int32(min(n, 1<<30)) } //nolint:gosec // bounded

func dumpAccounts(st mysql.Status) []string {
	var out []string
	for _, d := range st.DumpThreads {
		out = append(out, d.User)
	}
	slices.Sort(out)
	return out
}

func receiver(c mysql.Channel) wire.ReceiverState {
	switch {
	case !c.Configured || c.Receiver == mysql.ReceiverOff:
		return wire.ReceiverState_RECEIVER_STATE_OFF
	case c.Receiver == mysql.ReceiverConnected:
		return wire.ReceiverState_RECEIVER_STATE_CONNECTED
	}
	return wire.ReceiverState_RECEIVER_STATE_CONNECTING
}

// lag returns the replication lag in milliseconds. It is 0 when everything received is applied, whatever the clocks
// say.
func lag(st mysql.Status) int64 {
	switch {
	case !st.Channel.Configured, st.Executed.Contains(st.Channel.Received):
		return 0
	case st.Channel.LagSeconds < 0:
		return -1
	}
	return st.Channel.LagSeconds * 1000
}

// usage returns the metric values that are not part of the snapshot.
func (m *Manager) usage() server.Usage {
	m.published.mu.Lock()
	u := server.Usage{Restarts: m.published.view.restarts, DiskWrite: m.volume.Took()}
	m.published.mu.Unlock()
	u.Watched = m.hub.Watched()
	room, _ := volume.Stat(m.cfg.Paths.Data) // on error the metrics are omitted
	u.DiskSize, u.DiskFree = room.Size, room.Free
	return u
}
