// SPDX-License-Identifier: Apache-2.0

package v1

// TLSSpec configures TLS for client connections.
type TLSSpec struct {
	// required determines whether the application's account must use TLS. The default is true. Replication and the
	// operator always use TLS.
	// +optional
	Required *bool `json:"required,omitempty"`

	// extraDNSNames are added to the server certificate, so that clients can verify it under other names, for example
	// db.example.com or *.db.example.com. A change reissues the certificates, and the instances load them within about two
	// minutes without a restart.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=set
	// +optional
	ExtraDNSNames []string `json:"extraDNSNames,omitempty"`
}
