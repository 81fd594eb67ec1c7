// SPDX-License-Identifier: Apache-2.0

// Package operation decides which long operations of a cluster may run together. Of finds the running operations in the
// cluster's status, and Set.Ask looks up a request in one table (table.go).
//
// The table covers only what operations need from each other. What an operation needs from the instances, such as
// healthy replicas, is a precondition that its own package checks. Failover is not an operation and never asks.
//
// The package is pure, and stores nothing of its own. An operation starts by writing its step to the status with
// compare-and-swap, so an answer for a stale status cannot take effect. ADR 0065 gives the reasons for the design.
package operation
