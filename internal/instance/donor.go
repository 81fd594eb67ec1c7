// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/instance/room"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// donorLease represents a clone that is being taken from this instance.
type donorLease struct {
	recipient string
	replica   bool // the donor is a replica, whose applier is stopped during the clone
	source    string
	cancel    context.CancelFunc
	ended     chan struct{}
	// started is false while room is made. Without it, the loop would stop the applier for work that is then refused.
	started bool
	// spaceLow stays true once the relay logs have begun to fill the volume.
	spaceLow bool
	// detached is true while the stored order has no source, so that the relay logs do not grow.
	detached bool
}

// yieldsDonor reports whether a recipient's lease can be pre-empted: that of a backup or of a read replica.
func yieldsDonor(cluster, recipient string) bool {
	return recipient == naming.IdentityBackup || naming.IsReadReplica(cluster, recipient)
}

// preempt ends such a lease for a recipient that is a member: restoring redundancy comes first.
func preempt(ctx context.Context, in *inbox, cluster, recipient string) {
	in.mu.Lock()
	lease := in.lease
	in.mu.Unlock()
	if lease == nil || !yieldsDonor(cluster, lease.recipient) || yieldsDonor(cluster, recipient) {
		return
	}
	lease.cancel()
	select {
	case <-lease.ended:
	case <-ctx.Done():
	}
}

// evictTimeout bounds killing the clone session of a recipient that has disconnected.
const evictTimeout = 10 * time.Second

// conflictsWith reports whether the clone prevents the instance from taking the ordered role. A promoted replica must
// apply what it has received. So must a replica that changes its source, because it would otherwise lose those
// transactions, and writes may be waiting for it (HA rules A5d, M9). A receiver that was stopped for lack of space is
// restarted only if the cluster needs this instance.
func (l *donorLease) conflictsWith(order *wire.RoleOrder) bool {
	if order.GetRole() == wire.Role_ROLE_PRIMARY {
		return l.replica
	}
	return l.replica && order.GetSource() != "" && (order.GetSource() != l.source || l.spaceLow && l.detached)
}

// trackRole records that a donor which was primary is now a replica, so its applier is stopped too. Without this, a
// later role change would not cancel the clone, and a new primary could wait for hours.
func (l *donorLease) trackRole(order *wire.RoleOrder) {
	l.detached = order.GetSource() == ""
	if order.GetRole() == wire.Role_ROLE_REPLICA && order.GetSource() != "" {
		l.replica, l.source = true, order.GetSource()
	}
}

func (m *Manager) isDonor() bool {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	return m.inbox.lease != nil && m.inbox.lease.started
}

// LendClone keeps this instance ready as a clone donor until ctx is canceled or its role needs it. A replica's applier
// is stopped meanwhile: with parallel workers it deadlocks with the clone when DDL arrives, until the clone session is
// killed. That session is killed however the call returns, and the loop restarts the applier.
func (m *Manager) LendClone(ctx context.Context, req *wire.LendCloneRequest, ready func(settings map[string]string) error) error {
	recipient := req.GetRecipient()
	work := room.Request{Work: room.Clone, RecipientLimit: req.GetMemoryLimitBytes(), Backup: recipient == naming.IdentityBackup}
	if req.GetLogical() {
		work.Work = room.Dump
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	preempt(ctx, &m.inbox, m.cfg.Cluster, recipient)
	s, err := m.grantLease(recipient, cancel)
	if err != nil {
		return err
	}
	m.log.Info("Acting as clone donor", "recipient", recipient)
	defer m.endLease(ctx, s, recipient)
	defer cancel() // the space is no longer watched while the lease ends
	err = m.cfg.Room.Hold(ctx, s.DB, work, func(ctx context.Context) error { return donate(ctx, m, s, recipient, ready) })
	if shortage, is := errors.AsType[room.ShortageError](err); is {
		m.log.Info("Refusing to be the donor", "recipient", recipient, naming.LogReason, shortage.Error())
		if shortage.Lasting {
			return status.Error(wire.DonorLacksMemory, shortage.Error())
		}
	}
	if _, isStatus := status.FromError(err); !isStatus {
		return status.Error(codes.Unavailable, err.Error())
	}
	return err
}

func donate(ctx context.Context, m *Manager, s *mysqld.Server, recipient string, ready func(settings map[string]string) error) error {
	m.inbox.mu.Lock()
	m.inbox.lease.started = true
	m.inbox.mu.Unlock()
	if err := m.stopApplier(ctx, s); err != nil {
		return status.Error(codes.Unavailable, err.Error())
	}
	m.wakeLoop()
	settings, err := s.DB.PrepareDonor(ctx)
	if err != nil {
		return status.Error(codes.Unavailable, err.Error())
	}
	exhausted := watchDonorSpace(ctx, &m.inbox, m.cfg.Paths.Data, m.wakeLoop)
	if err := ready(settings); err != nil {
		return err
	}
	select {
	case <-exhausted:
		m.log.Info("Aborting the clone", "recipient", recipient, naming.LogReason, donorSpaceExhausted)
		return status.Error(codes.ResourceExhausted, donorSpaceExhausted)
	case <-ctx.Done():
		return status.FromContextError(ctx.Err()).Err()
	case <-s.Exited():
		return status.Error(codes.Unavailable, "the donor's mysqld exited")
	}
}

func (m *Manager) grantLease(recipient string, cancel context.CancelFunc) (*mysqld.Server, error) {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	if err := m.usable(); err != nil {
		return nil, err
	}
	rec, _ := m.store.Get()
	switch {
	case m.inbox.lease != nil:
		return nil, refuse("the instance is already the clone donor for " + m.inbox.lease.recipient)
	case m.inbox.db == nil || m.inbox.job != nil || !rec.Initialized:
		return nil, refuse("the donor's mysqld is not responding, or its data is incomplete")
	case recipient == naming.IdentityBackup && rec.Order.Role != wire.Role_ROLE_PRIMARY && m.inbox.donorSpaceLow():
		return nil, status.Error(codes.ResourceExhausted, donorSpaceExhausted) // the backup then tries another donor
	}
	m.inbox.lease = &donorLease{
		recipient: recipient, replica: rec.Order.Role != wire.Role_ROLE_PRIMARY, source: rec.Order.Source, cancel: cancel,
		ended: make(chan struct{}),
	}
	return m.inbox.db, nil
}

func (m *Manager) stopApplier(ctx context.Context, s *mysqld.Server) error {
	st, err := s.DB.Status(ctx)
	if err != nil || !st.Channel.Applier {
		return errors.Join(err, role.StopFeed(ctx, s.DB, st))
	}
	return s.DB.StopApplier(ctx)
}

func (m *Manager) endLease(ctx context.Context, s *mysqld.Server, recipient string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), evictTimeout)
	defer cancel()
	m.inbox.mu.Lock()
	m.inbox.lease.spaceLow = false // otherwise the operator would stop the receiver again
	m.inbox.mu.Unlock()
	account := naming.AccountClone
	if recipient == naming.IdentityBackup {
		account = naming.AccountBackup
	}
	// Closing the recipient's sockets is not enough: the session waits five minutes for a reconnect.
	if err := s.DB.KillSessions(ctx, account); err != nil && s.Running() {
		m.log.Error(err, "Failed to kill clone sessions", "recipient", recipient)
	}
	m.inbox.mu.Lock()
	close(m.inbox.lease.ended)
	m.inbox.lease = nil
	m.inbox.mu.Unlock()
	m.log.Info("No longer acting as clone donor", "recipient", recipient)
	m.wakeLoop()
}
