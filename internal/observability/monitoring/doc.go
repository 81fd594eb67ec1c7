// SPDX-License-Identifier: Apache-2.0

// Package monitoring defines the Prometheus alerts and the Grafana dashboard. Package resources puts them into the
// objects of a cluster, and config/prometheus and config/grafana hold generated copies of the operator-wide ones.
package monitoring
