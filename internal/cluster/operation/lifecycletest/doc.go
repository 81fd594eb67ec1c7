// SPDX-License-Identifier: Apache-2.0

// Package lifecycletest is the lifecycle simulator. Its tests start random operations on a coarse model of a cluster,
// beside each other and beside faults, let the real pure packages decide every step, and check the invariants L1 to L8
// of docs/development/lifecycle.md.
//
// The model replaces Kubernetes, mysqld, the Jobs, the object store and, once a cluster has data, the planner. Package
// plannertest simulates failover in detail.
package lifecycletest
