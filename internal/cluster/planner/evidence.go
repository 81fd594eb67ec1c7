// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"errors"
	"fmt"
	"slices"
)

// The checks in this file require evidence for every write that changes the primary or the in-sync set. They are
// derived from the invariants, not from the rows of the table, so that they catch a row that omits a condition.

// checkStep checks I5: every stored step has a deadline.
func checkStep(_ View, d Decision) error {
	if d.Persist != nil && d.Persist.Step != "" && d.Persist.StepDeadline.IsZero() {
		return fmt.Errorf("I5: step %s has no deadline", d.Persist.Step)
	}
	return nil
}

// checkNewPrimary checks I1: only a member that holds every acknowledged write becomes the primary, and only after the
// old primary can no longer acknowledge. Adoption and promotion with data loss have their own rules.
func checkNewPrimary(v View, d Decision) error {
	if d.Persist == nil || !v.HA.Bootstrapped || d.Persist.Primary == v.HA.Primary {
		return nil
	}
	if d.Reason == ReasonAdopting || d.Reason == ReasonPromotedWithLoss {
		return nil
	}
	m, ok := v.HA.member(d.Persist.Primary)
	if !ok {
		return fmt.Errorf("I1: %s would become the primary but is not in sync", d.Persist.Primary)
	}
	if why := unelectable(v, m); why != "" {
		return fmt.Errorf("I1: %s would become the primary: %s", m.Name, why)
	}
	if d.Persist.Opened || !slices.Equal(d.Persist.InSync, v.HA.InSync) {
		return errors.New("I1: a new primary would open, or the in-sync set would change, before a replica holds its transactions")
	}
	return checkFinal(v, m)
}

// checkFinal checks that nothing the new primary lacks can still be acknowledged. In a switchover, the old primary has
// closed and the new one has all its transactions. In an election, the new one has stopped its receiver.
func checkFinal(v View, m Member) error {
	p, r, _ := v.primary()
	i, _ := v.instance(m.Name)
	switch {
	case v.HA.Step == stepSwitchover && (!v.drainedNow(r) || !i.held().Contains(p.held())):
		return fmt.Errorf("I1: %s would become the primary but may lack transactions of %s", m.Name, p.Name)
	case v.HA.Step != stepSwitchover && (v.HA.Step != stepElect || !answeredElection(v, i)):
		return fmt.Errorf("I1: %s would become the primary but has not stopped its receiver", m.Name)
	}
	return nil
}

// checkNewMembers checks I1: each instance that joins the set, or is in it when the primary opens, holds the barrier
// that the primary read when it started to wait for that instance.
func checkNewMembers(v View, d Decision) error {
	if d.Persist == nil || !v.HA.Bootstrapped || !d.Persist.Opened || d.Persist.Epoch != v.HA.Epoch {
		return nil
	}
	for _, m := range d.Persist.InSync {
		before := v.HA.Opened && slices.Contains(v.HA.InSync, m)
		if m.Name != v.HA.Primary && !before && !provenInSync(v, m) {
			return fmt.Errorf("I1: %s would count as in sync but lacks transactions of the primary", m.Name)
		}
	}
	return nil
}

func provenInSync(v View, m Member) bool {
	_, r, _ := v.primary()
	i, _ := v.instance(m.Name)
	return i.member() == m && listed(r, m) && holdsBarrier(v, r, i)
}

// checkElection checks that an unreachable primary has a second witness, because an election may fence it: either no
// replica receives from it, or a replica that every commit waits for does not.
func checkElection(v View, d Decision) error {
	if d.Persist == nil || d.Persist.Step != stepElect || v.HA.Step == stepElect {
		return nil
	}
	p, _, live := v.primary()
	if d.Persist.Epoch == v.HA.Epoch {
		return errors.New("I4: an election would start without a new epoch")
	}
	if live || whyCommitsBlocked(v) != "" {
		return nil
	}
	if receiver, _ := witnesses(v); receiver != "" {
		return fmt.Errorf("I2: %s is unreachable, but %s still replicates from it", p.Name, receiver)
	}
	return nil
}

// checkRewind checks I6: a rewind removes only transactions that are recorded as discarded, and only from an instance
// that the cluster does not depend on.
func checkRewind(v View, d Decision) error {
	for _, o := range d.Orders {
		if o.Kind != OrderRewind {
			continue
		}
		i, _ := v.instance(o.Instance)
		if !v.HA.Discarded.Contains(o.Discard) || v.HA.Opened && v.HA.lists(i.member()) || v.keeps(i) {
			return fmt.Errorf("I6: the errant transactions of %s are not recorded as discarded", o.Instance)
		}
	}
	return nil
}
