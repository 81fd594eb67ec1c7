// SPDX-License-Identifier: Apache-2.0

// Package alerts tests the alerts and the dashboard with the Prometheus query engine. It is a separate module because
// that engine has many dependencies.
package alerts
