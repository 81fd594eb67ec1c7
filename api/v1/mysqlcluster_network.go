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

// ServiceSpec configures one Service. To verify the server certificate under an external name, add that name to
// tls.extraDNSNames.
//
// +kubebuilder:validation:XValidation:rule="!has(self.loadBalancerSourceRanges) || size(self.loadBalancerSourceRanges) == 0 || (has(self.type) && self.type == 'LoadBalancer')",message="loadBalancerSourceRanges requires type LoadBalancer; for other types, restrict clients with networkPolicy.clients",fieldPath=".loadBalancerSourceRanges"
// +kubebuilder:validation:XValidation:rule="!has(self.nodePort) || (has(self.type) && self.type != 'ClusterIP')",message="nodePort requires type NodePort or LoadBalancer",fieldPath=".nodePort"
type ServiceSpec struct {
	// type is ClusterIP (the default), NodePort or LoadBalancer.
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	// +optional
	Type corev1.ServiceType `json:"type,omitempty"`

	// nodePort is the port on each node for the types NodePort and LoadBalancer. If it is unset, Kubernetes allocates one,
	// which stays the same until the Service is deleted or changed to ClusterIP.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	NodePort int32 `json:"nodePort,omitempty"`

	// annotations are added to the Service, for example to configure a cloud load balancer. They take precedence over
	// inheritedMetadata. The prefix mysql.keelson.dev/ is reserved.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('mysql.keelson.dev/'))",message="the annotation prefix mysql.keelson.dev/ is reserved for the operator",messageExpression="'%s: the annotation prefix mysql.keelson.dev/ is reserved for the operator'.format([self.filter(k, k.startsWith('mysql.keelson.dev/'))])"
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`

	// loadBalancerSourceRanges lists the CIDRs that may connect through the load balancer, for example 203.0.113.0/24. If
	// it is empty, all addresses may.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=64
	// +listType=atomic
	// +optional
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`
}

// NetworkPolicySpec configures the cluster's ingress NetworkPolicies. They always admit the traffic that the instances,
// the backup pods and the operator need.
//
// +kubebuilder:validation:XValidation:rule="!has(self.enabled) || self.enabled || (!has(self.clients) && !has(self.metrics))",message="clients and metrics have no effect while the NetworkPolicy is disabled: remove them, or set enabled to true",fieldPath=".enabled"
type NetworkPolicySpec struct {
	// enabled determines whether the operator creates NetworkPolicies for the instances and the backup pods. The default
	// is true. With false, it deletes them.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`

	// clients lists the peers that may connect to MySQL (port 3306), as in the from field of a NetworkPolicy. If it is
	// unset, all may, unless another ingress policy selects the instances. The pods of allowedNamespaces always may.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Clients []networkingv1.NetworkPolicyPeer `json:"clients,omitempty"`

	// metrics lists the peers that may scrape the instances' metrics (port 9104). If it is unset, all may, unless another
	// ingress policy selects the instances.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	Metrics []networkingv1.NetworkPolicyPeer `json:"metrics,omitempty"`
}
