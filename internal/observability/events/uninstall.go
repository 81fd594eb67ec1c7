// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// ReasonDeletionPolicyIgnored is used only by events.
const ReasonDeletionPolicyIgnored mysqlv1.Reason = "DeletionPolicyIgnored"

// DeletionPolicyIgnored is recorded when a cluster's data is retained because the operator's CRDs were deleted, or
// because the cluster has refused to adopt it.
func DeletionPolicyIgnored(cause string) Event {
	return warning(ReasonDeletionPolicyIgnored, "Delete",
		"Retained the PVCs and Secrets in spite of spec.deletionPolicy, because %s. A new MySQLCluster with this name can adopt them", cause)
}
