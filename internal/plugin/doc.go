// SPDX-License-Identifier: Apache-2.0

// Package plugin implements `kubectl mysql`. It displays a cluster's status and sends requests to the operator through
// annotations. It runs with the user's RBAC permissions and never changes a pod itself.
package plugin
