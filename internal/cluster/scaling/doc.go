// SPDX-License-Identifier: Apache-2.0

// Package scaling decides how a cluster loses instances and volumes: scale-in (scalein.go), the replacement of volumes
// by re-cloning (replace.go), and hibernation (hibernate.go). They share one stored step, so at most one of them
// disturbs the cluster at a time.
//
// The package leaves replication to the planner. Adjust marks an instance for fencing in the planner's view, and the
// planner moves the primary role away, removes the instance from the in-sync set and stops it. Only then does Next
// commit to deleting its pod and PVC.
//
// The package is pure. The cluster controller and the simulator build a View, call Next, verify the result with Check,
// and execute the Step. ADR 0046 gives the reasons for the design.
package scaling
