// SPDX-License-Identifier: Apache-2.0

package resources

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// PodMonitor returns the PodMonitor that scrapes the instances.
func PodMonitor(in Input) *unstructured.Unstructured {
	return monitoringObject(in, "PodMonitor", naming.PodMonitor(in.Cluster.Name), map[string]any{
		"selector":            map[string]any{"matchLabels": anyMap(Selector(in.Cluster))},
		"podMetricsEndpoints": []any{map[string]any{"port": naming.PortNameMetrics}},
		"podTargetLabels":     []any{naming.LabelCluster, naming.LabelInstance, naming.LabelRole},
	})
}

// RouterPodMonitor returns the PodMonitor that scrapes the router pods. Prometheus names a job after its PodMonitor, so
// queries about the instances do not select these pods.
func RouterPodMonitor(in Input) *unstructured.Unstructured {
	return monitoringObject(in, "PodMonitor", naming.RouterPodMonitor(in.Cluster.Name), map[string]any{
		"selector":            map[string]any{"matchLabels": map[string]any{naming.LabelRouterOf: in.Cluster.Name}},
		"podMetricsEndpoints": []any{map[string]any{"port": naming.PortNameMetrics}},
		"podTargetLabels":     []any{naming.LabelRouterOf},
	})
}

// MonitoringMetadata returns what the monitoring objects inherit: spec.inheritedMetadata, overridden by the valid
// entries of spec.monitoring.labels.
func MonitoringMetadata(cluster *mysqlv1.MySQLCluster) Metadata {
	m := Inherited(cluster)
	m.labels = union(m.labels, validLabels(cluster.Spec.Monitoring.Labels))
	return m
}

// monitoringObject returns a Prometheus operator object owned by the cluster. It is unstructured to avoid a dependency
// on that operator's types.
func monitoringObject(in Input, kind, name string, spec map[string]any) *unstructured.Unstructured {
	out := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	out.SetGroupVersionKind(schema.GroupVersionKind{Group: "monitoring.coreos.com", Version: "v1", Kind: kind})
	out.SetName(name)
	out.SetNamespace(in.Cluster.Namespace)
	out.SetLabels(Labels(in.Cluster))
	MonitoringMetadata(in.Cluster).SetOn(out)
	out.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(in.Cluster, mysqlv1.GroupVersion.WithKind("MySQLCluster"))})
	return out
}

func anyMap(in map[string]string) map[string]any {
	out := make(map[string]any, len(in))
	for k, v := range in {
		out[k] = v
	}
	return out
}
