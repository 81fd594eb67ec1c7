// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/bootstrap"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/restore"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// job provisions the instance, by initialization or clone, on another goroutine. An order queues it; the loop starts
// it.
type job struct {
	phase    wire.State
	donor    string
	work     work
	cancel   context.CancelFunc // nil until it is started
	prepared *preparation       // the scratch datadir that was prepared before the order, or nil
	progress atomic.Pointer[mysql.CloneProgress]
	finished chan struct{}
	// Valid once finished is closed.
	server *mysqld.Server
	err    error
}

// refusedCloneCooldown spares a donor that lacks memory the repeated count of its tables.
const refusedCloneCooldown = 30 * time.Second

// refusedClone is a clone whose donor lacked memory.
type refusedClone struct {
	donor, why string
	until      time.Time
}

// work completes the datadir, and may return a server that is running on it.
type work func(ctx context.Context, j *job) (*mysqld.Server, error)

func (m *Manager) startJob(ctx context.Context, j *job) {
	ctx, cancel := context.WithCancel(ctx)
	m.inbox.mu.Lock()
	j.cancel = cancel
	if m.inbox.stop {
		cancel() // the stop request arrived before the job started, and found nothing to cancel
	}
	m.inbox.mu.Unlock()
	go func() {
		defer cancel()
		j.server, j.err = j.work(ctx, j)
		close(j.finished)
		m.wakeLoop()
	}()
}

// jobStep starts or finishes the queued job. It returns true while a job owns the instance.
func (m *Manager) jobStep(ctx context.Context) bool {
	m.inbox.mu.Lock()
	j, started := m.inbox.job, m.inbox.job != nil && m.inbox.job.cancel != nil
	why := m.inbox.refused.why // otherwise the status would show each retry as a clone that is under way
	m.inbox.mu.Unlock()
	switch {
	case j == nil:
		return false
	case !started:
		m.setPhase(j.phase, why)
		m.discardServer()
		j.prepared, m.prepared = m.prepared, nil
		m.startJob(ctx, j)
		return true
	}
	select {
	case <-j.finished:
		m.finishJob(j)
		return false
	default:
		m.setPhase(j.phase, why)
		return true
	}
}

// discardServer kills the server whose data an order replaces, and resets the state that describes that data.
func (m *Manager) discardServer() {
	m.fence, m.offline, m.lastComparison, m.rewindCheck = "", nil, nil, rewindCheck{}
	m.failed, m.skipCheck, m.errantCheck = gtid.Set{}, nil, nil
	if m.server == nil {
		return
	}
	if err := m.server.Kill(); err != nil {
		m.log.Error(err, "Failed to kill mysqld")
	}
	m.releaseServer()
}

func (m *Manager) finishJob(j *job) {
	m.inbox.mu.Lock()
	m.inbox.job, m.inbox.refused = nil, refusedClone{}
	if errors.As(j.err, new(wire.MemoryError)) {
		m.inbox.refused = refusedClone{donor: j.donor, why: j.err.Error(), until: time.Now().Add(refusedCloneCooldown)}
	}
	m.inbox.mu.Unlock()
	m.attached, m.notBefore, m.recovery = false, time.Time{}, nil
	if j.err == nil {
		if j.server != nil {
			m.adoptServer(j.server)
		}
		return
	}
	m.why = j.err.Error()
	m.log.Error(j.err, "Failed to provision the instance")
	if err := m.removeLeftovers(); err != nil {
		m.log.Error(err, "Failed to remove leftover files")
	}
}

// initialize creates the initial datadir. Its base set is empty, because it is created without a binlog (invariant I9).
func (m *Manager) initialize(order *wire.InitializeOrder) work {
	if order.GetRestore() != nil {
		return restoreWork(m, order.GetRestore())
	}
	return func(ctx context.Context, j *job) (*mysqld.Server, error) {
		j.prepared.drop()
		discardStaged(m)
		if err := restore.CheckNoPrevious(m.cfg.Paths); err != nil {
			return nil, err
		}
		if err := m.removeData(); err != nil {
			return nil, err
		}
		if err := bootstrap.Initialize(ctx, m.launcher, order.GetDatabase(), order.GetOwner()); err != nil {
			return nil, err
		}
		return nil, m.markInitialized("")
	}
}

// markInitialized records that the datadir is complete. From then on, only an order that names it can remove it.
func (m *Manager) markInitialized(base string) error {
	return m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.Initialized, r.Base, r.BootID, r.Clean = true, &base, m.cfg.BootID, false
		r.Series, r.Version = m.launcher.Version.Series(), m.launcher.Version.String()
		return r, nil
	})
}

// clone receives the donor's data and starts mysqld on it, closed and with this instance's identity.
func (m *Manager) clone(order *wire.CloneOrder, id mysqld.Identity) work {
	return func(ctx context.Context, j *job) (*mysqld.Server, error) {
		// A donor exists, so the restore that set this data aside has succeeded.
		if err := restore.DiscardPrevious(m.cfg.Paths); err != nil {
			return nil, err
		}
		// Old data stays until the donor has agreed. Without any, the donor's applier need not wait for the scratch server.
		var scratch *mysqld.Server
		if rec, _ := m.store.Get(); !rec.KeepsOldData() {
			var err error
			if scratch, err = m.startScratch(ctx, j); err != nil {
				return nil, err
			}
		}
		if err := m.receiveClone(ctx, j, scratch, order); err != nil {
			return nil, fmt.Errorf("clone from %s: %w", order.GetDonor(), err)
		}
		s, err := m.launcher.Start(id)
		if err != nil {
			return nil, err
		}
		if err := m.finishClone(ctx, s); err != nil {
			return nil, errors.Join(err, s.Kill(), s.DB.Close())
		}
		return s, nil
	}
}

// startScratch starts the scratch server, on the prepared datadir if there is one.
func (m *Manager) startScratch(ctx context.Context, j *job) (*mysqld.Server, error) {
	discardStaged(m)
	if err := m.removeData(); err != nil {
		return nil, err
	}
	if !j.prepared.ready(ctx) {
		if err := bootstrap.Prepare(ctx, m.launcher); err != nil {
			return nil, err
		}
	}
	return bootstrap.StartScratch(ctx, m.launcher)
}

// receiveClone holds a donor lease for the duration of the clone. The clone is aborted if the donor ends the lease.
// If scratch is nil, it is started under the lease. It is discarded after a failure.
func (m *Manager) receiveClone(ctx context.Context, j *job, scratch *mysqld.Server, order *wire.CloneOrder) (err error) {
	defer func() {
		if err != nil && scratch != nil {
			err = errors.Join(err, bootstrap.Discard(scratch))
		}
	}()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	lease, err := m.peers.LeaseDonor(ctx, order.GetDonor(), m.cfg.Paths.Cgroup.MemoryLimit())
	if err != nil {
		return err
	}
	defer lease.Release()
	m.inbox.mu.Lock()
	m.inbox.refused = refusedClone{}
	m.inbox.mu.Unlock()
	if scratch == nil {
		if scratch, err = m.startScratch(ctx, j); err != nil {
			return err
		}
	}
	go func() {
		select {
		case <-lease.Lost:
			cancel()
		case <-ctx.Done():
		}
	}()
	source := bootstrap.Source{Host: order.GetDonorHost(), Port: int(order.GetDonorPort()), Settings: lease.Settings}
	err = bootstrap.Clone(ctx, m.launcher, scratch, source, func(p mysql.CloneProgress) {
		j.progress.Store(&p)
		m.wakeLoop()
	})
	if err == nil {
		return nil
	}
	select {
	case <-lease.Lost:
		return fmt.Errorf("the lease of donor %s ended: %w: %w", order.GetDonor(), lease.Cause(), err)
	default:
		return err
	}
}

// finishClone removes the replication channel inherited from the donor and stores the base set. A clone has no binlogs,
// so only the mysql.gtid_executed table knows its history (HA rule F12).
func (m *Manager) finishClone(ctx context.Context, s *mysqld.Server) error {
	if err := s.Await(ctx); err != nil {
		return fmt.Errorf("start the cloned datadir: %w", err)
	}
	status, err := s.DB.Status(ctx)
	if err != nil {
		return err
	}
	if status.Channel.Configured || status.Feed.Configured {
		if err := s.DB.ResetReplica(ctx); err != nil {
			return err
		}
	}
	return m.markInitialized(status.Executed.String())
}
