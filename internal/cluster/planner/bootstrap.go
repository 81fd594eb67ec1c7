// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"slices"
)

// bootstrap creates the initial data directory. Nothing is initialized while any volume of the cluster might hold
// data: a restored namespace, or a MySQLCluster recreated over retained volumes, must start with its data (HA rule
// B7).
func bootstrap(v View) (Decision, bool) {
	if v.HA.Bootstrapped {
		return Decision{}, false
	}
	if v.HA.Bootstrapping != "" {
		return bootstrapStep(v), true
	}
	if waiting := notKnownEmpty(v); len(waiting) > 0 {
		return waitFor(ReasonBootstrapWaiting, waiting), true
	}
	ha := v.HA.Clone()
	ha.ClusterUID = v.NewUID
	ha.Bootstrapping = v.Instances[0].Name
	ha.Epoch, ha.Following = 1, v.Spec.Follow || v.Standby
	ha.MinInSync = v.Spec.MinInSync
	ha.Step, ha.StepDeadline = stepBootstrap, v.Now.Add(bootstrapDeadline)
	return Decision{
		Reason:      ReasonBootstrapping,
		Because:     []string{"every volume of the cluster is empty"},
		Persist:     &ha,
		Available:   Of(false),
		Progressing: true,
	}, true
}

// bootstrapStep continues a bootstrap that is recorded in the status.
func bootstrapStep(v View) Decision {
	first, found := v.instance(v.HA.Bootstrapping)
	r, live := first.live()
	if !found || !live {
		return waitFor(ReasonBootstrapping, []string{first.whyNoReport()})
	}
	if m, ok := r.Marker.Get(); ok && m.Initialized {
		ha := v.HA.Clone()
		ha.Bootstrapped = true
		ha.Primary = first.Name
		ha.InSync = []Member{{Name: first.Name, Incarnation: m.Incarnation}}
		ha.MinInSync = v.Spec.MinInSync
		return Decision{
			Reason: ReasonBootstrapping, Because: []string{first.Name + " holds the initial data directory"},
			Persist: &ha, Available: Of(false), Progressing: true,
		}
	}
	if r.State != StateEmpty {
		return waitFor(ReasonBootstrapping, []string{fmt.Sprintf("%s is %s", first.Name, r.State)})
	}
	// Check again, because a volume may have returned since the bootstrap was recorded.
	if waiting := notKnownEmpty(v); len(waiting) > 0 {
		return waitFor(ReasonBootstrapWaiting, waiting)
	}
	d := waitFor(ReasonBootstrapping, []string{"initializing the data directory on " + first.Name})
	if r.Why != "" {
		d.Because = append(d.Because, first.Name+": "+r.Why)
	}
	d.Orders = []Order{{Kind: OrderInitialize, Instance: first.Name, Database: v.Spec.Database, Owner: v.Spec.Owner}}
	return d
}

// notKnownEmpty returns one message for each volume that has not been reported empty.
func notKnownEmpty(v View) []string {
	var waiting []string
	if len(v.Instances) == 0 {
		return []string{"no pod has been created yet; if this persists, see `kubectl describe statefulset`"}
	}
	for n, i := range v.Instances {
		r, live := i.live()
		switch {
		case live && r.State == StateEmpty:
		case live:
			waiting = append(waiting, fmt.Sprintf("%s is %s, not Empty%s", i.Name, r.State, detail(r.Why)))
		case i.Unbound && n > 0:
			// An unbound PVC has no volume and therefore no data. The first instance is still needed for the bootstrap.
		case i.Ordinal >= v.Spec.Replicas:
			waiting = append(waiting, i.whyPVCWithoutPod())
		default:
			waiting = append(waiting, i.whyNoReport())
		}
	}
	slices.Sort(waiting)
	return waiting
}

// waitFor returns a decision to do nothing yet.
func waitFor(reason Reason, facts []string) Decision {
	return Decision{Reason: reason, Because: facts, Wait: requeueInterval, Available: Of(false), Progressing: true}
}

// refuse returns a decision to do nothing until the user has fixed what the facts describe.
func refuse(reason Reason, facts []string) Decision {
	return Decision{Reason: reason, Because: facts, Wait: requeueInterval, Available: Of(false)}
}

func detail(why string) string {
	if why == "" {
		return ""
	}
	return ": " + why
}
