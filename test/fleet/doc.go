// SPDX-License-Identifier: Apache-2.0

// Package fleet measures one operator process with many clusters, on Linux. The API server and etcd are real. The
// instances are those of package plannertest, run in real time, and serve the wire protocol with mTLS on loopback
// addresses. The benchmark does not fail because of a figure. Run it with make bench-fleet. Build tag: bench.
package fleet
