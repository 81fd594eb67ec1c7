// SPDX-License-Identifier: Apache-2.0

// Package cluster starts and stops clusters and injects faults.
//
// Every operation can be interrupted and repeated. The state is read from the host and from small records in the
// cluster's directory, each of which is written before the thing it describes can act:
//
//	STATE/slots.json          which cluster has which addresses
//	STATE/machine.json        the host's settings before the first cluster
//	STATE/NAME/cluster.json   number of nodes, timings, source of Kubernetes
//	STATE/NAME/machines/M.pid init process of machine M; killing it kills all of M
package cluster
