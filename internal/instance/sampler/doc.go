// SPDX-License-Identifier: Apache-2.0

// Package sampler is the part of the autopilot that runs in the pod. It samples mysqld and the container ten times per
// window, runs the query guard, learns the statements' baselines and inspects the schema. The operator reads the
// results through the Signals service, which is separate from the snapshots that drive failover.
//
// The history is kept in one file beside the data. Nothing depends on that file: if it is lost or cannot be written,
// the instance learns again.
package sampler
