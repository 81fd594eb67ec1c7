// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// DefaultTopQueries is the default of spec.monitoring.topQueries.
const DefaultTopQueries int32 = 20

// MonitoringSpec configures metrics, alerts and the slow query log.
type MonitoringSpec struct {
	// labels are added to the cluster's PodMonitor, PrometheusRule and dashboard, for example to match the selectors of a
	// Prometheus. The prefix mysql.keelson.dev/ and the keys app.kubernetes.io/name, app.kubernetes.io/component and
	// app.kubernetes.io/managed-by are reserved.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('mysql.keelson.dev/') || k in ['app.kubernetes.io/name', 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by'])",message="the label prefix mysql.keelson.dev/ and the labels app.kubernetes.io/name, component and managed-by are reserved for the operator"
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// disabledAlerts lists alerts to omit from the cluster's PrometheusRule, by name.
	// docs/reference/alerts.md lists the alerts.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=64
	// +listType=set
	// +optional
	DisabledAlerts []string `json:"disabledAlerts,omitempty"`

	// topQueries is how many of the costliest queries each instance exports as metrics, from 0 to 100. The default is 20.
	// The metrics contain the text of each query without its literals; with 0 they contain no SQL text. A change is
	// applied without a restart.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	// +optional
	TopQueries *int32 `json:"topQueries,omitempty"`

	// slowQueryTime enables the slow query log for statements that take longer than this, from 0s to 1h, for example
	// 500ms. The statements are written to the container log with their literals, which may be sensitive. It sets
	// slow_query_log and long_query_time, so spec.mysql may not set them too. A change is applied without a restart.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('1h')",message="slowQueryTime must be between 0s and 1h, for example 500ms"
	// +optional
	SlowQueryTime *metav1.Duration `json:"slowQueryTime,omitempty"`
}
