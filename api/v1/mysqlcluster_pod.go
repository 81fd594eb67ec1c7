// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// PodTemplateSpec overrides parts of the instances' pods.
type PodTemplateSpec struct {
	// labels are added to the pods. The prefixes mysql.keelson.dev/ and app.kubernetes.io/ are reserved.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('mysql.keelson.dev/') && !k.startsWith('app.kubernetes.io/'))",message="the label prefixes mysql.keelson.dev/ and app.kubernetes.io/ are reserved for the operator",messageExpression="'%s: the label prefixes mysql.keelson.dev/ and app.kubernetes.io/ are reserved for the operator'.format([self.filter(k, k.startsWith('mysql.keelson.dev/') || k.startsWith('app.kubernetes.io/'))])"
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are added to the pods. The prefix mysql.keelson.dev/ is reserved.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('mysql.keelson.dev/'))",message="the annotation prefix mysql.keelson.dev/ is reserved for the operator",messageExpression="'%s: the annotation prefix mysql.keelson.dev/ is reserved for the operator'.format([self.filter(k, k.startsWith('mysql.keelson.dev/'))])"
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`

	// spec is a PodSpec that is applied to the operator's as a strategic merge patch. Use an existing container name to
	// change that container, or a new name to add one. The operator's volumes and the mysql container's command and ports
	// cannot be replaced. The exception is the volume tmp, which holds mysqld's temporary files on the node's disk by
	// default, and may be set to an ephemeral volume or another emptyDir. References to the Secrets <name>-ca, <name>-tls
	// and <name>-internal are rejected. Apart from that, setting this field is as powerful as creating pods in the
	// namespace.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +optional
	Spec *runtime.RawExtension `json:"spec,omitempty"`
}

// PlacementSpec configures pod scheduling.
type PlacementSpec struct {
	// nodeSelector selects nodes by their labels.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// affinity replaces the default, which is a preferred pod anti-affinity that spreads the instances across nodes.
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// tolerations are added to the pods. By default, pods tolerate node.kubernetes.io/unreachable and
	// node.kubernetes.io/not-ready indefinitely; a toleration for one of these taints replaces that default.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// topologySpread lists topology spread constraints, for example across zones. A constraint without a labelSelector
	// selects the cluster's pods.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	TopologySpread []corev1.TopologySpreadConstraint `json:"topologySpread,omitempty"`

	// requireSeparateNodes adds a required pod anti-affinity, so an instance stays Pending unless it gets its own node.
	// The default is false.
	// +optional
	RequireSeparateNodes bool `json:"requireSeparateNodes,omitempty"`
}

// InheritedMetadata is added to every object that the operator creates for a cluster.
type InheritedMetadata struct {
	// labels are added to the objects.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are added to the objects.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
}
