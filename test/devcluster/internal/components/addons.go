// SPDX-License-Identifier: Apache-2.0

package components

import "github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"

// The optional add-ons. Each is built only when a cluster requests it.
const (
	// AddonKubeRouter enforces NetworkPolicies.
	AddonKubeRouter = "kube-router"
	// AddonMetricsServer serves the resource metrics API (`kubectl top`).
	AddonMetricsServer = "metrics-server"
	// AddonSnapshotter serves VolumeSnapshots. It consists of the programs SnapshotController and CSISnapshotter.
	AddonSnapshotter = "snapshotter"
)

// The programs of AddonSnapshotter.
const (
	SnapshotController = "snapshot-controller"
	CSISnapshotter     = "csi-snapshotter"
)

// AddonPrograms returns the programs of an add-on, or nil if there is no such add-on.
func AddonPrograms(addon string) []string {
	return map[string][]string{
		AddonKubeRouter: {AddonKubeRouter}, AddonMetricsServer: {AddonMetricsServer},
		AddonSnapshotter: {SnapshotController, CSISnapshotter},
	}[addon]
}

// AddonPath returns where a cluster's machines look for an optional add-on. A machine starts a program as soon as it
// exists, so creating this link enables the add-on without a restart.
func AddonPath(c layout.Cluster, name string) string { return c.Path("bin", name) }
