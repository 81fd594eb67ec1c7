// SPDX-License-Identifier: Apache-2.0

// Package autopilot is the controller of spec.autopilot. It collects the instances' signals, lets
// internal/autopilot/rules decide, stores the decision in status.autopilot, and only then changes the running pods. It
// never writes a spec or a pod template, and never deletes a pod (ADR 0053).
package autopilot
