// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"encoding/json"
	"fmt"

	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// labelGrafanaDashboard is the label by which Grafana's sidecar finds dashboards.
const labelGrafanaDashboard = "grafana_dashboard"

// Dashboard returns the ConfigMap with the cluster's Grafana dashboard. Its key is unique among all clusters, because
// the sidecar writes the dashboards of all namespaces into one directory.
func Dashboard(in Input) (*corev1ac.ConfigMapApplyConfiguration, error) {
	dashboard := monitored(in.Cluster).Dashboard()
	text, err := json.Marshal(dashboard)
	if err != nil {
		return nil, fmt.Errorf("encode dashboard: %w", err)
	}
	given := MonitoringMetadata(in.Cluster)
	return corev1ac.ConfigMap(naming.Dashboard(in.Cluster.Name), in.Cluster.Namespace).
		WithLabels(map[string]string{labelGrafanaDashboard: "1"}).
		WithLabels(given.labels).
		WithLabels(Labels(in.Cluster)).
		WithAnnotations(given.annotations).
		WithOwnerReferences(Owner(in.Cluster)).
		WithData(map[string]string{dashboard.UID + ".json": string(text)}), nil
}
