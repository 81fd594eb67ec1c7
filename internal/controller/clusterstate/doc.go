// SPDX-License-Identifier: Apache-2.0

// Package clusterstate holds what a reconcile has observed of one cluster, and derives the facts on which the
// controllers of the members and of the read replicas must agree. It writes nothing.
package clusterstate
