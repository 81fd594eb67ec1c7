// SPDX-License-Identifier: Apache-2.0

// Package retained keeps a cluster with bootstrap.recovery from opening on retained data that it did not ask for
// (ADR 0091).
package retained
