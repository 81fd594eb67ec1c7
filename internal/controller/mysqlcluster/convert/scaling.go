// SPDX-License-Identifier: Apache-2.0

package convert

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
)

// ScalingToState converts status.scaling, which may be nil.
func ScalingToState(status *mysqlv1.ScalingStatus) scaling.State {
	if status == nil {
		return scaling.State{}
	}
	out := scaling.State{
		Phase: scaling.Phase(status.Step), Replicas: int(status.Replicas), Surge: status.Surge,
		Instance: status.Instance, VolumeUID: status.VolumeUID, Retain: status.Retain,
	}
	if status.StepTime != nil {
		out.Since = status.StepTime.Time
	}
	if status.ClosedGTIDSet != nil {
		out.Closed, out.ClosedGTIDs = true, *status.ClosedGTIDSet
	}
	if s := status.Storage; s != nil {
		out.Storage = scaling.Storage{
			Size: s.SizeBytes, Class: s.StorageClassName, ShrinkFrom: s.ShrinkFromBytes,
			ClassChanged: s.ClassChanged, Generation: s.Generation,
		}
	}
	return out
}

// ScalingFromState converts a state to status.scaling.
func ScalingFromState(state scaling.State) *mysqlv1.ScalingStatus {
	s := state.Storage
	out := &mysqlv1.ScalingStatus{
		Step: mysqlv1.ScalingStep(state.Phase), Surge: state.Surge,
		Replicas: int32(state.Replicas), //nolint:gosec // at most 9
		Instance: state.Instance, VolumeUID: state.VolumeUID, Retain: state.Retain,
		Storage: &mysqlv1.ScalingStorageStatus{
			SizeBytes: s.Size, StorageClassName: s.Class, ShrinkFromBytes: s.ShrinkFrom,
			ClassChanged: s.ClassChanged, Generation: s.Generation,
		},
	}
	if !state.Since.IsZero() {
		out.StepTime = new(metav1.NewTime(state.Since))
	}
	if state.Closed {
		out.ClosedGTIDSet = &state.ClosedGTIDs
	}
	return out
}
