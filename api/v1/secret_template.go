// SPDX-License-Identifier: Apache-2.0

package v1

// SecretTemplate adds to a connection Secret. What is removed from the template is removed from the Secret.
type SecretTemplate struct {
	// data maps further keys to templates of their values, for example "{{ .password | urlescape }}". The fields are
	// .host, .readHost, .port, .database, .username, .password, .sslMode and .ca. The functions are urlescape, json and
	// base64. The operator's own keys cannot be replaced.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Data map[string]string `json:"data,omitempty"`

	// labels are added to the Secret as they are.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are added to the Secret as they are.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
}
