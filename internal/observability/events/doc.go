// SPDX-License-Identifier: Apache-2.0

// Package events defines the Kubernetes events that the operator records for a cluster: one constructor for each event,
// and a recorder that rate-limits duplicates.
package events
