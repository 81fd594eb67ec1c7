// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

var _ server.Orders = (*Manager)(nil)

func refuse(message string) error { return status.Error(codes.FailedPrecondition, message) }

// refusal turns a refusal of the marker into a gRPC status; anything else is a failure to store.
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

// usable refuses what no order can be for.
func (m *Manager) usable() error {
	if why := m.quarantineReason(); why != "" {
		return refuse(why)
	}
	if m.inbox.stop {
		return refuse("the instance is stopping")
	}
	return nil
}

// Initialize stores the order and begins. A repeated order for the work that is under way is accepted.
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
		return refuse("the instance is being filled by a clone")
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		if r.Initialized {
			return r, refuse("the instance has data: it is never initialised again")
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

// donorAskTimeout bounds the question to a donor: the operator waits for the answer to its order.
const donorAskTimeout = time.Second

// Clone stores the order and begins. Data is replaced only where the order names its incarnation (F5), and while the donor
// answers: it may have died since it was chosen, and what is here may be all that is left. The operator may give the order up before: it sends it again.
func (m *Manager) Clone(ctx context.Context, order *wire.CloneOrder) error {
	if order.GetDonor() == "" || order.GetDonor() == m.cfg.Instance || order.GetDonorHost() == "" || order.GetDonorPort() < 1 {
		return status.Error(codes.InvalidArgument, "a clone needs another instance as donor, its host and port")
	}
	if _, err := gtid.Parse(order.GetDiscarded()); err != nil {
		return status.Error(codes.InvalidArgument, "what is discarded is no set of GTIDs")
	}
	if why := m.quarantineReason(); why != "" {
		return refuse(why)
	}
	m.learnAddresses(order.GetOrder())
	if rec, _ := m.store.Get(); rec.Initialized && replaceable(rec, order, m.cfg.Instance) == nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), donorAskTimeout)
		defer cancel()
		if donor, err := m.peers.Ask(ctx, order.GetDonor()); err != nil || !donor.Known {
			return refuse("the donor " + order.GetDonor() + " does not answer, or cannot tell what it has")
		}
	}
	snapshot, _ := m.hub.Latest()
	return m.publishIfAccepted(m.acceptClone(order, lostByClone(snapshot, order)))
}

// lostByClone tells what a clone takes from an instance that has said this, and may be nowhere else. One that was started after the operator
// had decided has not compared itself with its source yet, and saved nothing; then it is what the cluster has given up, which was stored
// before the order.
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
		return refuse("the instance is being filled already")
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

// queueJob leaves the job for the loop. The inbox is locked.
func (m *Manager) queueJob(j *job) {
	j.finished = make(chan struct{})
	m.inbox.job = j
}

// replaceable tells whether the order may fill the instance.
func replaceable(r marker.Record, order *wire.CloneOrder, self string) error {
	switch {
	case !r.Initialized:
		return nil
	case r.Rewind != nil:
		return refuse("the end of the binlog is being cut")
	case order.GetReprovision() == "":
		return refuse("the instance has data: a clone must name the incarnation that it replaces")
	case order.GetReprovision() != r.Incarnation:
		return refuse("the order replaces another incarnation")
	case order.GetOrder().GetPrimary() == self:
		return refuse("the primary of the epoch is not replaced")
	}
	return nil
}

// SetRole stores the order and wakes the loop.
func (m *Manager) SetRole(_ context.Context, order *wire.RoleOrder) error {
	if err := marker.CheckRole(order, m.cfg.Instance); err != nil {
		return refusal(err)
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
		return refuse("the instance is being filled")
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		if !r.Initialized {
			return r, refuse("the instance is empty")
		}
		if err := marker.AcceptRole(r, order); err != nil {
			return r, err
		}
		return r.WithRole(order), nil
	})
	if errors.Is(err, marker.ErrNotStored) && order.GetRole() == wire.Role_ROLE_FENCED {
		// The sender hears that it will not outlive this process; to be closed meanwhile harms nobody (A7).
		m.inbox.fenced = true
		m.wakeLoop()
	}
	if err != nil {
		return refusal(err)
	}
	m.cacheOrder(order)
	return nil
}

// cacheOrder keeps what only this process may know of an order that is stored. The inbox is locked.
func (m *Manager) cacheOrder(order *wire.RoleOrder) {
	m.inbox.fenced = false // what is stored counts again
	m.inbox.ordered = time.Now()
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

// learnAddresses notes where the other instances are, before anybody is to be asked or followed. An operator that was deposed may know old addresses only.
func (m *Manager) learnAddresses(order *wire.Order) {
	if m.quarantineReason() != "" { // there may be no marker
		return
	}
	if rec, _ := m.store.Get(); marker.Accept(rec, order) != nil {
		return
	}
	if err := m.hosts.Update(order.GetAddresses()); err != nil {
		m.log.Error(err, "Noting the addresses of the other instances")
	}
}

// sourceAddressTimeout is how long a receiver may connect in vain until DNS is asked for its source: the pod may have been made anew while no operator was there.
const sourceAddressTimeout = 2 * time.Second

// connectAttempt is a receiver's to connect to its source at an address that the operator named. Each has its own time to answer, also where the source is the
// one of before, and its pod was made anew.
type connectAttempt struct {
	address string
	since   time.Time
}

// forgetSourceAddress drops the address of a source that does not answer. Only a receiver that connects to it proves that: one that is off, or still asks for the
// source before, says nothing about an address that has just come with an order.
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
		m.log.Error(err, "Forgetting the address of the source", "source", rec.Order.Source)
	}
}

// publishIfAccepted publishes what was stored before the order is answered, and wakes the loop.
func (m *Manager) publishIfAccepted(err error) error {
	if err == nil {
		m.republish()
		m.wakeLoop()
	}
	return err
}
