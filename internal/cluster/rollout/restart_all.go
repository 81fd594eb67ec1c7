// SPDX-License-Identifier: Apache-2.0

package rollout

// maxRequestID is the length limit of status.rollout.restartRequest. A longer ID could not be stored.
const maxRequestID = 64

// restartAllRefusal returns why the pending request to restart all instances is refused, or "". Like a request for one
// instance, it is not queued.
func restartAllRefusal(v View) string {
	r, p := v.Request, v.Update.Progress
	switch {
	case r.Expired():
		return messageExpired
	case len(r.ID) > maxRequestID:
		return "the ID of the request has more than 64 characters"
	case v.SpecInvalid:
		return "the spec is invalid"
	case p.LastGood == "":
		return "the cluster has not accepted writes yet"
	case r.Retry && p.Phase != PhaseRolledBack:
		return "no change has been rolled back, or the rollback has not finished"
	case v.otherDisruption() != "":
		return v.otherDisruption()
	}
	for _, i := range v.Instances {
		if reason, state := unavailability(i); reason != "" && !r.Retry {
			return i.Name + state + ", and a rolling restart needs a healthy cluster"
		}
	}
	return ""
}

// acceptRestartAll records the pods to restart. A retry restarts only those that the failed revision requires.
func acceptRestartAll(v View, p Progress) Progress {
	p.RestartRequest, p.Requested, p.RestartPods = v.Request.ID, true, nil
	if v.Request.Retry {
		p.Failed, p.Failure = "", ""
	} else {
		for _, i := range v.Instances {
			p.RestartPods = append(p.RestartPods, i.Pod.UID)
		}
	}
	p.Manager = requestedManagerUpdate(p)
	switch {
	case p.Failed != "":
		p.Phase = PhaseUpdating
	case p.isAtRest():
		p.Phase = PhasePending
	}
	return p.released()
}

// answerRestartAll removes a request to restart all instances. One that can be accepted has been stored already.
func answerRestartAll(v View) Step {
	if v.Request.ID == v.Update.Progress.RestartRequest {
		return Step{Action: ActionComplete}
	}
	return refuse("", ReasonBusy, "", restartAllRefusal(v))
}

// otherDisruption describes the voluntary disruption that is in progress, or returns "". A stalled update does not
// count, because a restart may be what it needs.
func (v View) otherDisruption() string {
	switch u := v.Update; {
	case u.Refusal != "":
		return u.Refusal
	case u.Progress.Instance != "" && !u.Progress.Stalled:
		return "a rolling update is in progress"
	}
	return v.Update.Busy
}
