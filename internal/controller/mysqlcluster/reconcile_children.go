// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// +kubebuilder:rbac:groups="",resources=services,verbs=create;get;list;patch;watch

// reconcileServices writes the Services.
func (r *Reconciler) reconcileServices(ctx context.Context, s *scope) kube.Outcome {
	var failed error
	for _, want := range resources.Services(s.in) {
		live, wrote, err := kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.Services(), want)
		if wrote && hadForeignType(live, ptr.Deref(want.Spec.Type, "")) {
			s.found.events = append(s.found.events, events.ServiceTypeReverted(live.Name, string(live.Spec.Type)))
		}
		failed = errors.Join(failed, err)
	}
	return kube.From(failed)
}

// hadForeignType reports whether a user had changed the type of a Service directly, and not through the spec.
func hadForeignType(before *corev1.Service, applied corev1.ServiceType) bool {
	if before.Name == "" || before.Spec.Type == applied {
		return false
	}
	owned, err := kube.Services().Extract(before, naming.OwnerCluster)
	return err == nil && (owned.Spec == nil || owned.Spec.Type == nil)
}

// +kubebuilder:rbac:groups="",resources=serviceaccounts,verbs=create;delete;get;list;patch;watch
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=create;delete;get;list;patch;watch
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=create;get;list;patch;watch

// reconcilePolicies writes the ServiceAccount, the NetworkPolicy and the PodDisruptionBudget.
func (r *Reconciler) reconcilePolicies(ctx context.Context, s *scope) kube.Outcome {
	s.in.BlockEviction = s.blocksEviction()
	_, _, account := kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.ServiceAccounts(), resources.ServiceAccount(s.in))
	policy := r.reconcileNetworkPolicy(ctx, s)
	_, _, budget := kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.PodDisruptionBudgets(), resources.PodDisruptionBudget(s.in))
	return kube.From(errors.Join(account, policy, budget))
}

func (r *Reconciler) reconcileNetworkPolicy(ctx context.Context, s *scope) error {
	if !resources.WantsNetworkPolicies(s.cluster) {
		s.found.exposure = &resources.Exposure{}
		return kube.DeleteOwned(ctx, r.Client, s.cluster, naming.NetworkPolicy(s.cluster.Name), &networkingv1.NetworkPolicy{})
	}
	existing, err := kube.ListNetworkPolicies(ctx, r.Client, s.cluster.Namespace)
	if err != nil {
		return err
	}
	var pods []labels.Set
	for _, pod := range slices.Concat(slices.Collect(maps.Values(s.pods)), slices.Collect(maps.Values(s.readPods))) {
		pods = append(pods, pod.Labels)
	}
	s.in.Exposure = resources.ExposureOf(s.cluster, existing, pods)
	want, err := resources.NetworkPolicy(s.in)
	if err != nil {
		return err
	}
	if _, _, err = kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.NetworkPolicies(), want); err == nil {
		s.found.exposure = new(s.in.Exposure)
	}
	return err
}

// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=create;get;list;patch;watch

// reconcileStatefulSet writes the StatefulSet. If it is being deleted, it is recreated once the deletion has finished.
func (r *Reconciler) reconcileStatefulSet(ctx context.Context, s *scope) kube.Outcome {
	if s.set != nil && s.set.DeletionTimestamp != nil {
		return kube.Wait(kube.DeletionInterval, mysqlv1.ReasonDeleting)
	}
	s.in.Replicas = s.setReplicas()
	if s.in.Platform.AssignsUsers {
		assigns, err := r.Client.NamespaceAssignsUsers(ctx, s.cluster.Namespace)
		if err != nil {
			return kube.Retry(err)
		}
		s.in.Platform.AssignsUsers = assigns
	}
	want, err := desiredStatefulSet(s)
	if err != nil {
		return kube.Stop(err, mysqlv1.ReasonInvalidSpec)
	}
	live, wrote, err := kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.StatefulSets(), want)
	switch {
	case apierrors.IsInvalid(err):
		// Retrying cannot fix an invalid pod template (for example from podTemplate.spec); the user must change it.
		s.found.templateError = err.Error()
		return kube.Stop(err, mysqlv1.ReasonApplyFailed)
	case err != nil:
		return kube.Retry(err)
	}
	// Later steps must see the new generation. Compared with the old one, the pods would look up to date.
	s.set = live
	if wrote {
		s.set.Generation = ptr.Deref(want.Generation, 0) // want holds the API server's response
	}
	return kube.Done()
}

// desiredStatefulSet builds the StatefulSet, including the parts that depend on the existing pods.
func desiredStatefulSet(s *scope) (*appsv1ac.StatefulSetApplyConfiguration, error) {
	want, err := resources.StatefulSet(s.in, s.set)
	if err != nil {
		return nil, err
	}
	var existing []*corev1.PodSpec
	for _, pod := range s.pods {
		existing = append(existing, &pod.Spec)
	}
	if s.set == nil {
		resources.InheritInPVCTemplates(s.cluster, want)
	} else {
		existing = append(existing, &s.set.Spec.Template.Spec)
	}
	resources.SecureAddedContainers(want.Spec.Template.Spec, existing)
	resources.InheritInPodTemplate(s.cluster, want.Spec.Template)
	return resources.Inherit(s.cluster, want), nil
}

// +kubebuilder:rbac:groups="",resources=configmaps,verbs=create;get;list;patch;watch
// +kubebuilder:rbac:groups=monitoring.coreos.com,resources=podmonitors,verbs=create;delete;get;list;patch;watch
// +kubebuilder:rbac:groups=monitoring.coreos.com,resources=prometheusrules,verbs=create;get;list;patch;watch

// reconcileMonitoring writes the dashboard, and the PodMonitors and the PrometheusRule if their APIs are installed. The
// alerts are created when the primary first opens, so that a new cluster pages no one while it bootstraps.
func (r *Reconciler) reconcileMonitoring(ctx context.Context, s *scope) kube.Outcome {
	dashboard, failed := resources.Dashboard(s.in)
	if failed == nil {
		_, _, failed = kube.Apply(ctx, r.Client, naming.OwnerCluster, kube.Dashboards(dashboard), dashboard)
	}
	if r.Monitoring() {
		failed = errors.Join(failed, r.applyMonitoring(ctx, s, resources.PodMonitor(s.in)))
		if router := resources.RouterPodMonitor(s.in); s.cluster.Spec.Router != nil {
			failed = errors.Join(failed, r.applyMonitoring(ctx, s, router))
		} else {
			failed = errors.Join(failed, kube.DeleteOwned(ctx, r.Client, s.cluster, router.GetName(), emptyOfKind(router)))
		}
	}
	if r.Alerting() && s.ha().Opened {
		failed = errors.Join(failed, r.applyMonitoring(ctx, s, resources.PrometheusRule(s.in)))
	}
	return kube.From(failed)
}

// emptyOfKind returns an empty object with the kind of like.
func emptyOfKind(like *unstructured.Unstructured) *unstructured.Unstructured {
	out := &unstructured.Unstructured{}
	out.SetGroupVersionKind(like.GroupVersionKind())
	return out
}

func (r *Reconciler) applyMonitoring(ctx context.Context, s *scope, want *unstructured.Unstructured) error {
	live := emptyOfKind(want)
	switch err := r.Client.Find(ctx, client.ObjectKeyFromObject(want), live); {
	case err == nil:
		if !kube.IsManaged(live, naming.OwnerCluster) {
			return kube.Taken(want.GetKind(), live)
		}
		if sameMonitor(want, live) && !resources.MonitoringMetadata(s.cluster).SetOn(live) {
			return nil
		}
	case !apierrors.IsNotFound(err):
		return fmt.Errorf("get %s: %w", want.GetKind(), err)
	}
	err := r.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(want),
		client.FieldOwner(naming.OwnerCluster), client.ForceOwnership)
	if err != nil {
		return fmt.Errorf("apply %s: %w", want.GetKind(), err)
	}
	return nil
}

// sameMonitor reports whether live contains the desired spec and labels. Extra fields are ignored because the API
// server may default them. Extra labels are ignored because users add them to match their Prometheus selectors.
func sameMonitor(want, live *unstructured.Unstructured) bool {
	return containsFields(live.Object["spec"], want.Object["spec"]) && equality.Semantic.DeepDerivative(want.GetLabels(), live.GetLabels())
}

// containsFields reports whether live has all fields of want. Lists must match exactly; otherwise an alert that a
// release removed would never be deleted.
func containsFields(live, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		live, _ := live.(map[string]any)
		for key, value := range want {
			if !containsFields(live[key], value) {
				return false
			}
		}
		return true
	case []any:
		live, _ := live.([]any)
		return slices.EqualFunc(withoutForeignItems(live, want), want, containsFields)
	}
	return equality.Semantic.DeepEqual(live, want)
}

// withoutForeignItems removes the named items that do not occur in ours. The API server merges rule groups by name, so
// groups added by others remain regardless of what the operator applies.
func withoutForeignItems(live, ours []any) []any {
	name := func(item any) any {
		fields, _ := item.(map[string]any)
		return fields["name"]
	}
	return slices.DeleteFunc(slices.Clone(live), func(item any) bool {
		return name(item) != nil && !slices.ContainsFunc(ours, func(other any) bool { return name(other) == name(item) })
	})
}
