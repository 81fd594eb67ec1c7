// SPDX-License-Identifier: Apache-2.0

package naming

// Objects of the operator's webhooks, by the names that config/default gives them. A test compares the two.
const (
	// WebhookService is the Service through which the API server reaches the webhooks.
	WebhookService = "mysql-operator-webhook-service"
	// WebhookSecret holds the certificate that the operator issues for the webhooks.
	WebhookSecret = "mysql-operator-webhook-certificate" //nolint:gosec // the name of a Secret, not its content
	// WebhookMutating and WebhookValidating are the webhook configurations.
	WebhookMutating   = "mysql-operator-mutating-webhook-configuration"
	WebhookValidating = "mysql-operator-validating-webhook-configuration"
)

// AccessPolicy is the ValidatingAdmissionPolicy, and its binding, that the operator writes.
const AccessPolicy = "access." + Group

// ClusterCRD is the name of the MySQLCluster CRD.
const ClusterCRD = "mysqlclusters." + Group
