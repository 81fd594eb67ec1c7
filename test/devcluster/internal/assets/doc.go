// SPDX-License-Identifier: Apache-2.0

// Package assets provides the programs of the development cluster, from Debian or from pinned modules, and caches them
// outside the checkout.
//
// Each component is a separate module under test/devcluster/build, because Kubernetes, containerd and the others pin
// conflicting dependencies that must stay out of the operator's go.mod. A program is built when it is first needed,
// once per module content and Go version. Clusters and KUBEBUILDER_ASSETS use a directory of links that is named after
// its targets, so an upgrade in one checkout does not change the programs that another checkout is using.
package assets
