// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MySQLStatus describes the MySQL server that owns the cluster's data: the one that last ran as the primary.
type MySQLStatus struct {
	// version is its version. During an upgrade it changes with the switchover, and again with a return.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Version string `json:"version,omitempty"`

	// image is its container image. Backups and restores use it, because the spec may request another version.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Image string `json:"image,omitempty"`

	// upgradeTime is when the series last changed. A cluster can be restored from earlier backups only on the earlier
	// series.
	// +optional
	UpgradeTime *metav1.Time `json:"upgradeTime,omitempty"`

	// previousVersion is the version before upgradeTime.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	PreviousVersion string `json:"previousVersion,omitempty"`

	// previousImage is the image before upgradeTime.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	PreviousImage string `json:"previousImage,omitempty"`
}
