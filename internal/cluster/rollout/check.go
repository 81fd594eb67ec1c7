// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"errors"
	"fmt"
	"slices"
)

// Check returns an error if a step violates a safety invariant. The controller calls it before each step, so that a
// bug in Next deletes no pod.
func Check(v View, step Step) error {
	switch step.Action {
	case ActionNone, ActionComplete, ActionRefuse, ActionStore:
		return nil
	case ActionApply:
		return checkStored(v, step, WaitApply)
	case ActionUpdate:
		return errors.Join(checkDeletion(v, step), checkStored(v, step, WaitPod), checkUpdate(v.withoutAwaitingMemory(), step))
	case ActionRestart:
		return errors.Join(checkDeletion(v, step), checkRestart(v, step))
	case ActionRecreate:
		return errors.Join(checkDeletion(v, step), checkRecreate(v, step))
	}
	return fmt.Errorf("unknown action %q", step.Action)
}

// checkDeletion checks the invariants of every step that deletes a pod.
func checkDeletion(v View, step Step) error {
	switch pod := v.instance(step.Instance).Pod; {
	case v.Paused:
		return errors.New("the cluster is paused")
	case !pod.Exists || pod.Terminating:
		return fmt.Errorf("%s has no pod to delete", step.Instance)
	case slices.ContainsFunc(v.Instances, isTerminating):
		return errors.New("another pod is terminating")
	}
	return nil
}

func checkRecreate(v View, step Step) error {
	switch i := v.instance(step.Instance); {
	case v.SpecInvalid:
		return errors.New("the spec is invalid")
	case v.Bootstrapped && i.PVCTerminating:
		return fmt.Errorf("the data of %s would be deleted with its pod", i.Name)
	}
	return nil
}

func checkRestart(v View, step Step) error {
	if r := v.Request; r.ID == "" || r.Instance != step.Instance || r.PodUID != v.instance(step.Instance).Pod.UID {
		return fmt.Errorf("the restart of this pod of %s was not requested", step.Instance)
	}
	if v.Request.Expired() {
		return errors.New("the request has expired")
	}
	if step.Instance == v.Primary && len(v.Instances) == 1 {
		return errors.New("the primary has no replica")
	}
	for _, other := range v.Instances {
		if other.Name != step.Instance && (!other.Pod.Ready || !other.InSync) {
			return fmt.Errorf("%s is not Ready and in sync", other.Name)
		}
	}
	return nil
}

// checkStored checks that the stored progress announces a step for this very pod.
func checkStored(v View, step Step, want Wait) error {
	p := v.Update.Progress
	if p.WaitingFor != want || p.Instance != step.Instance || p.PodUID != v.instance(step.Instance).Pod.UID {
		return fmt.Errorf("the update of this pod of %s has not been stored", step.Instance)
	}
	return nil
}

func checkUpdate(v View, step Step) error {
	i, p := v.instance(step.Instance), v.Update.Progress
	switch {
	case v.Update.Template != i.InPlaceOf(p.Goal()):
		return errors.New("the pod template has another revision")
	case i.PVCTerminating && !mayDiscardData(v, p, i):
		return fmt.Errorf("the data of %s would be deleted with its pod", i.Name)
	case isDown(v, i):
		return nil
	case canSwitchOver(v, i):
		return errors.New("the primary role has not been moved")
	}
	if others := v.unreliableOthers(i.Name); len(others) > 0 {
		return fmt.Errorf("%s is not Ready and in sync", others[0].Name)
	}
	return nil
}
