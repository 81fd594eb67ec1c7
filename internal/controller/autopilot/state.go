// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// maxText is the length limit of messages and evidence in the API's validation markers.
const maxText = 1024

// Keys of status.autopilot.action.before.
const (
	beforeInstance = "instance"
	beforeTraffic  = "traffic"
	beforeCost     = "cost"
)

// readState converts the status. It drops each applied value whose field in the spec has been edited.
func readState(stored mysqlv1.AutopilotStatus, readReplicas int32, resources corev1.ResourceRequirements) rules.State {
	s := rules.State{
		Applied: readApplied(stored, readReplicas, resources), Action: readAction(stored.Action),
		CooldownUntil: map[rules.Job]time.Time{}, LastAction: map[rules.Job]time.Time{}, Last: map[rules.Job]rules.Record{},
	}
	if headroom := stored.Applied.MemoryHeadroom; headroom != nil {
		s.Headroom = headroom.Value()
	}
	if trial := stored.Applied.MemoryOnTrial; trial != nil {
		s.OnTrial = trial.Value()
	}
	for job, t := range stored.CooldownUntil {
		s.CooldownUntil[rules.Job(job)] = t.Time
	}
	for job, t := range stored.LastActionTime {
		s.LastAction[rules.Job(job)] = t.Time
	}
	for _, r := range stored.History {
		s.Last[rules.Job(r.Job)] = rules.Record{Change: readChange(r.AutopilotChange), Result: rules.Result(r.Result), Time: r.Time.Time}
	}
	for _, r := range stored.Recommendations {
		s.Recommended = append(s.Recommended, rules.Reason(r.Reason))
	}
	return s
}

func readApplied(stored mysqlv1.AutopilotStatus, readReplicas int32, resources corev1.ResourceRequirements) map[rules.Job]int64 {
	applied := map[rules.Job]int64{}
	if count := stored.Applied.ReadReplicas; count != nil && ptr.Deref(stored.Basis.ReadReplicas, 0) == readReplicas {
		applied[rules.ReadReplicas] = int64(*count)
	}
	for job, name := range resourceOf() {
		size := resize.Size(stored.Applied.Resources, name)
		if size > 0 && equality.Semantic.DeepEqual(only(stored.Basis.Resources, name), only(resources, name)) {
			applied[job] = size
		}
	}
	if bytes, ok := mycnf.ParseNumber(stored.Applied.Settings[keyRedoLog]); ok {
		applied[rules.Tuning] = bytes
	}
	return applied
}

func readAction(a *mysqlv1.AutopilotAction) *rules.Action {
	if a == nil {
		return nil
	}
	traffic, _ := strconv.ParseFloat(a.Before[beforeTraffic], 64)
	cost, _ := strconv.ParseFloat(a.Before[beforeCost], 64)
	return &rules.Action{
		Change: readChange(a.AutopilotChange), Phase: rules.Phase(a.Phase), Deadline: a.Deadline.Time,
		Before: rules.Measurement{Instance: a.Before[beforeInstance], Traffic: traffic, Cost: cost},
	}
}

func readChange(c mysqlv1.AutopilotChange) rules.Change {
	out := rules.Change{
		Job: rules.Job(c.Job), Reason: rules.Reason(c.Reason), Evidence: c.Evidence, Start: c.StartTime.Time, Message: c.Message,
	}
	if out.Job == rules.Placement {
		out.Source, out.Target = c.From, c.To
	} else {
		out.From, out.To = rules.ParseValue(c.From), rules.ParseValue(c.To)
	}
	return out
}

// stateStatus converts a state to the status, without the recommendations and the history.
func (s *scope) stateStatus(state rules.State) mysqlv1.AutopilotStatus {
	out := mysqlv1.AutopilotStatus{
		Action: actionStatus(state.Action), CooldownUntil: map[string]metav1.Time{}, LastActionTime: map[string]metav1.MicroTime{},
	}
	if count, applied := state.Applied[rules.ReadReplicas]; applied {
		out.Applied.ReadReplicas, out.Basis.ReadReplicas = new(int32(count)), new(s.cluster.Spec.ReadReplicas) //nolint:gosec // at most 8
	}
	var resized []corev1.ResourceName
	for job, name := range resourceOf() {
		if state.Applied[job] > 0 {
			resized = append(resized, name)
		}
	}
	spec := s.goal.Spec.Resources
	out.Applied.Resources, out.Basis.Resources = only(effectiveResources(spec, state), resized...), only(spec, resized...)
	if state.Headroom > 0 {
		out.Applied.MemoryHeadroom = resource.NewQuantity(state.Headroom, resource.BinarySI)
	}
	if state.OnTrial > 0 {
		out.Applied.MemoryOnTrial = resource.NewQuantity(state.OnTrial, resource.BinarySI)
	}
	out.Applied.Settings = appliedSettings(state)
	for job, t := range state.CooldownUntil {
		out.CooldownUntil[string(job)] = metav1.NewTime(t)
	}
	for job, t := range state.LastAction {
		out.LastActionTime[string(job)] = metav1.NewMicroTime(t)
	}
	return out
}

func appliedSettings(state rules.State) map[string]string {
	if bytes, applied := state.Applied[rules.Tuning]; applied {
		return map[string]string{keyRedoLog: mycnf.FormatSize(bytes)}
	}
	return nil
}

func actionStatus(a *rules.Action) *mysqlv1.AutopilotAction {
	if a == nil {
		return nil
	}
	out := &mysqlv1.AutopilotAction{
		AutopilotChange: changeStatus(a.Change), Phase: mysqlv1.AutopilotPhase(a.Phase), Deadline: metav1.NewTime(a.Deadline),
	}
	if a.Before != (rules.Measurement{}) {
		const digits = 6
		out.Before = map[string]string{
			beforeInstance: a.Before.Instance,
			beforeTraffic:  strconv.FormatFloat(a.Before.Traffic, 'g', digits, 64),
			beforeCost:     strconv.FormatFloat(a.Before.Cost, 'g', digits, 64),
		}
	}
	return out
}

func changeStatus(c rules.Change) mysqlv1.AutopilotChange {
	from, to := c.Values()
	return mysqlv1.AutopilotChange{
		Job: mysqlv1.AutopilotJob(c.Job), Reason: string(c.Reason), From: from, To: to, StartTime: metav1.NewTime(c.Start),
		Evidence: kube.Truncate(c.Evidence, maxText), Message: kube.Truncate(c.Message, maxText),
	}
}

func recordStatus(r *rules.Record) mysqlv1.AutopilotRecord {
	return mysqlv1.AutopilotRecord{
		AutopilotChange: changeStatus(r.Change), Result: mysqlv1.AutopilotResult(r.Result), Time: metav1.NewTime(r.Time),
	}
}
