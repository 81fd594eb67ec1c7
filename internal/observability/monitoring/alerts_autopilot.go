// SPDX-License-Identifier: Apache-2.0

package monitoring

// autopilotAlerts returns the alerts about problems that the autopilot has found and cannot correct.
func (c Cluster) autopilotAlerts() []Alert {
	return []Alert{
		{
			Name: "MySQLPerformanceAbnormal", For: "15m", Severity: severityWarning,
			Expr:        "max(" + c.ofOperator("mysql_operator_performance_abnormal{SCOPE}") + ") == 1",
			Summary:     "A query of " + c.id() + " is much slower than its baseline.",
			Description: "The condition PerformanceNormal names the query. " + c.run("advise"),
		},
		{
			// Placement is at its bound after a switchover that did not help, which has its own alert.
			Name: "MySQLAutopilotAtBound", For: "30m", Severity: severityWarning,
			Expr:        "max by (task) (" + c.ofOperator(`mysql_operator_autopilot_at_bound{SCOPE,task!="Placement"}`) + ") == 1",
			Summary:     "The autopilot job {{ $labels.task }} of " + c.id() + " needs more than it is permitted.",
			Description: "The load remains too high. Raise the bound or reduce the load. " + c.run("advise"),
		},
		{
			Name: "MySQLAutoIncrementNearLimit", For: "15m", Severity: severityWarning,
			Expr:        "max(" + c.ofOperator("mysql_operator_auto_increment_used_ratio{SCOPE}") + ") > 0.8",
			Summary:     "An AUTO_INCREMENT column of " + c.id() + " has used {{ $value | humanizePercentage }} of its range.",
			Description: "Inserts fail at the limit. Widen the column. " + c.run("advise"),
		},
		{
			Name: "MySQLQueryGuardStopped", For: "0m", Severity: severityWarning,
			Expr:        "max(" + c.ofOperator("mysql_operator_autopilot_guard_stopped{SCOPE}") + ") == 1",
			Summary:     "The query guard of " + c.id() + " has stopped, because it interrupted too many sessions.",
			Description: "Long queries and idle transactions are no longer interrupted. " + c.run("advise"),
		},
		{
			Name: "MySQLPlacementDidNotHelp", For: "0m", Severity: severityWarning,
			Expr:        "sum(" + c.ofOperator(`increase(mysql_operator_autopilot_actions_total{SCOPE,task="Placement",result="Failed"}[1h])`) + ") > 0",
			Summary:     "The switchover of " + c.id() + " away from a slow disk failed or did not speed up commits.",
			Description: "The autopilot does not switch back. Check the disks of all in-sync instances. " + c.run("advise"),
		},
	}
}
