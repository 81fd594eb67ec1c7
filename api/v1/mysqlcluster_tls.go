// SPDX-License-Identifier: Apache-2.0

package v1

// TLSSpec configures TLS for client connections.
type TLSSpec struct {
	// required determines whether the application's account must use TLS. The default is true. Replication and the
	// operator always use TLS.
	// +optional
	Required *bool `json:"required,omitempty"`

	// secretRef names a Secret in the same namespace with the certificate that the instances present to clients, for
	// example one that cert-manager writes. It has the keys tls.crt and tls.key, and optionally ca.crt. Setting, renewing
	// and removing the certificate restarts nothing. By default the operator issues the certificate. See docs/tls.md.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Server certificate",xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	SecretRef *ObjectReference `json:"secretRef,omitzero"`

	// extraDNSNames are added to the server certificate, so that clients can verify it under other names, for example
	// db.example.com or *.db.example.com. A change reissues the certificates, and the instances load them within about two
	// minutes without a restart. With secretRef, they are names that the certificate in that Secret must be valid for.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=set
	// +optional
	ExtraDNSNames []string `json:"extraDNSNames,omitempty"`
}
