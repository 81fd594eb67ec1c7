// SPDX-License-Identifier: Apache-2.0

// Package convert decides how the statements in the binlogs of an import's source must change, so that they have the
// same effect on the cluster's data (ADR 0081). What it does not recognize passes unchanged.
package convert
