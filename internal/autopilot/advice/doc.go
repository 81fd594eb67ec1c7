// SPDX-License-Identifier: Apache-2.0

// Package advice turns what the instances have found into the autopilot's recommendations, the history entries of the
// query guard, and the condition PerformanceNormal. It has no clock and does no I/O.
package advice
