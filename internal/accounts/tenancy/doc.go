// SPDX-License-Identifier: Apache-2.0

// Package tenancy decides which namespaces may use a cluster, and with which grants. A tenant is a namespace other than
// the cluster's.
package tenancy
