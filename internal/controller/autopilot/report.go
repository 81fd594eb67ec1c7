// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/advice"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// maxListed is the length limit of the recommendations in the API's validation markers.
const maxListed = 10

// report stores a decision if it changes the status, by compare-and-swap, and only then announces it.
func (r *Reconciler) report(ctx context.Context, s *scope, d rules.Decision, found advice.Result) error {
	updated := s.cluster.DeepCopy()
	updated.Status.Autopilot = s.status(d, found)
	moved := r.moveStorage(ctx, s, updated.Status.Autopilot)
	s.setCondition(updated, found.Condition)
	r.export(s, d, found)
	if equality.Semantic.DeepEqual(s.cluster.Status, updated.Status) {
		return nil
	}
	if err := kube.StoreStatus(ctx, r.Client, naming.OwnerAutopilot, s.cluster, updated); err != nil {
		return err
	}
	r.announceActions(s, d, found.Kills, moved)
	r.Events.Publish(s.cluster, s.findingEvents(updated))
	return nil
}

// status returns status.autopilot, which is nil while there is nothing to say.
func (s *scope) status(d rules.Decision, found advice.Result) *mysqlv1.AutopilotStatus {
	out := s.stateStatus(d.State)
	s.setClass(&out, resources.AppliedStorageClass(s.cluster))
	out.GuardStopped, out.Indexes = found.GuardStopped, s.stored().Indexes
	out.Recommendations = append(s.recommendations(d.Recommendations), found.Recommendations...)
	out.Recommendations = out.Recommendations[:min(len(out.Recommendations), maxListed)]
	out.History = slices.Concat(s.stored().History, found.Kills)
	if d.Finished != nil {
		out.History = append(out.History, recordStatus(d.Finished))
	}
	out.History = advice.TrimHistory(out.History)
	if equality.Semantic.DeepEqual(out, mysqlv1.AutopilotStatus{}) {
		return nil
	}
	return &out
}

// setCondition sets or removes PerformanceNormal. A new cluster gets it once it is Ready, so that the write does not
// compete with those of its bootstrap.
func (s *scope) setCondition(c *mysqlv1.MySQLCluster, next *metav1.Condition) {
	const name = mysqlv1.ConditionPerformanceNormal
	stored := meta.FindStatusCondition(c.Status.Conditions, string(name))
	switch {
	case next == nil:
		meta.RemoveStatusCondition(&c.Status.Conditions, string(name))
	case stored == nil && !isTrue(c, mysqlv1.ConditionReady):
	default:
		// kube.SetCondition sorts the list. The others must keep their order, or it would be written again and again.
		var own []metav1.Condition
		if stored != nil {
			own = append(own, *stored)
		}
		wanted := kube.Condition{Type: name, Status: next.Status, Reason: mysqlv1.Reason(next.Reason), Message: next.Message}
		meta.SetStatusCondition(&c.Status.Conditions, kube.SetCondition(own, wanted, c.Generation, s.now)[0])
	}
}

func (s *scope) metricsName() metrics.Cluster {
	return metrics.Cluster{Namespace: s.cluster.Namespace, Name: s.cluster.Name}
}

func (r *Reconciler) export(s *scope, d rules.Decision, found advice.Result) {
	state := metrics.AutopilotState{AtBound: map[string]bool{}, GuardStopped: found.GuardStopped, PerformanceAbnormal: found.Abnormal}
	state.AutoIncrementUsed = advice.AutoIncrementUsed(s.reports())
	var acting []string
	for _, job := range rules.Jobs() {
		state.AtBound[string(job)] = slices.Contains(d.AtBound, job)
		acting = append(acting, string(job))
	}
	r.Metrics.Observe(s.metricsName(), state)
	if !s.policy.Auto {
		return // most clusters never act, and need none of these series
	}
	for _, job := range append(acting, string(mysqlv1.JobGuard)) {
		for _, result := range []rules.Result{rules.Kept, rules.Reverted, rules.Inconclusive, rules.Failed} {
			r.Metrics.Actions(s.metricsName(), job, string(result))
		}
	}
}

// announceActions records an event and an audit record for each step of an action.
func (r *Reconciler) announceActions(s *scope, d rules.Decision, kills []mysqlv1.AutopilotRecord, moved *mysqlv1.AutopilotRecord) {
	var list []events.Event
	defer func() { r.Events.Publish(s.cluster, list) }()
	announce := func(e events.Event, c mysqlv1.AutopilotChange) {
		list = append(list, e)
		action := audit.Action{
			Name: string(e.Reason), From: c.From, To: c.To, Reason: e.Note,
			Key: fmt.Sprintln(c.Job, c.StartTime.UTC().Format(time.RFC3339), c.From, c.To, c.Evidence),
		}
		if c.Job == mysqlv1.JobGuard {
			action.Instance, action.From = c.From, ""
		}
		r.Audit.Action(s.cluster, action)
	}
	count := func(record mysqlv1.AutopilotRecord) {
		r.Metrics.Actions(s.metricsName(), string(record.Job), string(record.Result)).Inc()
	}
	if moved != nil {
		announce(events.AutopilotStarted(moved.AutopilotChange), moved.AutopilotChange)
		count(*moved)
	}
	for _, kill := range kills {
		announce(events.SessionInterrupted(kill), kill.AutopilotChange)
		count(kill)
	}
	if d.Finished != nil {
		record := recordStatus(d.Finished)
		announce(events.AutopilotFinished(record), record.AutopilotChange)
		count(record)
	}
	if a := actionStatus(d.State.Action); d.Started {
		announce(events.AutopilotStarted(a.AutopilotChange), a.AutopilotChange)
	} else if d.Reverting {
		announce(events.AutopilotReverting(a.AutopilotChange), a.AutopilotChange)
	}
}

// findingEvents returns the events for new recommendations, and for performance that became abnormal or normal again.
func (s *scope) findingEvents(updated *mysqlv1.MySQLCluster) []events.Event {
	var out []events.Event
	if status := updated.Status.Autopilot; status != nil {
		for _, r := range status.Recommendations {
			if !slices.ContainsFunc(s.stored().Recommendations, sameAs(r)) {
				out = append(out, events.AutopilotRecommends(r))
			}
		}
	}
	const name = mysqlv1.ConditionPerformanceNormal
	wasAbnormal := meta.IsStatusConditionFalse(s.cluster.Status.Conditions, string(name))
	switch c := meta.FindStatusCondition(updated.Status.Conditions, string(name)); {
	case c == nil:
	case c.Status == metav1.ConditionFalse && !wasAbnormal:
		out = append(out, events.ConditionFalse(name, mysqlv1.Reason(c.Reason), c.Message))
	case c.Status == metav1.ConditionTrue && wasAbnormal:
		out = append(out, events.ConditionTrue(name, mysqlv1.Reason(c.Reason), c.Message))
	}
	return out
}
