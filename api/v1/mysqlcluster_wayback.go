// SPDX-License-Identifier: Apache-2.0

package v1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ConditionWayBack indicates whether the last upgrade to another MySQL series can be undone with every write. It
// appears with the upgrade's switchover, and does not affect Ready.
//   - True: an in-sync replica has the earlier series. The message says until when. Reason WayBackKept.
//   - False: reason WayBackInterrupted, WayBackEnded or Returned.
const ConditionWayBack ConditionType = "WayBack"

// Reasons of WayBack.
const (
	// ReasonWayBackKept means that reverting the version returns to the earlier series.
	ReasonWayBackKept Reason = "WayBackKept"
	// ReasonWayBackInterrupted means that the replica with the earlier series is not in sync, or reports a problem.
	ReasonWayBackInterrupted Reason = "WayBackInterrupted"
	// ReasonWayBackEnded means that the upgrade is final. The message gives the cause. Only a restore gives the earlier
	// series again.
	ReasonWayBackEnded Reason = "WayBackEnded"
	// ReasonReturned means that the primary has the earlier series again. After a failover, the upgrade is repeated unless
	// you revert the version.
	ReasonReturned Reason = "Returned"
)

// DefaultWayBack is the default of updateStrategy.wayBack.
const DefaultWayBack = 24 * time.Hour

// WayBackStatus is the state of the replica that keeps the earlier series after an upgrade.
type WayBackStatus struct {
	// series is the earlier series, for as long as the version can be reverted to it.
	// +kubebuilder:validation:MaxLength=8
	// +optional
	Series string `json:"series,omitempty"`

	// instance is the replica, until it has been upgraded too.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Instance string `json:"instance,omitempty"`

	// fromRevision is the revision before the upgrade.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	FromRevision string `json:"fromRevision,omitempty"`

	// toRevision is the revision of the upgrade.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ToRevision string `json:"toRevision,omitempty"`

	// startTime is when the primary got the later series.
	// +optional
	StartTime metav1.Time `json:"startTime,omitzero"`

	// ended is why there is no way back any more.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Ended string `json:"ended,omitempty"`

	// returned is true if the primary has got the earlier series again.
	// +optional
	Returned bool `json:"returned,omitempty"`
}

// WayBack returns the state of the way back while it exists, and otherwise the zero value.
func (s *MySQLClusterStatus) WayBack() WayBackStatus {
	if s.Rollout == nil || s.Rollout.WayBack == nil || s.Rollout.WayBack.Series == "" {
		return WayBackStatus{}
	}
	return *s.Rollout.WayBack
}

// InstanceBehind returns the replica of a way back until it has been upgraded, also after the end, or "".
func (s *MySQLClusterStatus) InstanceBehind() string {
	if s.Rollout == nil || s.Rollout.WayBack == nil {
		return ""
	}
	return s.Rollout.WayBack.Instance
}

// WayBackPeriod returns wayBack with its default.
func (s *UpdateStrategySpec) WayBackPeriod() time.Duration {
	if s.WayBack == nil {
		return DefaultWayBack
	}
	return s.WayBack.Duration
}
