// SPDX-License-Identifier: Apache-2.0

package router

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	autoscalingv2ac "k8s.io/client-go/applyconfigurations/autoscaling/v2"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	build "github.com/keelson-dev/mysql-operator/internal/cluster/resources/router"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// +kubebuilder:rbac:groups="",resources=configmaps;services,verbs=create;delete;get;list;patch;watch
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=create;delete;get;list;patch;watch
// +kubebuilder:rbac:groups=autoscaling,resources=horizontalpodautoscalers,verbs=create;delete;get;list;patch;watch
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=create;delete;get;list;patch;watch
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=create;delete;get;list;patch;watch

func apply[T client.Object, C kube.Configuration](ctx context.Context, c *kube.Client, kind kube.Kind[T, C], want C) error {
	_, _, err := kube.Apply(ctx, c, naming.OwnerRouter, kind, want)
	return err
}

// findDeployment returns an empty Deployment if there is none.
func (r *Reconciler) findDeployment(ctx context.Context, c *mysqlv1.MySQLCluster) (*appsv1.Deployment, error) {
	deployment, key := &appsv1.Deployment{}, client.ObjectKey{Namespace: c.Namespace, Name: naming.Router(c.Name)}
	if err := r.Client.Get(ctx, key, deployment); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get Deployment %s: %w", key.Name, err)
	}
	return deployment, nil
}

// applyObjects stops at a failure before the Deployment. Its pods would otherwise admit clients that spec.networkPolicy
// excludes.
func (r *Reconciler) applyObjects(ctx context.Context, f facts) error {
	c := f.cluster
	if err := r.applyNetworkPolicies(ctx, c, f.instances); err != nil {
		return err
	}
	if err := r.applyDeployment(ctx, f); err != nil {
		return err
	}
	err := errors.Join(
		apply(ctx, r.Client, kube.Services(), build.Service(c)),
		apply(ctx, r.Client, kube.PodDisruptionBudgets(), build.PodDisruptionBudget(c)),
		r.applyAutoscaler(ctx, c),
	)
	if f.hasReplacedHAProxy() {
		return errors.Join(err, kube.DeleteOwned(ctx, r.Client, c, naming.Router(c.Name), &corev1.ConfigMap{}))
	}
	return err
}

func (r *Reconciler) applyDeployment(ctx context.Context, f facts) (err error) {
	if f.awaitsPrimary() {
		return nil
	}
	in := resources.Input{Cluster: f.cluster, Platform: f.platform}
	if in.Platform.AssignsUsers {
		if in.Platform.AssignsUsers, err = r.Client.NamespaceAssignsUsers(ctx, in.Cluster.Namespace); err != nil {
			return err
		}
	}
	want, err := build.Deployment(in)
	if err != nil {
		return err
	}
	owned, err := appsv1ac.ExtractDeployment(f.deployment, naming.OwnerRouter)
	if err != nil {
		return fmt.Errorf("read field ownership of %s: %w", f.deployment.Name, err)
	}
	applied := ptr.Deref(owned.Spec, appsv1ac.DeploymentSpecApplyConfiguration{})
	if applied.Template != nil && f.keepsPods(want.Spec.Template.Annotations[naming.AnnotationConfigHash]) {
		want.Spec.Template = applied.Template
	}
	want.Spec.Replicas = replicasToApply(in.Cluster, f.deployment, applied.Replicas)
	return apply(ctx, r.Client, kube.Deployments(), want)
}

// replicasToApply returns nil once the autoscaler has taken over the field. Until then the operator keeps applying the
// current value, because server-side apply would reset a field without an owner to 1.
func replicasToApply(c *mysqlv1.MySQLCluster, live *appsv1.Deployment, applied *int32) *int32 {
	switch {
	case hibernates(c):
		return new(int32(0))
	case c.Spec.Router.MaxReplicas == nil, ptr.Deref(live.Spec.Replicas, 0) == 0: // an autoscaler does not scale up from zero
		return new(build.Replicas(c.Spec.Router))
	}
	return applied
}

func hibernates(c *mysqlv1.MySQLCluster) bool { return c.Status.ScalingStep().Hibernates() }

// applyAutoscaler keeps the autoscaler during hibernation, when it is inactive because its target has no replicas.
func (r *Reconciler) applyAutoscaler(ctx context.Context, c *mysqlv1.MySQLCluster) error {
	if c.Spec.Router.MaxReplicas == nil {
		return kube.DeleteOwned(ctx, r.Client, c, naming.Router(c.Name), &autoscalingv2.HorizontalPodAutoscaler{})
	}
	kind := kube.Kind[*autoscalingv2.HorizontalPodAutoscaler, *autoscalingv2ac.HorizontalPodAutoscalerApplyConfiguration]{
		New:     func() *autoscalingv2.HorizontalPodAutoscaler { return &autoscalingv2.HorizontalPodAutoscaler{} },
		Extract: autoscalingv2ac.ExtractHorizontalPodAutoscaler,
	}
	return apply(ctx, r.Client, kind, build.Autoscaler(c))
}

func (r *Reconciler) applyNetworkPolicies(ctx context.Context, c *mysqlv1.MySQLCluster, instances []corev1.Pod) error {
	if !resources.WantsNetworkPolicies(c) {
		return r.removeNetworkPolicies(ctx, c)
	}
	existing, err := kube.ListNetworkPolicies(ctx, r.Client, c.Namespace)
	if err != nil {
		return err
	}
	policies, err := build.NetworkPolicies(c, existing, instances)
	for _, policy := range policies {
		err = errors.Join(err, apply(ctx, r.Client, kube.NetworkPolicies(), policy))
	}
	return err
}

func (r *Reconciler) removeNetworkPolicies(ctx context.Context, c *mysqlv1.MySQLCluster) error {
	return errors.Join(
		kube.DeleteOwned(ctx, r.Client, c, naming.RouterAccessPolicy(c.Name), &networkingv1.NetworkPolicy{}),
		kube.DeleteOwned(ctx, r.Client, c, naming.RouterPolicy(c.Name), &networkingv1.NetworkPolicy{}),
	)
}

func (r *Reconciler) removeObjects(ctx context.Context, c *mysqlv1.MySQLCluster) error {
	name := naming.Router(c.Name)
	return errors.Join(
		kube.DeleteOwned(ctx, r.Client, c, name, &corev1.Service{}),
		kube.DeleteOwned(ctx, r.Client, c, name, &autoscalingv2.HorizontalPodAutoscaler{}),
		kube.DeleteOwned(ctx, r.Client, c, name, &appsv1.Deployment{}),
		kube.DeleteOwned(ctx, r.Client, c, name, &corev1.ConfigMap{}),
		kube.DeleteOwned(ctx, r.Client, c, naming.RouterPolicy(c.Name), &policyv1.PodDisruptionBudget{}),
		r.removeNetworkPolicies(ctx, c),
	)
}
