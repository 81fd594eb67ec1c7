// SPDX-License-Identifier: Apache-2.0

// Command scan checks the manifests of an OLM bundle with kube-score, with the restricted Pod Security Standard, and
// for RBAC permissions that allow privilege escalation. It fails for every finding that has no exception, and for every
// exception that has no finding.
package main
