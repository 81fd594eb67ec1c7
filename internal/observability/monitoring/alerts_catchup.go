// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"cmp"
	"fmt"
	"time"
)

// defaultCatchUpTime is the catch-up time that raises an alert in a cluster without spec.failover.maxCatchUpTime.
const defaultCatchUpTime = 30 * time.Second

// catchUpAlerts returns the alerts about the backlog that a failover waits for, and about the cost of bounding it.
func (c Cluster) catchUpAlerts() []Alert {
	limit := cmp.Or(c.MaxCatchUpTime, defaultCatchUpTime)
	return []Alert{
		{
			Name: "MySQLCatchUpTimeHigh", For: "5m", Severity: severityWarning,
			Expr:        fmt.Sprintf("(%s) > %g", c.bestCatchUpTime(), limit.Seconds()),
			Summary:     "A failover of " + c.id() + " would wait about {{ $value | humanizeDuration }} for a replica to catch up.",
			Description: fmt.Sprintf("No replica can apply what it has received within %s. ", limit) + c.run("why"),
		},
		{
			// The median ignores the moments in which flow control lowers the delay to zero.
			Name: "MySQLCommitsDelayed", For: "25m", Severity: severityWarning,
			Expr:        c.ofMembers("max by (pod) (quantile_over_time(0.5, mysql_instance_commit_delay_seconds{SCOPE}[10m])) > 0"),
			Summary:     "{{ $labels.pod }} of " + c.id() + " delays commits by {{ $value | humanizeDuration }}, because the replicas cannot keep up.",
			Description: "The application has been slowed down for half an hour. Make the replicas faster, or write less. " + c.run("status"),
		},
	}
}

// bestCatchUpTime is the lowest catch-up time of a member. It ignores a donor, whose applier is stopped on purpose, and
// prefers the semi-sync replicas, because one that receives nothing has no backlog and would hide theirs.
func (c Cluster) bestCatchUpTime() string {
	const replicas = "mysql_instance_catch_up_seconds{SCOPE} unless mysql_instance_lending{SCOPE} == 1"
	return c.ofMembers("min(" + replicas + " and mysql_instance_semisync_acknowledging{SCOPE} == 1) or min(" + replicas + ")")
}
