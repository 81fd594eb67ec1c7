// SPDX-License-Identifier: Apache-2.0

package v1

import corev1 "k8s.io/api/core/v1"

// Defaults of spec.router.
const (
	// DefaultRouterReplicas is the default of spec.router.replicas.
	DefaultRouterReplicas int32 = 2
	// DefaultRouterTargetCPU is the default of spec.router.targetCPU.
	DefaultRouterTargetCPU int32 = 70
)

// RouterSpec configures the pods behind the Service <name>-router, which has port 3306 for writes and port 3307 for
// reads. See docs/router.md.
//
// +kubebuilder:validation:XValidation:rule="!has(self.maxReplicas) || self.maxReplicas >= (has(self.replicas) ? self.replicas : 2)",message="maxReplicas may not be less than replicas (default 2), which is the autoscaler's minimum",fieldPath=".maxReplicas"
// +kubebuilder:validation:XValidation:rule="!has(self.targetCPU) || has(self.maxReplicas)",message="targetCPU has no effect without an autoscaler: set maxReplicas, or remove targetCPU",fieldPath=".targetCPU"
type RouterSpec struct {
	// replicas is the number of router pods, from 1 to 64. The default is 2. With maxReplicas, it is the minimum.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=64
	// +optional
	Replicas *int32 `json:"replicas,omitempty"`

	// maxReplicas adds a HorizontalPodAutoscaler that runs between replicas and this many pods, at most 64. It needs the
	// resource metrics API, which metrics-server provides.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=64
	// +optional
	MaxReplicas *int32 `json:"maxReplicas,omitempty"`

	// targetCPU is the average CPU use that the autoscaler aims for, in percent of the CPU request, from 1 to 1000. The
	// default is 70.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	TargetCPU *int32 `json:"targetCPU,omitempty"`

	// resources are the compute resources of each router pod. If CPU is not mentioned, 100m is requested. If memory is
	// not mentioned, 64Mi is requested and the limit is 1Gi. A lower limit allows fewer than 8,192 sessions.
	// +optional
	Resources corev1.ResourceRequirements `json:"resources,omitzero"`

	// image is ignored: the router runs from the operator's image.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="!self.matches('[[:space:]]')",message="image may not contain white space"
	// +optional
	Image string `json:"image,omitempty"`
}

// ConditionRouterReady reports whether the router accepts connections. It is set on a MySQLCluster with spec.router,
// and does not affect Ready.
// True: at least one router pod is available. Reason RouterAvailable.
// False: RouterUnavailable, RouterFailed, RestartRequired or Hibernated.
const ConditionRouterReady ConditionType = "RouterReady"

// Reasons of the router.
const (
	// ReasonRouterAvailable means that at least one router pod is available.
	ReasonRouterAvailable Reason = "RouterAvailable"
	// ReasonRouterUnavailable means that no router pod is available. A new pod is not Ready until it has reached an
	// instance.
	ReasonRouterUnavailable Reason = "RouterUnavailable"
	// ReasonRouterFailed means that one of the router's objects could not be written. The message gives the cause.
	ReasonRouterFailed Reason = "RouterFailed"
)
