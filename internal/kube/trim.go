// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Trim is the cache's transform. It drops the large parts that no controller reads: the managedFields of pods, PVCs and
// StatefulSets that Apply does not need, the text of dashboards, and most of each EndpointSlice. Cached objects of
// these kinds must therefore be written with a patch, never with an update.
func Trim(object any) (any, error) {
	switch o := object.(type) {
	case *corev1.Pod:
		keepAppliedFields(o)
	case *corev1.PersistentVolumeClaim:
		keepAppliedFields(o)
	case *appsv1.StatefulSet:
		keepAppliedFields(o)
	case *discoveryv1.EndpointSlice:
		keepWriteAddresses(o)
	case *corev1.ConfigMap:
		if o.Name == naming.Dashboard(o.Labels[naming.LabelCluster]) {
			for key, text := range o.Data {
				o.Data[key] = abbreviate(text)
			}
		}
	}
	return object, nil
}

// IsOfServiceRW reports whether an EndpointSlice belongs to a -rw Service. It has the labels of its Service, so the
// cache holds those of all Services of a cluster.
func IsOfServiceRW(slice client.Object) bool {
	labels := slice.GetLabels()
	return labels[discoveryv1.LabelServiceName] == naming.ServiceRW(labels[naming.LabelCluster])
}

func keepWriteAddresses(slice *discoveryv1.EndpointSlice) {
	kept := discoveryv1.EndpointSlice{
		TypeMeta:  slice.TypeMeta,
		Namespace: slice.Namespace, Name: slice.Name, UID: slice.UID, ResourceVersion: slice.ResourceVersion,
		Labels: map[string]string{
			naming.LabelCluster: slice.Labels[naming.LabelCluster], discoveryv1.LabelServiceName: slice.Labels[discoveryv1.LabelServiceName],
		},
	}
	if IsOfServiceRW(slice) {
		for _, endpoint := range slice.Endpoints {
			kept.Endpoints = append(kept.Endpoints, discoveryv1.Endpoint{Addresses: endpoint.Addresses})
		}
	}
	*slice = kept
}

func keepAppliedFields(object metav1.Object) {
	applied := slices.DeleteFunc(object.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Operation != metav1.ManagedFieldsOperationApply
	})
	object.SetManagedFields(slices.Clone(applied))
}

// abbreviate replaces a text with its hash, unless it is no longer than that. It is idempotent, as a transform must be.
func abbreviate(text string) string {
	if len(text) <= hex.EncodedLen(sha256.Size) {
		return text
	}
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// Dashboards is the kind ConfigMap for applying want, a dashboard of which the cache holds only the hash.
func Dashboards(want *corev1ac.ConfigMapApplyConfiguration) Kind[*corev1.ConfigMap, *corev1ac.ConfigMapApplyConfiguration] {
	return ConfigMaps().Adjusted(func(got *corev1ac.ConfigMapApplyConfiguration) {
		for key, text := range want.Data {
			if stored, ok := got.Data[key]; ok && stored == abbreviate(text) {
				got.Data[key] = text
			}
		}
	})
}
