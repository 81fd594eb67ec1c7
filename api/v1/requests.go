// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// PromoteRequest requests a new primary. `kubectl mysql promote` writes it as JSON to the annotation
// mysql.keelson.dev/promote. status.ha.answered is set to its ID once it has been executed or refused.
//
// +kubebuilder:object:generate=false
type PromoteRequest struct {
	// id identifies the request.
	// +kubebuilder:validation:MaxLength=64
	// +required
	ID string `json:"id,omitempty"`
	// object is the UID of the MySQLCluster. A request with another UID is ignored.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Object string `json:"object,omitempty"`
	// instance is the name of the instance to promote.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Instance string `json:"instance,omitempty"`
	// force kills commits that prevent the old primary from closing, and allows an instance whose data differs.
	// +optional
	Force bool `json:"force,omitempty"`
	// acceptDataLoss promotes the instance even if acknowledged writes may exist only on missing instances.
	// +optional
	AcceptDataLoss bool `json:"acceptDataLoss,omitempty"`
}

// RestartRequest requests the restart of one instance or of all. `kubectl mysql restart` writes it as JSON to the
// annotation mysql.keelson.dev/restart. The operator removes the annotation after it has deleted the pod, recorded the
// request in status.rollout.restartRequest, or refused it.
//
// +kubebuilder:object:generate=false
type RestartRequest struct {
	// id identifies the request in events.
	// +kubebuilder:validation:MaxLength=64
	// +required
	ID string `json:"id,omitempty"`
	// object is the UID of the MySQLCluster. A request with another UID is ignored.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Object string `json:"object,omitempty"`
	// all requests a rolling restart of all instances, instead of the one that instance and pod name.
	// +optional
	All bool `json:"all,omitempty"`
	// retry rolls out the revision that was rolled back again. It requires all.
	// +optional
	Retry bool `json:"retry,omitempty"`
	// instance is the name of the instance to restart.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Instance string `json:"instance,omitempty"`
	// pod is the UID of the instance's current pod. Only that pod is deleted, so a request takes effect at most once.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Pod string `json:"pod,omitempty"`
	// time is when the request was made. The request is refused if this is missing or differs from the operator's clock
	// by more than five minutes.
	// +required
	Time metav1.Time `json:"time,omitzero"`
}

// VerifyRequest requests a comparison of the replicas with the primary at full speed. `kubectl mysql verify` writes it
// as JSON to the annotation mysql.keelson.dev/verify. status.verification.answered is set to its ID once it has ended.
// Removing the annotation lets the comparison continue in the background.
//
// +kubebuilder:object:generate=false
type VerifyRequest struct {
	// id identifies the request.
	// +kubebuilder:validation:MaxLength=64
	// +required
	ID string `json:"id,omitempty"`
	// object is the UID of the MySQLCluster. A request with another UID is ignored.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Object string `json:"object,omitempty"`
	// database is that of table.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Database string `json:"database,omitempty"`
	// table limits the comparison to one table.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Table string `json:"table,omitempty"`
}

// RehearseRequest requests a rehearsal of an upgrade. `kubectl mysql upgrade --check` writes it as JSON to the
// annotation mysql.keelson.dev/rehearse. Removing the annotation stops the rehearsal.
//
// +kubebuilder:object:generate=false
type RehearseRequest struct {
	// id identifies the request.
	// +kubebuilder:validation:MaxLength=64
	// +required
	ID string `json:"id,omitempty"`
	// object is the UID of the MySQLCluster. A request with another UID is ignored.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Object string `json:"object,omitempty"`
	// version is the MySQL version to rehearse. The default is the one that the spec requests.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Version string `json:"version,omitempty"`
}
