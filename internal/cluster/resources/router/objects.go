// SPDX-License-Identifier: Apache-2.0

package router

import (
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	autoscalingv2ac "k8s.io/client-go/applyconfigurations/autoscaling/v2"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	policyv1ac "k8s.io/client-go/applyconfigurations/policy/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Replicas returns the number of router pods, or the autoscaler's minimum.
func Replicas(spec *mysqlv1.RouterSpec) int32 {
	return ptr.Deref(spec.Replicas, mysqlv1.DefaultRouterReplicas)
}

// Service returns the Service that clients connect to.
func Service(c *mysqlv1.MySQLCluster) *corev1ac.ServiceApplyConfiguration {
	return owned(c, corev1ac.Service(naming.Router(c.Name), c.Namespace)).
		WithSpec(corev1ac.ServiceSpec().
			WithSelector(Selector(c)).
			WithPorts(resources.ServicePort(portWrites, naming.PortRouterWrites), resources.ServicePort(portReads, naming.PortRouterReads)))
}

// PodDisruptionBudget allows one eviction at a time, so that a single router does not block a node drain.
func PodDisruptionBudget(c *mysqlv1.MySQLCluster) *policyv1ac.PodDisruptionBudgetApplyConfiguration {
	return owned(c, policyv1ac.PodDisruptionBudget(naming.RouterPolicy(c.Name), c.Namespace)).
		WithSpec(policyv1ac.PodDisruptionBudgetSpec().
			WithMaxUnavailable(intstr.FromInt32(1)).
			WithUnhealthyPodEvictionPolicy(policyv1.AlwaysAllow).
			WithSelector(labelSelector(Selector(c))))
}

// Autoscaler returns the HorizontalPodAutoscaler of a router that has maxReplicas. It leaves spec.behavior to the user.
func Autoscaler(c *mysqlv1.MySQLCluster) *autoscalingv2ac.HorizontalPodAutoscalerApplyConfiguration {
	spec, name := c.Spec.Router, naming.Router(c.Name)
	target := autoscalingv2ac.MetricTarget().
		WithType(autoscalingv2.UtilizationMetricType).
		WithAverageUtilization(ptr.Deref(spec.TargetCPU, mysqlv1.DefaultRouterTargetCPU))
	return owned(c, autoscalingv2ac.HorizontalPodAutoscaler(name, c.Namespace)).
		WithSpec(autoscalingv2ac.HorizontalPodAutoscalerSpec().
			WithScaleTargetRef(autoscalingv2ac.CrossVersionObjectReference().WithAPIVersion("apps/v1").WithKind("Deployment").WithName(name)).
			WithMinReplicas(Replicas(spec)).
			WithMaxReplicas(*spec.MaxReplicas).
			WithMetrics(autoscalingv2ac.MetricSpec().
				WithType(autoscalingv2.ResourceMetricSourceType).
				WithResource(autoscalingv2ac.ResourceMetricSource().WithName(corev1.ResourceCPU).WithTarget(target))))
}
