// SPDX-License-Identifier: Apache-2.0

package router

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// This file decides when the router's pods are created and replaced. Each replacement closes their sessions.

func isPrimary(pod metav1.Object) bool {
	return pod.GetLabels()[naming.LabelRole] == naming.RolePrimary
}

// awaitsPrimary reports whether the first pods wait, because the scheduler could not yet avoid the primary's node. A
// single instance is Ready as soon as it is the primary, so they do not wait for it.
func (f facts) awaitsPrimary() bool {
	return f.deployment.Name == "" && resources.Replicas(f.cluster) > 1 &&
		!slices.ContainsFunc(f.instances, func(pod corev1.Pod) bool { return isPrimary(&pod) })
}

// keepsPods reports whether the pods stay as an earlier operator has made them. They do until the instances have the
// new manager for good, or the user changes their settings. HAProxy stays even then, because its successor cannot reach
// the managers of its release.
func (f facts) keepsPods(settings string) bool {
	image := f.platform.OperatorImage
	isBehind := clusterstate.OperatorUpgrade(f.cluster, image) != nil || slices.ContainsFunc(f.instances, func(pod corev1.Pod) bool {
		return clusterstate.ManagerImage(&pod.Spec) != image
	})
	return isBehind && (f.runsHAProxy() || f.deployment.Spec.Template.Annotations[naming.AnnotationConfigHash] == settings)
}

func (f facts) runsHAProxy() bool {
	return slices.ContainsFunc(f.deployment.Spec.Template.Spec.Containers, func(c corev1.Container) bool { return c.Name == naming.ContainerHAProxy })
}

// hasReplacedHAProxy reports whether no pod can need HAProxy's ConfigMap.
func (f facts) hasReplacedHAProxy() bool {
	d := f.deployment
	return !f.runsHAProxy() && d.Status.ObservedGeneration == d.Generation && d.Status.UpdatedReplicas == d.Status.Replicas
}

// unreachableManager names an instance that does not admit the router, with the remedy, or returns "".
func (f facts) unreachableManager() string {
	for _, i := range f.cluster.Status.Instances {
		if !f.runsHAProxy() && strings.HasPrefix(i.ManagerVersion, "0.5.") && slices.ContainsFunc(f.instances, func(pod corev1.Pod) bool {
			return pod.Name == i.Name && clusterstate.ManagerImage(&pod.Spec) != f.platform.OperatorImage
		}) {
			return i.Name + " runs the instance manager of release " + i.ManagerVersion + ", which the router cannot reach; run `kubectl mysql restart " + f.cluster.Name + "`"
		}
	}
	return ""
}
