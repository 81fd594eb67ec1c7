// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// PodTemplateSpec overrides parts of the instances' pods.
type PodTemplateSpec struct {
	// labels are added to the pods, and take precedence over inheritedMetadata. The prefix mysql.keelson.dev/ and the keys
	// app.kubernetes.io/name, app.kubernetes.io/component and app.kubernetes.io/managed-by are reserved.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('mysql.keelson.dev/') || k in ['app.kubernetes.io/name', 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by'])",message="the label prefix mysql.keelson.dev/ and the labels app.kubernetes.io/name, component and managed-by are reserved for the operator",messageExpression="'%s: the label prefix mysql.keelson.dev/ and the labels app.kubernetes.io/name, component and managed-by are reserved for the operator'.format([self.filter(k, k.startsWith('mysql.keelson.dev/') || k in ['app.kubernetes.io/name', 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by'])])"
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are added to the pods, and take precedence over inheritedMetadata. The prefix mysql.keelson.dev/ is
	// reserved.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('mysql.keelson.dev/'))",message="the annotation prefix mysql.keelson.dev/ is reserved for the operator",messageExpression="'%s: the annotation prefix mysql.keelson.dev/ is reserved for the operator'.format([self.filter(k, k.startsWith('mysql.keelson.dev/'))])"
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`

	// spec is a PodSpec that is applied to the operator's as a strategic merge patch. Use an existing container name to
	// change that container, or a new name to add one. The operator's volumes and the mysql container's command and ports
	// cannot be replaced. The exception is the volume tmp, which holds mysqld's temporary files on the node's disk by
	// default, and may be set to an ephemeral volume or another emptyDir. References to the Secrets <name>-ca, <name>-tls
	// and <name>-internal are rejected. Apart from that, setting this field is as powerful as creating pods in the
	// namespace. An unprivileged added container defaults to allowPrivilegeEscalation: false and to dropping all
	// capabilities, as the restricted Pod Security Standard requires.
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

// InheritedMetadata is added to every object that the operator creates for a cluster, including pods, PVCs, Secrets and
// backup objects. A change applies to existing objects without restarting an instance, and a key that is removed here
// is removed from them.
type InheritedMetadata struct {
	// labels are added to the objects. Reserved are the prefix mysql.keelson.dev/, the keys app.kubernetes.io/name,
	// app.kubernetes.io/component and app.kubernetes.io/managed-by, and the keys that Kubernetes sets on pods.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('mysql.keelson.dev/') || k in ['app.kubernetes.io/name', 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by'])",message="the label prefix mysql.keelson.dev/ and the labels app.kubernetes.io/name, component and managed-by are reserved for the operator",messageExpression="'%s: the label prefix mysql.keelson.dev/ and the labels app.kubernetes.io/name, component and managed-by are reserved for the operator'.format([self.filter(k, k.startsWith('mysql.keelson.dev/') || k in ['app.kubernetes.io/name', 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by'])])"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('batch.kubernetes.io/') || k in ['statefulset.kubernetes.io/pod-name', 'apps.kubernetes.io/pod-index', 'controller-revision-hash', 'pod-template-hash', 'controller-uid', 'job-name'])",message="Kubernetes sets this label on pods and selects them by it: choose another key",messageExpression="'%s: Kubernetes sets this label on pods and selects them by it: choose another key'.format([self.filter(k, k.startsWith('batch.kubernetes.io/') || k in ['statefulset.kubernetes.io/pod-name', 'apps.kubernetes.io/pod-index', 'controller-revision-hash', 'pod-template-hash', 'controller-uid', 'job-name'])])"
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are added to the objects. The prefix mysql.keelson.dev/ is reserved.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('mysql.keelson.dev/'))",message="the annotation prefix mysql.keelson.dev/ is reserved for the operator",messageExpression="'%s: the annotation prefix mysql.keelson.dev/ is reserved for the operator'.format([self.filter(k, k.startsWith('mysql.keelson.dev/'))])"
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
}
