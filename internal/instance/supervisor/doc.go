// SPDX-License-Identifier: Apache-2.0

// Package supervisor does the process handling of PID 1. It starts, signals and waits for its children, reaps orphans,
// and splits their output into lines. It is independent of roles.
package supervisor
