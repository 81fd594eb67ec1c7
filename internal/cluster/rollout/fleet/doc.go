// SPDX-License-Identifier: Apache-2.0

// Package fleet decides which clusters may restart their instances after an operator upgrade (ADR 0072). It is pure.
//
// An admission expires unless the cluster's update advances, so no cluster can keep the others waiting. Only a rollback
// stops them.
package fleet
