// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

var _ server.Orders = (*Manager)(nil)

func refuse(message string) error { return status.Error(codes.FailedPrecondition, message) }

// refusal converts a marker error to a gRPC status. An unrecognized error is a failure to store the order.
func refusal(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, marker.ErrOlder), errors.Is(err, marker.ErrOtherPrimary), errors.Is(err, marker.ErrReplaced):
		return status.Error(codes.Aborted, err.Error())
	case errors.Is(err, marker.ErrMalformed):
		return status.Error(codes.InvalidArgument, err.Error())
	case errors.Is(err, marker.ErrOtherCluster):
		return status.Error(codes.FailedPrecondition, err.Error())
	}
	if _, ok := status.FromError(err); ok {
		return err
	}
	return status.Error(codes.Internal, err.Error())
}

// usable returns an error if the instance is quarantined or stopping. The caller holds the inbox lock.
func (m *Manager) usable() error {
	if why := m.quarantineReason(); why != "" {
		return refuse(why)
	}
	if m.inbox.stop {
		return refuse("the instance is stopping")
	}
	return nil
}

// Initialize stores the order and queues the job. A repeated order for a running job is accepted.
func (m *Manager) Initialize(_ context.Context, order *wire.InitializeOrder) error {
	return m.publishIfAccepted(m.acceptInitialize(order))
}

func (m *Manager) acceptInitialize(order *wire.InitializeOrder) error {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	if err := m.usable(); err != nil {
		return err
	}
	if j := m.inbox.job; j != nil {
		if j.phase == wire.State_STATE_INITIALIZING {
			return nil
		}
		return refuse("the instance is being cloned")
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		if r.Initialized {
			return r, refuse("the instance already has data and cannot be initialized again")
		}
		if err := marker.Accept(r, order.GetOrder()); err != nil {
			return r, err
		}
		return r.WithNewData(order.GetOrder(), mysqld.NewIncarnation()), nil
	})
	if err != nil {
		return refusal(err)
	}
	m.queueJob(&job{phase: wire.State_STATE_INITIALIZING, work: m.initialize(order)})
	return nil
}

// donorAskTimeout bounds the donor check, during which the operator waits for the reply to its order.
const donorAskTimeout = time.Second

// Clone stores the order and queues the job. Existing data is replaced only if the order names its incarnation (HA rule
// F5) and the donor responds: the donor may have failed since it was chosen, and this data may be the last copy. If the
// operator's call times out first, the operator sends the order again.
func (m *Manager) Clone(ctx context.Context, order *wire.CloneOrder) error {
	if order.GetDonor() == "" || order.GetDonor() == m.cfg.Instance || order.GetDonorHost() == "" || order.GetDonorPort() < 1 {
		return status.Error(codes.InvalidArgument, "a clone needs another instance as donor, with its host and port")
	}
	if _, err := gtid.Parse(order.GetDiscarded()); err != nil {
		return status.Error(codes.InvalidArgument, "the discarded set is not a valid GTID set")
	}
	if why := m.quarantineReason(); why != "" {
		return refuse(why)
	}
	m.learnAddresses(order.GetOrder())
	if rec, _ := m.store.Get(); rec.Initialized && replaceable(rec, order, m.cfg.Instance) == nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), donorAskTimeout)
		defer cancel()
		if donor, err := m.peers.Ask(ctx, order.GetDonor()); err != nil || !donor.Known {
			return refuse("the donor " + order.GetDonor() + " is not responding or cannot report its GTID set")
		}
	}
	snapshot, _ := m.hub.Latest()
	return m.publishIfAccepted(m.acceptClone(order, lostByClone(snapshot, order)))
}

// lostByClone returns the transactions that a clone removes and that may exist nowhere else. An instance that restarted
// after the operator's decision has not compared itself with its source yet. It uses the set that the cluster recorded
// as discarded before the order was sent.
func lostByClone(snapshot *wire.Snapshot, order *wire.CloneOrder) string {
	if snapshot == nil || snapshot.Errant == nil {
		return order.GetDiscarded()
	}
	return snapshot.GetErrant()
}

func (m *Manager) acceptClone(order *wire.CloneOrder, lost string) error {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	if err := m.usable(); err != nil {
		return err
	}
	if j := m.inbox.job; j != nil {
		if j.phase == wire.State_STATE_CLONING && j.donor == order.GetDonor() {
			return nil
		}
		return refuse("the instance is already being initialized or cloned")
	}
	if r := m.inbox.refused; r.donor == order.GetDonor() && time.Now().Before(r.until) {
		return refuse(r.why)
	}
	id := mysqld.Identity{Incarnation: mysqld.NewIncarnation()}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		if err := replaceable(r, order, m.cfg.Instance); err != nil {
			return r, err
		}
		if err := marker.Accept(r, order.GetOrder()); err != nil {
			return r, err
		}
		return r.WithLost(lost).WithNewData(order.GetOrder(), id.Incarnation), nil
	})
	if err != nil {
		return refusal(err)
	}
	m.queueJob(&job{phase: wire.State_STATE_CLONING, donor: order.GetDonor(), work: m.clone(order, id)})
	return nil
}

// queueJob hands the job to the loop. The caller holds the inbox lock.
func (m *Manager) queueJob(j *job) {
	j.finished = make(chan struct{})
	m.inbox.job = j
}

// replaceable returns an error unless the order may replace the instance's data.
func replaceable(r marker.Record, order *wire.CloneOrder, self string) error {
	switch {
	case !r.Initialized:
		return nil
	case r.Rewind != nil:
		return refuse("a rewind is in progress")
	case order.GetReprovision() == "":
		return refuse("the instance has data; a clone must name the incarnation that it replaces")
	case order.GetReprovision() != r.Incarnation:
		return refuse("the command replaces a different incarnation")
	case order.GetOrder().GetPrimary() == self:
		return refuse("the primary of the current epoch cannot be re-cloned")
	}
	return nil
}

// SetRole stores the order and wakes the loop.
func (m *Manager) SetRole(_ context.Context, order *wire.RoleOrder) error {
	if err := marker.CheckRole(order, m.cfg.Instance); err != nil {
		return refusal(err)
	}
	if err := checkReadReplicaRole(m.cfg, order); err != nil {
		return err
	}
	m.learnAddresses(order.GetOrder())
	return m.publishIfAccepted(m.acceptRole(order))
}

func (m *Manager) acceptRole(order *wire.RoleOrder) error {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	if why := m.quarantineReason(); why != "" {
		return refuse(why)
	}
	if m.inbox.job != nil {
		return refuse("the instance is being initialized or cloned")
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		if !r.Initialized {
			return r, refuse("the instance is empty")
		}
		if err := marker.AcceptRole(r, order); err != nil {
			return r, err
		}
		r.OwnerUID = m.cfg.OwnerUID
		return r.WithRole(order), nil
	})
	if errors.Is(err, marker.ErrNotStored) && order.GetRole() == wire.Role_ROLE_FENCED {
		// The error tells the sender that the fence is not durable. Applying it meanwhile is safe (HA rule A7).
		m.inbox.fenced = true
		m.wakeLoop()
	}
	if err != nil {
		return refusal(err)
	}
	m.cacheOrder(order)
	return nil
}

// cacheOrder keeps the parts of a stored order that exist only in memory. The caller holds the inbox lock.
func (m *Manager) cacheOrder(order *wire.RoleOrder) {
	m.inbox.fenced = false // the stored order applies again
	m.inbox.ordered = time.Now()
	m.cfg.Routers.Moves.SetSuccessor(order.GetSuccessor())
	if order.GetRole() == wire.Role_ROLE_PRIMARY {
		m.inbox.confirmed = true
	}
	if l := m.inbox.lease; l != nil && l.conflictsWith(order) {
		l.cancel()
	} else if l != nil {
		l.trackRole(order)
	}
	p := passwords{members: map[marker.Member]string{}, source: order.GetPassword()}
	for _, member := range order.GetMembers() {
		key := marker.Member{Name: member.GetName(), Incarnation: member.GetIncarnation()}
		p.members[key] = member.GetPassword()
		if p.members[key] == "" {
			p.members[key] = m.inbox.passwords.members[key]
		}
	}
	m.inbox.passwords = p
}

// learnAddresses records the addresses of the other instances before any of them is contacted. It ignores an outdated
// order, because a former leader of the operator may know only old addresses.
func (m *Manager) learnAddresses(order *wire.Order) {
	if m.quarantineReason() != "" { // there may be no marker
		return
	}
	if rec, _ := m.store.Get(); marker.Accept(rec, order) != nil {
		return
	}
	if err := m.hosts.Update(order.GetAddresses()); err != nil {
		m.log.Error(err, "Failed to record the addresses of the other instances")
	}
}

// sourceAddressTimeout is how long the receiver tries an address before it falls back to DNS. The source's pod may have
// been recreated while no operator was running.
const sourceAddressTimeout = 2 * time.Second

// connectAttempt is the receiver's attempt to reach its source at an address from the operator. Each address gets the
// full timeout, including the new address of a recreated pod of the same source.
type connectAttempt struct {
	address string
	since   time.Time
}

// forgetSourceAddress drops the address of an unreachable source. Only a receiver that is connecting to that source
// proves it unreachable. One that is stopped or still points at the previous source says nothing about a new address.
func (m *Manager) forgetSourceAddress(rec marker.Record) {
	c := m.status.Channel
	if rec.Order.Role != wire.Role_ROLE_REPLICA || c.Receiver != mysql.ReceiverConnecting || c.SourceHost != rec.Order.SourceHost {
		m.connecting = connectAttempt{}
		return
	}
	if address := m.hosts.Address(rec.Order.Source); m.connecting.address != address {
		m.connecting = connectAttempt{address: address, since: time.Now()}
	}
	if time.Since(m.connecting.since) < sourceAddressTimeout {
		return
	}
	if err := m.hosts.Forget(rec.Order.Source, m.connecting.address); err != nil {
		m.log.Error(err, "Failed to drop the address of the source", "source", rec.Order.Source)
	}
}

// publishIfAccepted publishes an accepted order before the reply is sent, and wakes the loop.
func (m *Manager) publishIfAccepted(err error) error {
	if err == nil {
		m.republish()
		m.wakeLoop()
	}
	return err
}
