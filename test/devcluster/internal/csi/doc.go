// SPDX-License-Identifier: Apache-2.0

// Package csi is the cluster's CSI driver: a controller that creates volumes on the host, and a service on each node
// that mounts them.
package csi
