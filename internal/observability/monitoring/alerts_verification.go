// SPDX-License-Identifier: Apache-2.0

package monitoring

// verificationAlerts returns the alerts about the comparison of the replicas with the primary.
func (c Cluster) verificationAlerts() []Alert {
	return []Alert{{
		Name: "MySQLReplicaDiffers", For: "1m", Severity: severityCritical,
		Expr:        c.maxOfOperator("mysql_operator_replicas_differing{SCOPE}") + " > 0",
		Summary:     "A replica of " + c.id() + " has other data than the primary.",
		Description: "It serves no reads, and a failover to it would change the data. " + c.run("status"),
	}}
}
