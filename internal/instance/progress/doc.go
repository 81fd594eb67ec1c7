// SPDX-License-Identifier: Apache-2.0

// Package progress measures whether an instance is getting closer to being in sync. The operator extends the deadline
// of an update only on this evidence, so that a slow recovery is not rolled back and a stuck one is.
package progress
