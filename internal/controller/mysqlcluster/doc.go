// SPDX-License-Identifier: Apache-2.0

// Package mysqlcluster reconciles MySQLCluster objects. A reconcile of a bootstrapped cluster has these stages:
//
//   - load reads the object, adds the finalizer, and checks whether the cluster is paused or its spec is invalid.
//   - observe reads the StatefulSet, the pods, the PVCs and the nodes.
//   - plan builds a planner.View (view.go) from these and from the instances' snapshots, and runs the planner.
//   - act stores the decision with a compare-and-swap, or sends its orders to the instances.
//   - children writes Secrets, certificates, Services, the StatefulSet and so on, if they differ.
//   - topology updates the -rw Service and the pod labels, and restarts the pod that internal/cluster/rollout selects.
//   - report writes the status, then records events and metrics.
//
// For a new cluster, children runs before plan and act. A child object that cannot be written stops no other stage, so
// a missing Service does not delay a failover.
package mysqlcluster
