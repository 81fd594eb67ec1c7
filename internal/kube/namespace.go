// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get

const (
	// annotationUIDRange is the range from which OpenShift assigns the UIDs of a namespace's pods.
	annotationUIDRange = "openshift.io/sa.scc.uid-range"
	// labelRunLevel exempts a namespace from OpenShift's SecurityContextConstraints.
	labelRunLevel = "openshift.io/run-level"
	// namespaceTTL is how long an answer is cached. It is short, because a new namespace gets its range a moment after it
	// is created.
	namespaceTTL = 10 * time.Second
)

// NamespaceAssignsUsers reports whether OpenShift assigns a UID to the pods of a namespace. Where it does not, the
// kubelet refuses a pod that has runAsNonRoot and no UID, because the official MySQL image has no USER.
func (c *Client) NamespaceAssignsUsers(ctx context.Context, name string) (bool, error) {
	namespace, err := c.Namespace(ctx, name)
	return err == nil && assignsUsers(namespace), err
}

// Namespace returns a namespace as it was at most namespaceTTL ago. It must not be modified.
func (c *Client) Namespace(ctx context.Context, name string) (*corev1.Namespace, error) {
	cached, _ := c.namespaces.Get(name)
	if namespace, ok := cached.(*corev1.Namespace); ok {
		return namespace, nil
	}
	namespace := &corev1.Namespace{}
	if err := c.uncached.Get(ctx, client.ObjectKey{Name: name}, namespace); err != nil {
		return nil, fmt.Errorf("get Namespace %s: %w", name, err)
	}
	namespace.ManagedFields = nil
	c.namespaces.Add(name, namespace, namespaceTTL)
	return namespace, nil
}

// assignsUsers is false for the namespaces in which OpenShift skips SecurityContextConstraints, even if they have a
// range.
func assignsUsers(namespace *corev1.Namespace) bool {
	exempt := []string{"default", "kube-system", "kube-public", "openshift", "openshift-infra", "openshift-node"}
	return namespace.Annotations[annotationUIDRange] != "" && !slices.Contains(exempt, namespace.Name) &&
		!slices.Contains([]string{"0", "1"}, namespace.Labels[labelRunLevel])
}
