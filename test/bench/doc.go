// SPDX-License-Identifier: Apache-2.0

// Package bench runs benchmarks on a real cluster and prints tables. Each compares the operator with an alternative,
// measured in the same run on the same machine. No benchmark fails because of a timing.
//
// E2E_KUBECONFIG and E2E_MYSQL_VERSION select the cluster, and RUNS sets the number of repetitions. E2E_PARTITION is a
// command that partitions a node with --node NAME and heals it with --node NAME --heal. The bench-… targets of make set
// these for the development cluster. Build tag: bench.
package bench
