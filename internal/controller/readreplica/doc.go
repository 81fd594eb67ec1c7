// SPDX-License-Identifier: Apache-2.0

// Package readreplica reconciles the read replicas of a cluster: it carries out the decisions of
// internal/cluster/readreplica. The cluster controller issues their certificates and maintains the streams to them.
package readreplica
