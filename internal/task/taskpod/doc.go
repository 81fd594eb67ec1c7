// SPDX-License-Identifier: Apache-2.0

// Package taskpod observes the Jobs and pods that run backup tasks.
package taskpod
