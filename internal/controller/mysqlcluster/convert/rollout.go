// SPDX-License-Identifier: Apache-2.0

package convert

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// MaxRolloutText is the length limit of the texts in status.rollout, in the API's validation markers.
const MaxRolloutText = 2048

// Progress converts status.rollout, which may be nil.
func Progress(s *mysqlv1.RolloutStatus) rollout.Progress {
	if s == nil {
		return rollout.Progress{}
	}
	return rollout.Progress{
		Revision: s.Revision, LastGood: s.LastGoodRevision, Failed: s.FailedRevision,
		Failure: s.Failure, Warning: s.Warning, Phase: rollout.Phase(s.Phase), Pending: s.PendingInstances,
		RestartRequest: s.RestartRequest, Requested: s.Requested, RestartPods: s.RestartPods,
		Manager: managerUpdate(s.OperatorUpgrade), WayBack: wayBack(s.WayBack),
		WaitingFor: rollout.Wait(s.WaitingFor), Message: s.Message, Stalled: s.Stalled,
		Instance: s.Instance, PodUID: s.PodUID, Deadline: s.Deadline.Time, SoakEnd: s.SoakEnd.Time,
	}
}

// RolloutStatus converts the progress of an update. The caller adds the content of the revisions.
func RolloutStatus(p rollout.Progress) *mysqlv1.RolloutStatus {
	return &mysqlv1.RolloutStatus{
		Revision: p.Revision, LastGoodRevision: p.LastGood, FailedRevision: p.Failed,
		Failure: kube.Truncate(p.Failure, MaxRolloutText), Phase: mysqlv1.RolloutPhase(p.Phase), PendingInstances: p.Pending,
		RestartRequest: p.RestartRequest, Requested: p.Requested, RestartPods: p.RestartPods,
		Warning:    kube.Truncate(p.Warning, MaxRolloutText),
		WaitingFor: mysqlv1.RolloutWait(p.WaitingFor), Message: kube.Truncate(p.Message, MaxRolloutText), Stalled: p.Stalled,
		Instance: p.Instance, PodUID: p.PodUID, Deadline: metav1.NewTime(p.Deadline), SoakEnd: metav1.NewTime(p.SoakEnd),
		OperatorUpgrade: operatorUpgradeStatus(p.Manager), WayBack: wayBackStatus(p.WayBack),
	}
}

func wayBack(s *mysqlv1.WayBackStatus) rollout.WayBack {
	if s == nil {
		return rollout.WayBack{}
	}
	return rollout.WayBack{
		Series: s.Series, Instance: s.Instance, From: s.FromRevision, To: s.ToRevision, Start: s.StartTime.Time, Ended: s.Ended, Returned: s.Returned,
	}
}

func wayBackStatus(w rollout.WayBack) *mysqlv1.WayBackStatus {
	if w.To == "" {
		return nil
	}
	return &mysqlv1.WayBackStatus{
		Series: w.Series, Instance: w.Instance, FromRevision: w.From, ToRevision: w.To, StartTime: metav1.NewTime(w.Start),
		Ended: kube.Truncate(w.Ended, MaxRolloutText), Returned: w.Returned,
	}
}

func managerUpdate(s *mysqlv1.OperatorUpgradeStatus) rollout.ManagerUpdate {
	if s == nil {
		return rollout.ManagerUpdate{}
	}
	return rollout.ManagerUpdate{
		Image: s.Image, Previous: s.PreviousImage, Pods: s.Pods, Failure: s.Failure,
		AdmittedUntil: s.AdmittedUntil.Time, StoppedBy: s.StoppedBy,
	}
}

func operatorUpgradeStatus(m rollout.ManagerUpdate) *mysqlv1.OperatorUpgradeStatus {
	if m.Image == "" {
		return nil
	}
	return &mysqlv1.OperatorUpgradeStatus{
		Image: m.Image, PreviousImage: m.Previous, Pods: m.Pods, Failure: kube.Truncate(m.Failure, MaxRolloutText),
		AdmittedUntil: metav1.NewTime(m.AdmittedUntil), StoppedBy: m.StoppedBy,
	}
}
