// SPDX-License-Identifier: Apache-2.0

package monitoring

// stepsWithoutData matches the steps of an import in which the cluster runs no mysqld.
const stepsWithoutData = `step=~"Checking|Checked|Copying"`

func importState(matchers string) string {
	return "mysql_operator_import_state{SCOPE," + matchers + "}"
}

// unlessAwaitingData silences an expression while an import or a standby has no data, and for the duration grace
// afterwards. Without that, the alert would fire while the instances start or the operator restarts.
func (c Cluster) unlessAwaitingData(expr, grace string) string {
	importing := "max_over_time(" + importState(stepsWithoutData) + "[" + grace + "])"
	joining := "max_over_time(" + standbyWithoutData() + "[" + grace + ":30s])"
	return "(" + expr + ") unless on () (" + c.ofOperator(importing+" or "+joining) + ")"
}

// ownBackupAlerts returns the backup alerts of the cluster, which has nothing to back up until it has its data.
func (c Cluster) ownBackupAlerts() []Alert {
	alerts := backupAlerts(c.id(), c.maxOfOperator)
	for i, a := range alerts {
		if a.copyGrace != "" {
			alerts[i].Expr = c.unlessAwaitingData(a.Expr, a.copyGrace)
		}
	}
	return alerts
}

func (c Cluster) maxOfOperator(expr string) string { return "max(" + c.ofOperator(expr) + ")" }

// importAlerts returns the alerts about spec.import.
func (c Cluster) importAlerts() []Alert {
	return []Alert{
		{
			// Each retry changes the reason, which would reset For without the range. One failure raises no alert.
			Name: "MySQLImportFailing", For: "1h", Severity: severityWarning,
			Expr: c.maxOfOperator("max_over_time("+importState(`reason=~"SourceRefused|CopyFailed"`)+"[45m])") +
				" and " + c.maxOfOperator(importState(`step=~"Checking|Copying"`)),
			Summary:     "The check or the copy of the source of " + c.id() + " keeps failing.",
			Description: "The operator retries, and each copy loads the source. " + c.run("import"),
		},
		{
			Name: "MySQLImportStalled", For: "15m", Severity: severityWarning,
			Expr:        c.maxOfOperator(importState(`reason="ImportStalled"`)),
			Summary:     "The import into " + c.id() + " cannot continue.",
			Description: "The source may purge binlogs that the cluster still needs. " + c.run("import"),
		},
		{
			Name: "MySQLImportTablesDiffer", For: "30m", Severity: severityWarning,
			Expr:        c.maxOfOperator("mysql_operator_import_mismatched_tables{SCOPE}") + " > 0",
			Summary:     "{{ $value }} tables of " + c.id() + " differ from those of its source.",
			Description: "The cutover is not possible. " + c.run("import"),
		},
		{
			Name: "MySQLImportLagging", For: "1h", Severity: severityWarning,
			Expr:        c.maxOfOperator("mysql_operator_import_lag_seconds{SCOPE}") + " > 300",
			Summary:     c.id() + " is {{ $value | humanizeDuration }} behind the source of its import.",
			Description: "The cutover is not possible until it has caught up. " + c.run("import"),
		},
		{
			Name: "MySQLImportCutoverStuck", For: "2m", Severity: severityCritical,
			Expr:        c.maxOfOperator(importState(`step=~"Fencing|Aborting|Opening"`)),
			Summary:     "The cutover to " + c.id() + " has not finished.",
			Description: "Both the source and the cluster may be refusing writes. " + c.run("import"),
		},
		{
			Name: "MySQLImportSourceWritten", For: "0m", Severity: severityCritical,
			Expr:        c.maxOfOperator(importState(`reason="SourceWritten"`)),
			Summary:     "A client has written to the old server of " + c.id() + " after the cutover.",
			Description: "The cluster lacks that write. Move the client to the cluster. " + c.run("import"),
		},
	}
}
