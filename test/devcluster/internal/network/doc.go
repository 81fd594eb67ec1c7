// SPDX-License-Identifier: Apache-2.0

// Package network builds the cluster's network: a bridge on the host, a veth pair for each machine, and static routes
// to each node's pods. It keeps packets inside these networks, and injects partitions and latency.
package network
