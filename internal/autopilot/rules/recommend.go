// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
)

// recommend lists the increases that are needed but not being made, and the recent ones that did not work.
func (v *view) recommend(d *Decision) {
	// Each new attempt is pending for a moment, which must not withdraw the recommendation.
	if v.state.Action == nil && (v.Pods.Obstacle != "" || v.Pods.Pending != "" && v.recommended(NotApplied)) {
		d.add(Recommendation{
			Reason: NotApplied, Evidence: v.Pods.Obstacle,
			Message: "An instance does not have the size or settings in status.autopilot.applied. Remove the obstacle, or change spec.autopilot.",
		})
	}
	for _, job := range Jobs() {
		if a := v.state.Action; (a == nil || a.Job != job) && !v.recommendAfterFailure(d, job) {
			v.recommendIncrease(d, v.needed(job))
		}
	}
	if v.state.Action == nil {
		v.recommendIncrease(d, afterOutOfMemory(v))
	}
}

func (d *Decision) add(r Recommendation) { d.Recommendations = append(d.Recommendations, r) }

// needed returns the increase that a job's signals call for, or still justify if it has been recommended.
func (v *view) needed(job Job) *Action {
	a := rulesOf(job).grow(v)
	if a != nil || len(v.state.Recommended) == 0 {
		return a
	}
	lenient := *v
	lenient.share = standingShare
	if a = rulesOf(job).grow(&lenient); a != nil && v.recommended(a.Reason) {
		return a
	}
	return nil
}

// recommendAfterFailure reports an increase that was reverted or has failed, for as long as its job cools down.
func (v *view) recommendAfterFailure(d *Decision, job Job) bool {
	last := v.state.Last[job]
	reason := ChangeReverted
	if last.Result == Failed {
		reason = ChangeFailed
	} else if last.Result != Reverted {
		return false
	}
	if last.Reason.IsReduction() || !v.coolingDown(job) {
		return false
	}
	from, to := last.Values()
	d.add(Recommendation{
		Job: job, Reason: reason, Evidence: last.Evidence,
		Message: fmt.Sprintf("The change from %s to %s did not work: %s.", from, to, last.Message),
	})
	if job == Placement || v.permitted(job) && v.needed(job) != nil {
		d.AtBound = append(d.AtBound, job)
	}
	return true
}

func (v *view) recommendIncrease(d *Decision, a *Action) {
	if a == nil {
		return
	}
	r, wanted := Recommendation{Job: a.Job, Reason: a.Reason, Evidence: a.Evidence}, a.To
	switch room := v.bound(a); {
	case a.Reason == BufferPoolMisses && v.policy.PoolFixed:
		r.Message = "Raise innodb_buffer_pool_size in spec.mysql together with the memory, or remove the setting."
	case !room:
		r.Message, r.RaiseBound = v.atBound(a)
		if r.RaiseBound {
			r.To = wanted
		}
		if v.permitted(a.Job) {
			d.AtBound = append(d.AtBound, a.Job)
		}
	case a.Job == Tuning && !hasSpace(v, a):
		r.Message = "A volume has no room for a larger redo log. Raise spec.storage.size."
	case v.permitted(a.Job):
		r.Message = describe(a) + " The autopilot has not done so, because " + cmp.Or(v.whyWaiting(a), "the need has not lasted for a whole window") + "."
	default:
		r.Message, r.To, r.Target = describe(a), a.To, a.Target
	}
	d.add(r)
}

// maxReadReplicas is the API's limit.
const maxReadReplicas = 8

// atBound says what to do when a job cannot go further, and whether a higher bound in spec.autopilot would help.
func (v *view) atBound(a *Action) (message string, raise bool) {
	switch {
	case a.Reason == AllDisksSlow:
		return "Move the cluster to a faster StorageClass with spec.storage.storageClassName.", false
	case a.Job == Placement:
		return "No in-sync replica on another node can take over. Check the primary's volume, or add an instance.", false
	case a.Job == Tuning:
		return "The redo log is limited to a tenth of the volume and 16Gi. Raise spec.storage.size, or use faster volumes.", false
	case a.Job == ReadReplicas && a.From >= maxReadReplicas:
		return "The cluster has the most read replicas possible. Give the instances more CPU.", false
	case a.Job == ReadReplicas:
		return "Raise spec.autopilot.reads.maxReplicas.", true
	}
	return fmt.Sprintf("Raise spec.autopilot.resources.max: %s is at its maximum of %s.", a.Job, a.Job.Format(a.From)), true
}

func describe(a *Action) string {
	from, to := a.Values()
	what := map[Job]string{
		ReadReplicas: "Raise the number of read replicas", CPU: "Raise the CPU", Memory: "Raise the memory",
		Tuning: "Raise innodb_redo_log_capacity", Placement: "Switch over",
	}[a.Job]
	return fmt.Sprintf("%s from %s to %s.", what, from, to)
}
