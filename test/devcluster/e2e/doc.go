// SPDX-License-Identifier: Apache-2.0

// Package e2e tests the development cluster on this machine (`make test-devcluster`). It has the build tag devcluster,
// because it needs root and changes the host's network and mounts while it runs.
package e2e
