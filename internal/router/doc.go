// SPDX-License-Identifier: Apache-2.0

// Package router is the process of a router pod. It follows the managers of a cluster's instances, and tells one relay
// for each port where sessions belong (ADR 0103). It needs neither the operator nor the API server, and has no account.
package router
