// SPDX-License-Identifier: Apache-2.0

// Package samples converts the autopilot's samples to and from their wire format.
package samples
