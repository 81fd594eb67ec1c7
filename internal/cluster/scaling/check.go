// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"errors"
	"fmt"
)

// Check returns an error if a step violates a safety invariant. The controller calls it before each step, so that a
// bug in Next deletes no data.
func Check(v View, step Step) error {
	switch step.Action {
	case ActionNone, ActionRetainVolume:
		return nil
	case ActionStore:
		return checkStore(v, step)
	case ActionDeleteVolume:
		if v.State.Phase != Removing || v.State.Retain != "" || !v.released(v.State.Instance) {
			return fmt.Errorf("the PVC of %s may still be needed", v.State.Instance)
		}
		return nil
	case ActionReplaceVolume:
		if v.State.Phase != Replacing || !v.mayReplaceVolume() {
			return fmt.Errorf("the PVC of %s may still be needed", v.State.Instance)
		}
		return nil
	}
	return fmt.Errorf("unknown action %q", step.Action)
}

// checkStore checks that the count falls only by one instance that nothing depends on.
func checkStore(v View, step Step) error {
	if step.State.Phase != Removing || v.State.Phase == Removing {
		return nil
	}
	i := v.instance(step.State.Instance)
	switch {
	case step.HA == nil:
		return errors.New("a removal must be stored with a new HA revision")
	case step.State.Replicas != v.count()-1 || i.Ordinal != step.State.Replicas || i.Ordinal < v.target():
		return fmt.Errorf("%s is not the last surplus instance", i.Name)
	case i.Name == v.Cluster.HA.Primary || v.listed(i.Name):
		return fmt.Errorf("%s is the primary or in sync", i.Name)
	}
	return nil
}
