// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// withScaling adds scale-in, volume replacement, hibernation and deletion protection to the conditions.
func (s *scope) withScaling(list []kube.Condition) []kube.Condition {
	for n, c := range list {
		list[n] = s.withProtection(s.withHibernation(withScalingProgress(c, s.found.scaling)))
	}
	known := meta.FindStatusCondition(s.cluster.Status.Conditions, string(mysqlv1.ConditionHibernated)) != nil
	if known || s.cluster.Spec.Hibernate {
		list = append(list, s.hibernatedCondition())
	}
	return list
}

// withScalingProgress reports a scale-in or a replacement, unless the condition reports a problem or another change.
func withScalingProgress(c kube.Condition, step scaling.Step) kube.Condition {
	moves := step.Reason == scaling.ReasonScalingIn || step.Reason == scaling.ReasonReplacingVolumes
	if !moves && step.Reason != scaling.ReasonStorageChangeRefused {
		return c
	}
	out := kube.Condition{Type: c.Type, Status: metav1.ConditionFalse, Reason: mysqlv1.Reason(step.Reason), Message: step.Message}
	switch {
	case c.Type == mysqlv1.ConditionUpToDate && givesWayToScaling(c):
		return out
	case c.Type == mysqlv1.ConditionUpToDate && !moves: // an update may be waiting for the refused replacement
		c.Message += "; " + step.Message
	case c.Type == mysqlv1.ConditionProgressing && moves &&
		slices.Contains([]mysqlv1.Reason{mysqlv1.ReasonSteady, mysqlv1.Reason(planner.ReasonInstanceFenced)}, c.Reason):
		out.Status = metav1.ConditionTrue
		return out
	}
	return c
}

func givesWayToScaling(upToDate kube.Condition) bool {
	return upToDate.Status != metav1.ConditionFalse ||
		upToDate.Reason == mysqlv1.ReasonRestartPending || upToDate.Reason == mysqlv1.ReasonChangeInProgress
}

// hibernationReason returns the reason for a phase of hibernation, or "" for any other phase.
func hibernationReason(state scaling.State) mysqlv1.Reason {
	switch {
	case state.Phase == scaling.Hibernated:
		return mysqlv1.ReasonHibernated
	case state.Phase == scaling.Waking:
		return mysqlv1.ReasonWaking
	case state.Hibernates():
		return mysqlv1.ReasonHibernating
	}
	return ""
}

// withHibernation keeps instances that are down on purpose from being reported as a failure.
func (s *scope) withHibernation(c kube.Condition) kube.Condition {
	reason := hibernationReason(s.scalingState())
	switch {
	case reason == "":
	case c.Type == mysqlv1.ConditionDegraded && c.Reason == mysqlv1.ReasonInstancesNotReady:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, reason, "the instances are stopped or starting because of spec.hibernate"
	case (c.Type == mysqlv1.ConditionAvailable || c.Type == mysqlv1.ConditionReady) && c.Status != metav1.ConditionTrue &&
		!needsUserAction(c.Reason) && c.Reason != mysqlv1.ReasonDeleting:
		c.Status, c.Reason = metav1.ConditionFalse, reason
	}
	return c
}

func (s *scope) hibernatedCondition() kube.Condition {
	c := kube.Condition{
		Type: mysqlv1.ConditionHibernated, Status: metav1.ConditionFalse,
		Reason: hibernationReason(s.scalingState()), Message: s.found.scaling.Message,
	}
	switch {
	case c.Reason == mysqlv1.ReasonHibernated:
		c.Status = metav1.ConditionTrue
	case c.Reason == "" && s.cluster.Spec.Hibernate:
		c.Reason = mysqlv1.ReasonHibernationBlocked
	case c.Reason == "":
		c.Reason, c.Message = mysqlv1.ReasonAwake, "spec.hibernate is false"
	}
	c.Message = cmp.Or(c.Message, "the cluster is paused or is being reconciled")
	return c
}

// scalingPhase returns status.phase, which names the steps of hibernation.
func (s *scope) scalingPhase(phase string) string {
	if reason := hibernationReason(s.scalingState()); reason != "" && s.found.deleting == "" {
		return string(reason)
	}
	return phase
}

// isRequested reports whether a condition is False because of a change that the user asked for. That has its own
// events and is no cause for a warning.
func isRequested(reason mysqlv1.Reason) bool {
	return slices.Contains([]mysqlv1.Reason{
		mysqlv1.ReasonScalingIn, mysqlv1.ReasonReplacingVolumes,
		mysqlv1.ReasonHibernating, mysqlv1.ReasonHibernated, mysqlv1.ReasonWaking,
	}, reason)
}
