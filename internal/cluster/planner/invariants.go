// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"errors"
	"fmt"
	"slices"
)

// Check returns an error if a decision violates an invariant that is visible in it. Every test asserts it, and the
// controller refuses to carry out a decision that fails it.
func Check(v View, d Decision) error {
	checks := []func(View, Decision) error{
		checkPersistAlone, checkStep, checkEpoch, checkIdentity, checkMembers, checkNewPrimary, checkNewMembers, checkElection,
		checkInitialize, checkClone, checkRewind, checkWaitFor, checkFence, checkFollowing,
	}
	var errs []error
	for _, check := range checks {
		errs = append(errs, check(v, d))
	}
	return errors.Join(errs...)
}

// checkPersistAlone checks that a state change is stored before any order based on it is sent.
func checkPersistAlone(_ View, d Decision) error {
	if d.Persist != nil && len(d.Orders) > 0 {
		return errors.New("a decision that writes the status must not send commands")
	}
	return nil
}

// checkEpoch checks I4 for the writer: the epoch never decreases, and a new primary needs a new epoch.
func checkEpoch(v View, d Decision) error {
	if d.Persist == nil {
		return nil
	}
	if d.Persist.Epoch < v.HA.Epoch || d.Persist.Revision < v.HA.Revision {
		return errors.New("I4: the epoch or revision would decrease")
	}
	if v.HA.Primary != "" && d.Persist.Primary != v.HA.Primary && d.Persist.Epoch == v.HA.Epoch {
		return fmt.Errorf("I4: the primary would change from %s to %s within epoch %d", v.HA.Primary, d.Persist.Primary, v.HA.Epoch)
	}
	return nil
}

// checkIdentity checks I3: a bootstrapped cluster stays bootstrapped and keeps its UID.
func checkIdentity(v View, d Decision) error {
	if d.Persist == nil || !v.HA.Bootstrapped {
		return nil
	}
	if !d.Persist.Bootstrapped || d.Persist.ClusterUID != v.HA.ClusterUID {
		return errors.New("I3: a bootstrapped cluster would lose its identity")
	}
	return nil
}

// checkMembers checks I1 for the writer: the set contains the primary, changes by one member at a time while the
// primary is open, and does not shrink below minInSync.
func checkMembers(v View, d Decision) error {
	if d.Persist == nil || !d.Persist.Bootstrapped {
		return nil
	}
	if _, ok := d.Persist.primaryMember(); !ok {
		return fmt.Errorf("I1: the in-sync set lacks the primary %s", d.Persist.Primary)
	}
	if !v.HA.Opened || d.Persist.Epoch != v.HA.Epoch {
		return nil
	}
	before, after := len(v.HA.InSync), len(d.Persist.InSync)
	if after < before && after < v.HA.MinInSync {
		return fmt.Errorf("I1: %d instances would be in sync, fewer than minInSync %d", after, v.HA.MinInSync)
	}
	if after < before-1 || after > before+1 {
		return fmt.Errorf("I1: the in-sync set would change from %d to %d members at once", before, after)
	}
	return nil
}

// checkInitialize checks I3: nothing is initialized while data may exist.
func checkInitialize(v View, d Decision) error {
	for _, o := range d.Orders {
		if o.Kind != OrderInitialize {
			continue
		}
		if v.HA.Bootstrapped || v.HA.Bootstrapping != o.Instance {
			return fmt.Errorf("I3: %s would be initialized without a recorded bootstrap", o.Instance)
		}
		for _, i := range v.Instances {
			if r, live := i.live(); !i.Unbound && (!live || r.State != StateEmpty) {
				return fmt.Errorf("I3: %s would be initialized while %s may hold data", o.Instance, i.Name)
			}
		}
	}
	return nil
}

// checkClone checks I3 and I6: a clone overwrites only an empty instance or the incarnation recorded in Reprovision,
// and only one runs at a time.
func checkClone(v View, d Decision) error {
	clones := 0
	for _, o := range d.Orders {
		if o.Kind != OrderClone {
			continue
		}
		if clones++; clones > 1 {
			return errors.New("I6: more than one clone at once")
		}
		if err := checkOneClone(v, o); err != nil {
			return err
		}
	}
	return nil
}

func checkOneClone(v View, o Order) error {
	i, _ := v.instance(o.Instance)
	r, _ := i.live()
	donor, _ := v.instance(o.Donor)
	recorded := Member{Name: o.Instance, Incarnation: o.Reprovision}
	switch {
	case o.Instance == v.HA.Primary || o.Instance == o.Donor:
		return fmt.Errorf("I6: %s must not be overwritten by a clone", o.Instance)
	case donor.incarnation() == "":
		return fmt.Errorf("I3: the clone donor %s has no complete data", o.Donor)
	case r.State == StateEmpty && o.Reprovision == "":
		return nil
	case o.Reprovision == "" || v.HA.Reprovision != recorded:
		return fmt.Errorf("I6: the data of %s is not recorded for re-cloning", o.Instance)
	case slices.Contains(v.HA.InSync, recorded):
		return fmt.Errorf("I6: %s is in sync and must not be overwritten by a clone", o.Instance)
	}
	return nil
}

// checkWaitFor checks I1: an open primary waits for every replica on its list, or for more during a shrink, and the
// list contains the whole in-sync set.
func checkWaitFor(v View, d Decision) error {
	for _, o := range d.Orders {
		if o.Kind != OrderSetRole || o.Role != RolePrimary {
			continue
		}
		if o.WaitFor < len(o.Members)-1 {
			return fmt.Errorf("I1: %s would wait for %d of %d replicas", o.Instance, o.WaitFor, len(o.Members)-1)
		}
		if o.Open && !v.HA.Opened {
			return fmt.Errorf("I5: %s would open before that is recorded in the status", o.Instance)
		}
		for _, m := range v.HA.InSync {
			if o.Open && !slices.Contains(o.Members, m) && !replaced(v, o.Members, m) {
				return fmt.Errorf("I1: %s is in sync but not on the primary's acknowledgement list", m.Name)
			}
		}
	}
	return nil
}

// replaced reports whether the member's data is gone and another incarnation of the instance is on the list.
func replaced(v View, list []Member, m Member) bool {
	i, _ := v.instance(m.Name)
	return i.member() != m && slices.Contains(list, i.member())
}

// checkFence checks I5: only an election fences an instance that commits wait for or that may be needed.
func checkFence(v View, d Decision) error {
	for _, o := range d.Orders {
		i, _ := v.instance(o.Instance)
		if o.Role == RoleFenced && v.HA.Step != stepElect && v.HA.lists(i.member()) {
			return fmt.Errorf("I5: %s would be fenced while commits depend on it", o.Instance)
		}
	}
	return nil
}
