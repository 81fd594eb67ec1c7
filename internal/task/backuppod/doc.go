// SPDX-License-Identifier: Apache-2.0

// Package backuppod builds the Jobs and the Deployment that run backup tasks, and the objects that they need.
package backuppod
