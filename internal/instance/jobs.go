// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/bootstrap"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// job fills the instance on another goroutine. An order leaves it in the inbox; the loop starts it.
type job struct {
	phase    wire.State
	donor    string
	work     work
	cancel   context.CancelFunc // nil until it is started
	prepared *preparation       // what was made ready before the order came, or nil
	progress atomic.Pointer[mysql.CloneProgress]
	finished chan struct{}
	// Valid once finished is closed.
	server *mysqld.Server
	err    error
}

// work makes the datadir complete, and may return the server that runs on it.
type work func(ctx context.Context, j *job) (*mysqld.Server, error)

func (m *Manager) startJob(ctx context.Context, j *job) {
	ctx, cancel := context.WithCancel(ctx)
	m.inbox.mu.Lock()
	j.cancel = cancel
	if m.inbox.stop {
		cancel() // the request came between the order and its start, and found nothing to cancel
	}
	m.inbox.mu.Unlock()
	go func() {
		defer cancel()
		j.server, j.err = j.work(ctx, j)
		close(j.finished)
		m.wakeLoop()
	}()
}

// jobStep looks after a job; true while it is the job that has the instance.
func (m *Manager) jobStep(ctx context.Context) bool {
	m.inbox.mu.Lock()
	j, started := m.inbox.job, m.inbox.job != nil && m.inbox.job.cancel != nil
	m.inbox.mu.Unlock()
	switch {
	case j == nil:
		return false
	case !started:
		m.setPhase(j.phase, "")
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
		m.setPhase(j.phase, "")
		return true
	}
}

// discardServer ends the server whose data an order has replaced.
func (m *Manager) discardServer() {
	m.fence, m.offline, m.lastComparison, m.rewindCheck = "", nil, nil, rewindCheck{}
	m.failed, m.skipCheck, m.errantCheck = gtid.Set{}, nil, nil
	if m.server == nil {
		return
	}
	if err := m.server.Kill(); err != nil {
		m.log.Error(err, "Killing mysqld")
	}
	m.releaseServer()
}

func (m *Manager) finishJob(j *job) {
	m.inbox.mu.Lock()
	m.inbox.job = nil
	m.inbox.mu.Unlock()
	m.attached, m.notBefore, m.recovery = false, time.Time{}, nil
	if j.err == nil {
		if j.server != nil {
			m.adoptServer(j.server)
		}
		return
	}
	m.why = j.err.Error()
	m.log.Error(j.err, "Filling the instance")
	if err := m.removeLeftovers(); err != nil {
		m.log.Error(err, "Removing leftovers")
	}
}

// initialize makes the first datadir. Its base set is empty: it was made without a binlog (I9).
func (m *Manager) initialize(order *wire.InitializeOrder) work {
	return func(ctx context.Context, j *job) (*mysqld.Server, error) {
		j.prepared.drop()
		if err := m.removeData(); err != nil {
			return nil, err
		}
		if err := bootstrap.Initialize(ctx, m.launcher, order.GetDatabase(), order.GetOwner()); err != nil {
			return nil, err
		}
		return nil, m.markInitialized("")
	}
}

// markInitialized says that the datadir is complete: from here on it is never removed without an order that names it.
func (m *Manager) markInitialized(base string) error {
	return m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.Initialized, r.Base, r.BootID, r.Clean = true, &base, m.cfg.BootID, false
		r.Series = m.launcher.Version.Series()
		return r, nil
	})
}

// clone receives the donor's data, starts it closed and makes it this instance's own.
func (m *Manager) clone(order *wire.CloneOrder, id mysqld.Identity) work {
	return func(ctx context.Context, j *job) (*mysqld.Server, error) {
		scratch, err := m.startScratch(ctx, j)
		if err != nil {
			return nil, err
		}
		if err := m.receiveClone(ctx, j, scratch, order); err != nil {
			return nil, errors.Join(fmt.Errorf("clone from %s: %w", order.GetDonor(), err), bootstrap.Discard(scratch))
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

// startScratch starts the throw-away server, on the datadir that was made ready or on one that is made now.
func (m *Manager) startScratch(ctx context.Context, j *job) (*mysqld.Server, error) {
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

// receiveClone borrows the donor for as long as the clone takes. A donor that gives up ends it.
func (m *Manager) receiveClone(ctx context.Context, j *job, scratch *mysqld.Server, order *wire.CloneOrder) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	lease, err := m.peers.LeaseDonor(ctx, order.GetDonor())
	if err != nil {
		return err
	}
	defer lease.Release()
	go func() {
		select {
		case <-lease.Lost:
			cancel()
		case <-ctx.Done():
		}
	}()
	source := bootstrap.Source{Host: order.GetDonorHost(), Port: int(order.GetDonorPort()), Settings: lease.Settings}
	return bootstrap.Clone(ctx, m.launcher, scratch, source, func(p mysql.CloneProgress) {
		j.progress.Store(&p)
		m.wakeLoop()
	})
}

// finishClone removes what the copy inherited of the donor's role, and notes the set that only InnoDB's table knows:
// a clone has no binlog of its past (F12).
func (m *Manager) finishClone(ctx context.Context, s *mysqld.Server) error {
	if err := s.Await(ctx); err != nil {
		return fmt.Errorf("start the cloned datadir: %w", err)
	}
	status, err := s.DB.Status(ctx)
	if err != nil {
		return err
	}
	if status.Channel.Configured {
		if err := s.DB.ResetReplica(ctx); err != nil {
			return err
		}
	}
	return m.markInitialized(status.Executed.String())
}
