// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// A PVC for an existing volume or a snapshot looks like a new one until it is bound.
func TestClaimThatWillHoldDataIsNotEmpty(t *testing.T) {
	tests := map[string]struct {
		change func(*corev1.PersistentVolumeClaim)
		want   planner.Reason
	}{
		"a new claim":        {func(*corev1.PersistentVolumeClaim) {}, planner.ReasonBootstrapping},
		"for a given volume": {func(c *corev1.PersistentVolumeClaim) { c.Spec.VolumeName = "pv-of-before" }, planner.ReasonBootstrapWaiting},
		"from a snapshot": {func(c *corev1.PersistentVolumeClaim) {
			c.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "VolumeSnapshot", Name: "of-before"}
		}, planner.ReasonBootstrapWaiting},
		"from another claim": {func(c *corev1.PersistentVolumeClaim) {
			c.Spec.DataSourceRef = &corev1.TypedObjectReference{Kind: "PersistentVolumeClaim", Name: "of-before"}
		}, planner.ReasonBootstrapWaiting},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			claim := &corev1.PersistentVolumeClaim{Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}}
			test.change(claim)
			s := onNode(time.Time{})
			s.claims = map[string]*corev1.PersistentVolumeClaim{"c-1": claim}
			v := planner.View{Spec: planner.Spec{Replicas: 2, MinInSync: 2}, Instances: []planner.Instance{
				{Name: "c-0", PVC: true, Pod: true, Report: planner.Of(planner.Report{State: planner.StateEmpty})},
				viewInstance(s, "c-1"),
			}}
			if d := planner.Plan(v); d.Reason != test.want {
				t.Errorf("the decision is %s %q, want %s", d.Reason, d.Because, test.want)
			}
		})
	}
}
