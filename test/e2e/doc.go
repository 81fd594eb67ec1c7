// SPDX-License-Identifier: Apache-2.0

// Package e2e tests the operator's guarantees on a real Kubernetes cluster with real MySQL servers. The manifests are
// in testdata. Tests named TestCore… run in CI. Build tag: e2e.
//
// The tests need a cluster with the operator installed. `make e2e-core` and `make e2e` start the development cluster;
// hack/on-cluster lists the variables that select another cluster and the commands that inject faults. The test that
// powers off all nodes writes from this machine, so Service addresses must be routable from it.
package e2e
