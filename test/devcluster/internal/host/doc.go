// SPDX-License-Identifier: Apache-2.0

// Package host makes and reverts the cluster's changes outside its own namespaces: cgroups, kernel settings that a
// kubelet changes, mount points and loop devices. It also checks the host's prerequisites.
package host
