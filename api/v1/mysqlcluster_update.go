// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// UpdateStrategySpec configures how changes to the spec are applied to running instances.
type UpdateStrategySpec struct {
	// mode is Automatic (the default), which restarts the instances one at a time, or Manual, which waits for the user
	// to restart them.
	// +optional
	Mode UpdateMode `json:"mode,omitempty"`

	// primary is Switchover (the default), which moves the primary role to an updated replica, or Supervised, which
	// waits for the user to promote one.
	// +optional
	Primary PrimaryUpdate `json:"primary,omitempty"`

	// soak is how long the first updated replica must stay healthy before the others are updated. The default is 30s.
	// +optional
	Soak *metav1.Duration `json:"soak,omitempty"`

	// window restricts restarts to a maintenance window.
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

	// duration is the length of the window, for example 2h.
	// +required
	Duration metav1.Duration `json:"duration,omitzero"`

	// timeZone is the IANA time zone of the schedule. The default is UTC.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	TimeZone string `json:"timeZone,omitempty"`
}
