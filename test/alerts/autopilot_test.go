// SPDX-License-Identifier: Apache-2.0

package alerts

func autopilot() map[string][]scenario {
	const (
		abnormal = "mysql_operator_performance_abnormal{CLUSTER} "
		used     = "mysql_operator_auto_increment_used_ratio{CLUSTER} "
		stopped  = "mysql_operator_autopilot_guard_stopped{CLUSTER} "
	)
	atBound := func(task, values string) []string {
		return series(`mysql_operator_autopilot_at_bound{CLUSTER,task="` + task + `"} ` + values)
	}
	action := func(task, result string) []string {
		return series(`mysql_operator_autopilot_actions_total{CLUSTER,task="` + task + `",result="` + result + `"} 0x10 1x10`)
	}
	return map[string][]scenario{
		"MySQLPerformanceAbnormal": {
			{"a query was slow for ten minutes", "20m", series(abnormal + "0x10 1x10"), nil},
			{"a query stays slow", "20m", series(abnormal + "1x20"), &firing{}},
		},
		"MySQLAutopilotAtBound": {
			{"a short peak", "40m", atBound("CPU", "0x30 1x10"), nil},
			{"the CPU stays at its maximum", "40m", atBound("CPU", "1x40"), &firing{labels: "task=CPU"}},
			{"placement has its own alert", "40m", atBound("Placement", "1x40"), nil},
		},
		"MySQLAutoIncrementNearLimit": {
			{"there is only advice", "20m", series(used + "0.7x20"), nil},
			{"little of the range is left", "20m", series(used + "0.9x20"), &firing{value: "90%"}},
		},
		"MySQLQueryGuardStopped": {
			{"the guard runs", "5m", series(stopped + "0x5"), nil},
			{"the guard has stopped", "5m", series(stopped + "0x4 1"), &firing{}},
		},
		"MySQLPlacementDidNotHelp": {
			{"the switchover helped", "20m", action("Placement", "Kept"), nil},
			{"another job failed", "20m", action("Memory", "Failed"), nil},
			{"the switchover did not help", "20m", action("Placement", "Failed"), &firing{}},
		},
	}
}
