// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// ofRouter restricts an expression to the cluster's router pods, which have a job of their own.
func (c Cluster) ofRouter(expr string) string {
	return strings.ReplaceAll(expr, scope, fmt.Sprintf("job=%q", c.Namespace+"/"+naming.RouterPodMonitor(c.Name)))
}

// routerSessionUse is the number of sessions of each router pod as a share of its limit, which covers both ports.
const routerSessionUse = "sum by (pod) (mysql_router_sessions{SCOPE}) / max by (pod) (mysql_router_max_sessions{SCOPE})"

// routerAlerts returns the alerts over the metrics of the router pods.
func (c Cluster) routerAlerts() []Alert {
	pod := "The router pod {{ $labels.pod }} of " + c.id()
	return []Alert{
		{
			// Without a writable primary no router pod has a target, and MySQLClusterNotWritable fires instead.
			Name: "MySQLRouterCannotReachPrimary", For: "2m", Severity: severityCritical,
			Expr: c.ofRouter(`max by (pod) (mysql_router_targets{SCOPE,port="writes"}) == 0`) + " and on () " +
				c.ofMembers("(mysql_instance_open{SCOPE} == 1 unless mysql_instance_hung{SCOPE} == 1)"),
			Summary:     pod + " has no instance for writes, although the primary is writable.",
			Description: "Clients of that pod cannot write. Read its log, and check the network between it and the primary.",
		},
		{
			Name: "MySQLRouterSessionsNearLimit", For: "2m", Severity: severityWarning,
			Expr:        c.ofRouter(routerSessionUse + " > 0.85"),
			Summary:     pod + " uses {{ $value | humanizePercentage }} of its session limit.",
			Description: "The pod refuses new connections at the limit. Shrink the connection pools, or raise spec.router.replicas.",
		},
		{
			// No session can move when its instance fails or its router pod stops.
			Name: "MySQLRouterSessionsNotMoved", For: "0m", Severity: severityWarning,
			Expr: c.ofRouter(`sum by (cause) (increase(mysql_router_closed_sessions_total{SCOPE,cause!~"failure|stopping"}[15m])) > 0`),
			Summary: "The router of " + c.id() + " closed sessions in a planned change, because it could not move them " +
				"({{ $labels.cause }}).",
			Description: "Their clients had to reconnect, and requests may have failed. The runbook has a remedy for each cause.",
		},
	}
}

func (c Cluster) routerPanels() []panel {
	const byPort = "{{port}}"
	of := func(expr, legend string) []query { return []query{{c.ofRouter(expr), legend}} }
	increase := func(label, metric string) string {
		return "sum by (" + label + ") (increase(" + metric + "{SCOPE}[$__rate_interval]))"
	}
	// The quantile is NaN while no client waits.
	wait := "histogram_quantile(0.99, sum by (port, le) (" + rate("mysql_router_wait_seconds_bucket") + ")) >= 0 or " +
		"0 * sum by (port) (mysql_router_wait_seconds_count{SCOPE})"
	return []panel{
		{typeGraph, "Router sessions", unitCount, "", of("sum by (port) (mysql_router_sessions{SCOPE})", byPort)},
		{typeGraph, "Use of the session limit", unitShare, "A router pod refuses new connections at 100%.", of(routerSessionUse, byPod)},
		{
			typeGraph, "Instances that get new sessions", unitCount, "Each router pod should have one for writes.",
			of("max by (pod, port) (mysql_router_targets{SCOPE})", "{{pod}} {{port}}"),
		},
		{
			typeGraph, "Moved sessions", unitCount, "Sessions that continued on another instance.",
			of(increase("port", "mysql_router_moved_sessions_total"), byPort),
		},
		{
			typeGraph, "Closed sessions", unitCount, "Sessions that the router closed instead of moving them, by cause.",
			of(increase("cause", "mysql_router_closed_sessions_total"), "{{cause}}"),
		},
		{typeGraph, "Wait for an instance", unitSeconds, "The 99th percentile of the waits of logins and commands.", of(wait, byPort)},
	}
}
