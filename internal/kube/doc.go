// SPDX-License-Identifier: Apache-2.0

// Package kube contains the Kubernetes client helpers: server-side apply that skips unchanged objects, deletes with
// preconditions, the compare-and-swap of status.ha, conditions, reconcile outcomes, watch predicates, and API request
// counting.
package kube
