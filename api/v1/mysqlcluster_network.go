// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
)

// ServicesSpec configures the client Services.
type ServicesSpec struct {
	// rw configures the Service <name>-rw, which selects the primary.
	// +optional
	RW ServiceSpec `json:"rw,omitzero"`

	// ro configures the Service <name>-ro, which selects the replicas.
	// +optional
	RO ServiceSpec `json:"ro,omitzero"`
}

// ServiceSpec configures one Service.
type ServiceSpec struct {
	// type is ClusterIP (the default), NodePort or LoadBalancer.
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	// +optional
	Type corev1.ServiceType `json:"type,omitempty"`

	// annotations are added to the Service.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`

	// loadBalancerSourceRanges lists the CIDRs that may connect through a LoadBalancer.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=64
	// +listType=atomic
	// +optional
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`
}

// NetworkPolicySpec configures the cluster's NetworkPolicy.
type NetworkPolicySpec struct {
	// enabled determines whether the operator creates the NetworkPolicy. The default is true.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`

	// clients lists the peers that may connect to MySQL. If it is unset, all may.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Clients []networkingv1.NetworkPolicyPeer `json:"clients,omitempty"`

	// metrics lists the peers that may scrape metrics. If it is unset, all may.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Metrics []networkingv1.NetworkPolicyPeer `json:"metrics,omitempty"`
}
