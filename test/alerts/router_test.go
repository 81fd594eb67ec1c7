// SPDX-License-Identifier: Apache-2.0

package alerts

import "testing"

func router() map[string][]scenario {
	const (
		ofRouter = "pod=db-router-a"
		targets  = `mysql_router_targets{ROUTER,port="writes"} `
		writable = "mysql_instance_open{POD0} 1x20"
	)
	sessions := func(writes, reads string) []string {
		return series("mysql_router_max_sessions{ROUTER} 100x20",
			`mysql_router_sessions{ROUTER,port="writes"} `+writes, `mysql_router_sessions{ROUTER,port="reads"} `+reads)
	}
	closed := func(pod, cause string) string {
		return "mysql_router_closed_sessions_total{" + pod + `,port="writes",cause="` + cause + `"} 0x5 1x30`
	}
	return map[string][]scenario{
		"MySQLRouterCannotReachPrimary": {
			{"it reaches the primary", "10m", series(writable, targets+"1x20"), nil},
			{"it does not", "10m", series(writable, targets+"0x20"), &firing{labels: ofRouter}},
			{"a switchover", "10m", series(writable, targets+"1x9 0 1x9"), nil},
			{"there is no primary", "10m", series("mysql_instance_open{POD0} 0x20", "mysql_instance_open{OTHER} 1x20", targets+"0x20"), nil},
			{"the primary hangs", "10m", series(writable, "mysql_instance_hung{POD0} 1x20", targets+"0x20"), nil},
			{"only reads have no target", "10m", series(writable, `mysql_router_targets{ROUTER,port="reads"} 0x20`), nil},
			{"there is no router", "10m", series(writable), nil},
		},
		"MySQLRouterSessionsNearLimit": {
			{"there is room", "10m", sessions("50x20", "30x20"), nil},
			{"both ports count", "10m", sessions("50x20", "40x20"), &firing{ofRouter, "90%"}},
			{"a burst", "10m", sessions("50x9 99 50x9", "0x20"), nil},
		},
		"MySQLRouterSessionsNotMoved": {
			{"a session held a lock", "10m", series(closed("ROUTER", "lock")), &firing{labels: "cause=lock"}},
			{"it was long ago", "30m", series(closed("ROUTER", "lock")), nil},
			{"an instance failed", "10m", series(closed("ROUTER", "failure")), nil},
			{"a router pod stopped", "10m", series(closed("ROUTER", "stopping")), nil},
			{"the router of another cluster", "10m", series(closed(`job="test/db.router",pod="db-router-a"`, "lock")), nil},
		},
	}
}

func TestDashboardShowsNoWaitAsZero(t *testing.T) {
	var lines []string
	for port, values := range map[string]string{"writes": "0+1x10", "reads": "0x10"} {
		labels := `ROUTER,port="` + port + `"`
		lines = append(lines, "mysql_router_wait_seconds_count{"+labels+"} "+values,
			"mysql_router_wait_seconds_bucket{"+labels+`,le="1"} `+values, "mysql_router_wait_seconds_bucket{"+labels+`,le="+Inf"} `+values)
	}
	group := testGroup("waits", lines)
	group["promql_expr_test"] = []object{
		result("round("+queries()["Wait for an instance"][0]+")", map[string]float64{`{port="writes"}`: 1, `{port="reads"}`: 0}),
	}
	promtool(t, nil, group)
}
