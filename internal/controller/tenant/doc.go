// SPDX-License-Identifier: Apache-2.0

// Package tenant applies a cluster's spec.allowedNamespaces to the accounts that other namespaces have created.
// It works from MySQL's record of them, because an account outlives its MySQLUser and its namespace.
package tenant
