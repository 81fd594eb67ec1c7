// SPDX-License-Identifier: Apache-2.0

package v1

// BackupPods is added to the backup pods of a cluster. A change restarts the archiver and applies to later Jobs.
type BackupPods struct {
	// env are environment variables, for example HTTPS_PROXY. The prefix KEELSON_ is reserved.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	// +optional
	Env []EnvVar `json:"env,omitempty"`

	// labels are added to the pods. The same keys are reserved as in inheritedMetadata.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are added to the pods. The prefix mysql.keelson.dev/ is reserved.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
}

// EnvVar is an environment variable.
//
// +kubebuilder:validation:XValidation:rule="!has(self.value) || !has(self.secretKeyRef)",message="set either value or secretKeyRef"
// +kubebuilder:validation:XValidation:rule="!self.name.startsWith('KEELSON_')",message="the prefix KEELSON_ is reserved for the operator; choose another name"
type EnvVar struct {
	// name of the variable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:Pattern=`^[A-Za-z_][A-Za-z0-9_]*$`
	// +required
	Name string `json:"name,omitempty"`

	// value is used as it is written: $(NAME) is not expanded. A URL with a password needs secretKeyRef.
	// +kubebuilder:validation:MaxLength=8192
	// +optional
	Value string `json:"value,omitempty"`

	// secretKeyRef takes the value from a Secret when a pod starts.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Value from a Secret",order=30
	SecretKeyRef *SecretKeyReference `json:"secretKeyRef,omitzero"`
}
