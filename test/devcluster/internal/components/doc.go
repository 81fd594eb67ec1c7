// SPDX-License-Identifier: Apache-2.0

// Package components derives the command line and configuration files of each program from the cluster's layout.
// Timings are the Kubernetes defaults unless fast ones are requested, so that measurements are comparable with other
// clusters.
package components
