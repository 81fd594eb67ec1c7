// SPDX-License-Identifier: Apache-2.0

package router

import (
	"encoding/json"
	"fmt"

	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Selector returns the labels that select the router pods of a cluster.
func Selector(cluster *mysqlv1.MySQLCluster) map[string]string {
	return map[string]string{naming.LabelRouterOf: cluster.Name}
}

// podLabels omits the cluster label. With it, Services, budgets and the operator would take the pods for instances.
func podLabels(cluster *mysqlv1.MySQLCluster) map[string]string {
	labels := resources.Labels(cluster)
	delete(labels, naming.LabelCluster)
	labels[naming.LabelRouterOf], labels[naming.LabelAppComponent] = cluster.Name, naming.AppComponentRouter
	return labels
}

// object is the apply configuration of a top-level object.
type object[C any] interface {
	WithLabels(entries map[string]string) C
	WithAnnotations(entries map[string]string) C
	WithOwnerReferences(values ...*metav1ac.OwnerReferenceApplyConfiguration) C
}

// owned adds the metadata of an object that belongs to a cluster's router. The operator's cache selects by the cluster
// label.
func owned[C object[C]](cluster *mysqlv1.MySQLCluster, o C) C {
	return resources.Inherit(cluster, o).
		WithLabels(resources.Labels(cluster)).
		WithLabels(podLabels(cluster)).
		WithOwnerReferences(resources.Owner(cluster))
}

func labelSelector(labels map[string]string) *metav1ac.LabelSelectorApplyConfiguration {
	return metav1ac.LabelSelector().WithMatchLabels(labels)
}

// convert converts an API type to its apply configuration.
func convert[T any](from any) (T, error) {
	var to T
	text, err := json.Marshal(from)
	if err != nil {
		return to, fmt.Errorf("write %T as JSON: %w", from, err)
	}
	if err := json.Unmarshal(text, &to); err != nil {
		return to, fmt.Errorf("read %T as %T: %w", from, to, err)
	}
	return to, nil
}
