// SPDX-License-Identifier: Apache-2.0

package alerts

import (
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/observability/monitoring"
)

// The cluster's maxCatchUpTime is five seconds.
func catchUp() map[string][]scenario {
	replica := func(pod, seconds, acknowledges, lends string) []string {
		return series("mysql_instance_catch_up_seconds{"+pod+"} "+seconds,
			"mysql_instance_semisync_acknowledging{"+pod+"} "+acknowledges+"x20", "mysql_instance_lending{"+pod+"} "+lends+"x20")
	}
	slow := replica("POD1", "90x20", "1", "0")
	besideSlow := func(lines []string) []string { return slices.Concat(slow, lines) }
	const delay = "mysql_instance_commit_delay_seconds{POD0} "
	return map[string][]scenario{
		"MySQLCatchUpTimeHigh": {
			{"one replica keeps up", "10m", besideSlow(replica("POD2", "0.2x20", "1", "0")), nil},
			{"no replica keeps up", "10m", besideSlow(replica("POD2", "6x20", "1", "0")), &firing{value: "6s"}},
			{"a burst of writes", "10m", replica("POD1", "0x7 90x12", "1", "0"), nil},
			{"it is within the bound", "10m", replica("POD1", "4x20", "1", "0"), nil},
			{"only a read replica is behind", "10m", replica("READER", "90x20", "0", "0"), nil},
			{"only a read replica keeps up", "10m", besideSlow(replica("READER", "0x20", "0", "0")), &firing{value: "1m 30s"}},
			{"the only replica is a donor", "10m", replica("POD1", "90x20", "1", "1"), nil},
			{"only a replica that is not in sync has no backlog", "10m", besideSlow(replica("POD2", "0x20", "0", "0")), &firing{value: "1m 30s"}},
			{"an asynchronous replica is behind", "10m", replica("POD1", "90x20", "0", "0"), &firing{value: "1m 30s"}},
			{"another cluster is behind", "10m", replica("OTHER", "90x20", "1", "0"), nil},
		},
		"MySQLCommitsDelayed": {
			{"commits are not delayed", "40m", series(delay + "0x40"), nil},
			{"a batch of ten minutes", "40m", series(delay + "0x29 0.02x10"), nil},
			{"commits are delayed with short breaks", "40m", series(delay + "0.02x18 0 0.02x12 0 0.02x9"), &firing{byPod, "20ms"}},
		},
	}
}

func TestCatchUpAlertHasADefaultLimit(t *testing.T) {
	all := monitoring.Cluster{Namespace: "shop", Name: "db"}.Alerts()
	alert := all[slices.Index(monitoring.Names(all), "MySQLCatchUpTimeHigh")]
	var groups []object
	for seconds, want := range map[string]map[string]float64{"29": nil, "31": {"{}": 31}} {
		group := testGroup(seconds, series("mysql_instance_catch_up_seconds{POD1} "+seconds+"x10"))
		group["promql_expr_test"] = []object{result(alert.Expr, want)}
		groups = append(groups, group)
	}
	promtool(t, nil, groups...)
}
