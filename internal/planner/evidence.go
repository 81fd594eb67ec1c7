// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"errors"
	"fmt"
	"slices"
)

// The checks in this file ask for the evidence of a write that changes who counts. They are written from the invariants,
// not from the rows, so that a row which forgets a condition is stopped here.

// checkStep is I5: a step that is stored can be told to be overdue.
func checkStep(_ View, d Decision) error {
	if d.Persist != nil && d.Persist.Step != "" && d.Persist.StepDeadline.IsZero() {
		return fmt.Errorf("I5: the step %s has no deadline", d.Persist.Step)
	}
	return nil
}

// checkNewPrimary is I1: only a member that holds every acknowledged write becomes primary, once the old one can
// acknowledge no more. Adoption and an override have rules of their own.
func checkNewPrimary(v View, d Decision) error {
	if d.Persist == nil || !v.HA.Bootstrapped || d.Persist.Primary == v.HA.Primary {
		return nil
	}
	if d.Reason == ReasonAdopting || d.Reason == ReasonPromotedWithLoss {
		return nil
	}
	m, ok := v.HA.member(d.Persist.Primary)
	if !ok {
		return fmt.Errorf("I1: %s becomes primary and is not in sync", d.Persist.Primary)
	}
	if why := unelectable(v, m); why != "" {
		return fmt.Errorf("I1: %s becomes primary: %s", m.Name, why)
	}
	if d.Persist.Opened || !slices.Equal(d.Persist.InSync, v.HA.InSync) {
		return errors.New("I1: a new primary opens, or the in-sync set changes, before anybody holds what it has")
	}
	return checkFinal(v, m)
}

// checkFinal: nobody can acknowledge anything more that the new primary lacks. In a switchover the old one has closed, and the
// new one has all; in an election the new one has stopped receiving.
func checkFinal(v View, m Member) error {
	p, r, _ := v.primary()
	i, _ := v.instance(m.Name)
	switch {
	case v.HA.Step == stepSwitchover && (!v.drainedNow(r) || !i.held().Contains(p.held())):
		return fmt.Errorf("I1: %s becomes primary and may lack what %s has", m.Name, p.Name)
	case v.HA.Step != stepSwitchover && (v.HA.Step != stepElect || !answered(v, i)):
		return fmt.Errorf("I1: %s becomes primary and has not stopped receiving", m.Name)
	}
	return nil
}

// checkNewMembers is I1: whoever comes into the set, and whoever is in it when the primary opens, holds the barrier that
// the primary read when it began to wait for them.
func checkNewMembers(v View, d Decision) error {
	if d.Persist == nil || !v.HA.Bootstrapped || !d.Persist.Opened || d.Persist.Epoch != v.HA.Epoch {
		return nil
	}
	for _, m := range d.Persist.InSync {
		before := v.HA.Opened && slices.Contains(v.HA.InSync, m)
		if m.Name != v.HA.Primary && !before && !proven(v, m) {
			return fmt.Errorf("I1: %s counts as in sync and does not hold what the primary has", m.Name)
		}
	}
	return nil
}

func proven(v View, m Member) bool {
	_, r, _ := v.primary()
	i, _ := v.instance(m.Name)
	return i.member() == m && listed(r, m) && holdsBarrier(v, r, i)
}

// checkElection: an election may fence the primary, so it takes more than its silence as seen by the operator: nobody receives from it, or somebody does
// not for whom each write waits.
func checkElection(v View, d Decision) error {
	if d.Persist == nil || d.Persist.Step != stepElect || v.HA.Step == stepElect {
		return nil
	}
	p, _, live := v.primary()
	if d.Persist.Epoch == v.HA.Epoch {
		return errors.New("I4: an election within an epoch")
	}
	if live || blocked(v) != "" {
		return nil
	}
	if receiver, _ := witnesses(v); receiver != "" {
		return fmt.Errorf("I2: %s is silent, and %s receives from it", p.Name, receiver)
	}
	return nil
}

// checkRewind is I6: only what was given up in writing is cut, and only where nobody counts on it.
func checkRewind(v View, d Decision) error {
	for _, o := range d.Orders {
		if o.Kind != OrderRewind {
			continue
		}
		i, _ := v.instance(o.Instance)
		if !v.HA.Discarded.Contains(o.Discard) || v.HA.Opened && v.HA.lists(i.member()) || v.keeps(i) {
			return fmt.Errorf("I6: what %s has more was not given up in writing", o.Instance)
		}
	}
	return nil
}
