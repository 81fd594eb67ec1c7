// SPDX-License-Identifier: Apache-2.0

// Package nodeinit is the init process (PID 1) of a machine of the cluster.
//
// A machine is a set of Linux namespaces (PID, mount, network, UTS, IPC) with this program as its first process. It
// starts containerd, the kubelet and the other services, restarts them when they exit, and reaps orphans. When the init
// process is killed, the kernel kills every other process of the machine, including pods, and removes its mounts and
// network. One signal therefore kills a node, and no process has to be found by name.
package nodeinit
