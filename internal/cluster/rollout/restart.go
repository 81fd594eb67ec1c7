// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"time"
)

// RequestLifetime is how long a restart request is valid. Without a limit, a request that was left behind during an
// operator outage or a pause would restart a pod much later.
const RequestLifetime = 5 * time.Minute

const messageExpired = "the request is more than five minutes old or has no valid time; check the client's clock and send it again"

// Expired reports whether the request is too old. A time far in the future counts too, because it would extend the
// request's lifetime.
func (r Request) Expired() bool { return r.Age.Abs() > RequestLifetime }

// nextRequested answers the pending request. A request that is not safe now is refused rather than queued, so that it
// cannot take effect at a time when the user no longer expects it.
func nextRequested(v View) Step {
	r := v.Request
	i := v.instance(r.Instance)
	switch {
	case i.Name == "":
		return refuse(r.Instance, ReasonInvalidRequest, r.Instance, "the cluster has no such instance")
	case r.PodUID == "":
		return refuse(r.Instance, ReasonInvalidRequest, r.Instance, "the request does not contain the UID of the pod")
	case i.Pod.UID != r.PodUID || i.Pod.Terminating:
		return Step{Action: ActionComplete, Instance: r.Instance}
	case r.Expired():
		return refuse(r.Instance, ReasonExpired, r.Instance, messageExpired)
	case v.otherDisruption() != "":
		return refuse(r.Instance, ReasonBusy, r.Instance, v.otherDisruption())
	}
	if step, refused := Refusal(v, r.Instance); refused {
		return step
	}
	if !v.SpecInvalid && v.Update.TemplateError == "" && v.Update.Template != TemplateRevision(v) {
		return Step{} // the new pod would miss a change that was made just before the request
	}
	return Step{Action: ActionRestart, Instance: r.Instance, Reason: ReasonRequested}
}

// Refusal reports whether a restart of the named instance must be refused, and why. It reads only View.Primary, each
// instance's Name, InSync and FenceRequested, and each pod's Exists, Terminating and Ready.
func Refusal(v View, name string) (step Step, refused bool) {
	i := v.instance(name)
	others := slices.DeleteFunc(slices.Clone(v.Instances), func(o Instance) bool { return o.Name == name })
	if isFenced(i) {
		return refuse(name, ReasonFenced, name, name+" is fenced, and would stay fenced in a new pod"), true
	}
	if name == v.Primary && !slices.ContainsFunc(others, func(o Instance) bool { return o.InSync }) {
		const outage = " is the primary and no replica is in sync, so writes would stop until it is back"
		return refuse(name, ReasonNoReplicaInSync, name, name+outage), true
	}
	// Two instances that are down at once could be the only ones that hold an acknowledged write.
	for _, o := range others {
		if reason, state := unavailability(o); reason != "" {
			return refuse(name, reason, o.Name, o.Name+state+", and two instances are never restarted at once"), true
		}
	}
	switch {
	case !i.Pod.Exists:
		return refuse(name, ReasonNoPod, name, name+" has no pod"), true
	case i.Pod.Terminating:
		return refuse(name, ReasonNoPod, name, name+" is already restarting"), true
	}
	return Step{}, false
}

// unavailability returns why an instance blocks the restart of another one, or an empty reason.
func unavailability(i Instance) (reason Reason, state string) {
	switch {
	case isFenced(i):
		return ReasonOtherFenced, " is fenced"
	case !i.Pod.Ready:
		return ReasonOtherUnavailable, " is not Ready"
	case !i.InSync:
		return ReasonOtherUnavailable, " is not in sync yet"
	}
	return "", ""
}

// isFenced reports whether a fence request has taken effect, so that waiting for the instance would not help.
func isFenced(i Instance) bool { return i.FenceRequested && !i.InSync }

func refuse(instance string, reason Reason, blocker, message string) Step {
	return Step{Action: ActionRefuse, Instance: instance, Reason: reason, Blocker: blocker, Message: message}
}
