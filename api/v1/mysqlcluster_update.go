// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// UpdateStrategySpec configures how changes to the spec are applied to running instances.
type UpdateStrategySpec struct {
	// mode is Automatic (the default), which updates the instances one at a time and rolls back a change that fails, or
	// Manual, which applies a change only when the user restarts the instances. See docs/updates.md.
	// +optional
	Mode UpdateMode `json:"mode,omitempty"`

	// operatorUpgrade is Manual (the default), which leaves the restart after an operator upgrade to the user, or
	// Automatic, which makes it a rolling update, for a few clusters at a time. See docs/upgrades.md.
	// +optional
	OperatorUpgrade UpdateMode `json:"operatorUpgrade,omitempty"`

	// primary is Switchover (the default), which moves the primary role to an updated replica, or Supervised, which
	// waits for the user to promote one.
	// +optional
	Primary PrimaryUpdate `json:"primary,omitempty"`

	// soak is how long the first updated replica must stay healthy before the others are updated, from 0s to 24h. The
	// default is 30s.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('24h')",message="soak must be between 0s and 24h, for example 5m"
	// +optional
	Soak *metav1.Duration `json:"soak,omitempty"`

	// timeout is how long an updated instance may take to become Ready and in sync before the change is rolled back,
	// from 30s to 24h. The default is 10m. A crash or an image that cannot be pulled causes a rollback sooner.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('30s') && duration(self) <= duration('24h')",message="timeout must be between 30s and 24h, for example 30m"
	// +optional
	Timeout *metav1.Duration `json:"timeout,omitempty"`

	// wayBack is how long one replica keeps the earlier MySQL series after an upgrade, from 0s to 720h. Reverting the
	// version meanwhile returns to that series with every write. The default is 24h; 0s ends the way back. It needs
	// three instances. See docs/upgrades.md.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('720h')",message="wayBack must be between 0s and 720h, for example 48h"
	// +optional
	WayBack *metav1.Duration `json:"wayBack,omitempty"`

	// window restricts automatic restarts to a maintenance window. Rollbacks and requested restarts do not wait for it.
	// +optional
	Window *MaintenanceWindow `json:"window,omitzero"`
}

// UpdateMode determines whether the operator restarts instances to apply a change.
//
// +kubebuilder:validation:Enum=Automatic;Manual
type UpdateMode string

const (
	// UpdateAutomatic restarts the instances one at a time.
	UpdateAutomatic UpdateMode = "Automatic"
	// UpdateManual waits for the user to restart them.
	UpdateManual UpdateMode = "Manual"
)

// PrimaryUpdate determines how the primary is updated.
//
// +kubebuilder:validation:Enum=Switchover;Supervised
type PrimaryUpdate string

const (
	// PrimarySwitchover moves the primary role to an updated replica.
	PrimarySwitchover PrimaryUpdate = "Switchover"
	// PrimarySupervised waits for the user to promote an updated replica.
	PrimarySupervised PrimaryUpdate = "Supervised"
)

// MaintenanceWindow is a recurring period in which restarts may begin.
type MaintenanceWindow struct {
	// schedule is the start of the window as a cron expression, for example "0 3 * * 0".
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +required
	Schedule string `json:"schedule,omitempty"`

	// duration is the length of the window, from 1m to 168h, for example 2h.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1m') && duration(self) <= duration('168h')",message="duration must be between 1m and 168h, for example 2h"
	// +required
	Duration metav1.Duration `json:"duration,omitzero"`

	// timeZone is the IANA time zone of the schedule. The default is UTC.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	TimeZone string `json:"timeZone,omitempty"`
}
