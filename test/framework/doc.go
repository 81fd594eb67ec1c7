// SPDX-License-Identifier: Apache-2.0

// Package framework is shared by the end-to-end tests and benchmarks. It connects to a Kubernetes cluster that runs the
// operator, executes commands in pods, generates write load, starts an S3 server and injects faults.
package framework
