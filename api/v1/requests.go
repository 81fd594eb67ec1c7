// SPDX-License-Identifier: Apache-2.0

package v1

// PromoteRequest asks for another primary. Its JSON is the value of the annotation mysql.keelson.dev/promote, which
// `kubectl mysql promote` writes; status.ha.answered has the ID once it was carried out or refused.
//
// +kubebuilder:object:generate=false
type PromoteRequest struct {
	// id tells one request from another.
	// +kubebuilder:validation:MaxLength=64
	// +required
	ID string `json:"id,omitempty"`
	// object is the UID of the MySQLCluster it is meant for. Any other ignores it.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Object string `json:"object,omitempty"`
	// instance that is to be primary.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Instance string `json:"instance,omitempty"`
	// force ends commits that keep the old primary from closing.
	// +optional
	Force bool `json:"force,omitempty"`
	// acceptDataLoss promotes although acknowledged writes may be on instances that are missing.
	// +optional
	AcceptDataLoss bool `json:"acceptDataLoss,omitempty"`
}

// RestartRequest requests the restart of one instance. `kubectl mysql restart` writes it as JSON to the annotation
// mysql.keelson.dev/restart. The operator removes the annotation after it has deleted the pod or refused the request.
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
	// instance is the name of the instance to restart.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Instance string `json:"instance,omitempty"`
	// pod is the UID of the instance's current pod. Only that pod is deleted, so a request takes effect at most once.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Pod string `json:"pod,omitempty"`
}
