// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// ReasonDiagnosisReport is used only by events.
const ReasonDiagnosisReport mysqlv1.Reason = "DiagnosisReport"

// DiagnosisReport is recorded when the operator has written a report about crash-looping instances. It names the
// probable cause for each.
func DiagnosisReport(instances, file, place string) Event {
	return warning(ReasonDiagnosisReport, "Diagnose", "Crash loop of %s; see %s in %s", instances, file, place)
}

// DiagnosisReportNotUploaded is recorded when a report stays in the ConfigMap because the backup store failed.
func DiagnosisReportNotUploaded(instances, file, place, cause string) Event {
	return warning(ReasonDiagnosisReport, "Diagnose", "Crash loop of %s; see %s in %s. The backup store failed: %s",
		instances, file, place, cause)
}
