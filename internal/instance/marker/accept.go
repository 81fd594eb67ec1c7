// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Reasons to reject an order.
var (
	// ErrOlder means that a newer order is stored, so the sender's view is out of date.
	ErrOlder = errors.New("command is older than the stored one")
	// ErrOtherPrimary means that the epoch already has another primary: two operators decided, and the other one was first
	// (HA rule A7).
	ErrOtherPrimary = errors.New("command names another primary in the same epoch")
	// ErrOtherCluster means that the volume belongs to another cluster (HA rule B7).
	ErrOtherCluster = errors.New("command comes from another cluster")
	// ErrReplaced means that the order is based on a state that is no longer the stored one.
	ErrReplaced = errors.New("command is based on an outdated state")
	// ErrMalformed means that the order is invalid in itself.
	ErrMalformed = errors.New("command is malformed")
)

// Accept returns an error unless an instance that has stored r may apply an order with this header (invariant I4). An
// order with the stored epoch and revision is accepted again, because orders are repeated and the steps of a shrink
// share a revision.
func Accept(r Record, o *wire.Order) error {
	r = r.unlessLeftover(o)
	switch {
	case o.GetClusterUid() == "" || o.GetEpoch() < 1 || o.GetRevision() < 0:
		return fmt.Errorf("%w: cluster UID %q, epoch %d, revision %d", ErrMalformed, o.GetClusterUid(), o.GetEpoch(), o.GetRevision())
	case r.ClusterUID != "" && r.ClusterUID != o.GetClusterUid():
		return fmt.Errorf("%w: stored %s, received %s", ErrOtherCluster, r.ClusterUID, o.GetClusterUid())
	case Compare(r.Order.Epoch, r.Order.Revision, o.GetEpoch(), o.GetRevision()) > 0:
		return fmt.Errorf("%w: stored epoch %d revision %d, received epoch %d revision %d", ErrOlder,
			r.Order.Epoch, r.Order.Revision, o.GetEpoch(), o.GetRevision())
	case r.Order.Epoch == o.GetEpoch() && r.Order.Primary != "" && o.GetPrimary() != "" && r.Order.Primary != o.GetPrimary():
		return fmt.Errorf("%w: epoch %d has %s, received %s", ErrOtherPrimary, o.GetEpoch(), r.Order.Primary, o.GetPrimary())
	}
	return nil
}

// unlessLeftover returns an empty record if r has no data and belongs to another cluster. Leftovers of an earlier
// cluster with the same name must not block a new one.
func (r Record) unlessLeftover(o *wire.Order) Record {
	if !r.Initialized && r.ClusterUID != o.GetClusterUid() {
		return Record{}
	}
	return r
}

// AcceptRole is Accept for a role order. The steps of a shrink share one epoch and revision, so a delayed step could
// restore a shorter list or a smaller count. A step must therefore be based on the stored order, or repeat it.
func AcceptRole(r Record, o *wire.RoleOrder) error {
	if err := Accept(r, o.GetOrder()); err != nil {
		return err
	}
	stored := r.Order
	if o.GetRole() != wire.Role_ROLE_PRIMARY || stored.Role != wire.Role_ROLE_PRIMARY ||
		Compare(stored.Epoch, stored.Revision, o.GetOrder().GetEpoch(), o.GetOrder().GetRevision()) != 0 {
		return nil
	}
	if stored.has(o.GetMembers(), o.GetWaitFor()) || stored.has(o.GetReplaces(), o.GetReplacesWaitFor()) {
		return nil
	}
	return fmt.Errorf("%w: the member list or count that it replaces is not the stored one", ErrReplaced)
}

// has reports whether the order has these members, in any sequence, and this count.
func (o Order) has(list []*wire.Member, waitFor int32) bool {
	return o.WaitFor == waitFor && slices.Equal(sorted(o.Members), sorted(members(list)))
}

func sorted(list []Member) []Member {
	return slices.SortedFunc(slices.Values(list), func(a, b Member) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Incarnation, b.Incarnation))
	})
}

// Compare orders two pairs of epoch and revision.
func Compare(epochA, revisionA, epochB, revisionB int64) int {
	if c := cmp.Compare(epochA, epochB); c != 0 {
		return c
	}
	return cmp.Compare(revisionA, revisionB)
}

// CheckRole returns an error if a role order is invalid for the named instance, regardless of the stored state.
func CheckRole(o *wire.RoleOrder, instance string) error {
	switch o.GetRole() {
	case wire.Role_ROLE_PRIMARY:
		return checkPrimary(o, instance)
	case wire.Role_ROLE_REPLICA:
		if o.GetSource() == instance {
			return fmt.Errorf("%w: %s cannot replicate from itself", ErrMalformed, instance)
		}
		if o.GetSource() != "" && (o.GetSourceHost() == "" || o.GetSourcePort() < 1) {
			return fmt.Errorf("%w: a replica needs its source's host and port", ErrMalformed)
		}
		return nil
	case wire.Role_ROLE_FENCED:
		return nil
	case wire.Role_ROLE_UNSPECIFIED:
	}
	return fmt.Errorf("%w: role %v", ErrMalformed, o.GetRole())
}

func checkPrimary(o *wire.RoleOrder, instance string) error {
	if o.GetOrder().GetPrimary() != instance {
		return fmt.Errorf("%w: role primary for %s, but the primary of the epoch is %q", ErrMalformed, instance, o.GetOrder().GetPrimary())
	}
	listed := false
	for _, m := range o.GetMembers() {
		listed = listed || m.GetName() == instance
	}
	if !listed {
		return fmt.Errorf("%w: the member list does not name %s", ErrMalformed, instance)
	}
	if o.GetOpen() && o.GetDrain() {
		return fmt.Errorf("%w: a primary cannot be open and drained", ErrMalformed)
	}
	// A wait_for larger than the list is a shrink in progress, during which commits are meant to wait (HA rule A3).
	if o.GetWaitFor() < 0 || int(o.GetWaitFor()) < len(o.GetMembers())-1 {
		return fmt.Errorf("%w: %d members but wait_for %d: a commit could be acknowledged without a member", ErrMalformed,
			len(o.GetMembers()), o.GetWaitFor())
	}
	return checkFollowing(o)
}

// checkFollowing checks invariant I11.
func checkFollowing(o *wire.RoleOrder) error {
	switch following := o.GetOrder().GetFollowing(); {
	case following && o.GetOpen():
		return fmt.Errorf("%w: a following primary cannot open for writes", ErrMalformed)
	case o.GetFeed() != "" && (!following || o.GetDrain()):
		return fmt.Errorf("%w: only a following primary that is not drained can have a feed", ErrMalformed)
	}
	return nil
}
