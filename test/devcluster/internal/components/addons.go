// SPDX-License-Identifier: Apache-2.0

package components

import "github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"

// The optional add-ons. Each is built only when a cluster requests it.
const (
	// AddonKubeRouter enforces NetworkPolicies.
	AddonKubeRouter = "kube-router"
	// AddonMetricsServer serves the resource metrics API (`kubectl top`).
	AddonMetricsServer = "metrics-server"
)

// AddonPath returns where a cluster's machines look for an optional add-on. A machine starts a program as soon as it
// exists, so creating this link enables the add-on without a restart.
func AddonPath(c layout.Cluster, name string) string { return c.Path("bin", name) }
