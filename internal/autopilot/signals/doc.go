// SPDX-License-Identifier: Apache-2.0

// Package signals defines what an instance measures and finds for the autopilot. The instance manager produces these
// values (package sampler), and the operator reads them with client.Pool.ReadSignals.
package signals
