// SPDX-License-Identifier: Apache-2.0

package alerts

import (
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/observability/monitoring"
)

// queries returns the expressions of the dashboard's panels by title, with shop/db selected.
func queries() map[string][]string {
	variables := strings.NewReplacer("${namespace}", "shop", "${cluster}", "db", "$__rate_interval", "5m")
	out := map[string][]string{}
	for _, panel := range monitoring.SharedDashboard().Panels {
		for _, target := range panel.Targets {
			out[panel.Title] = append(out[panel.Title], variables.Replace(target.Expr))
		}
	}
	return out
}

// result returns a check of an expression after ten minutes.
func result(expr string, want map[string]float64) object {
	samples := make([]object, 0, len(want))
	for labels, value := range want {
		samples = append(samples, object{"labels": labels, "value": value})
	}
	return object{"expr": expr, "eval_time": "10m", "exp_samples": samples}
}

func TestDashboardQueriesAreValid(t *testing.T) {
	var checks []object
	for _, list := range queries() {
		for _, expr := range list {
			checks = append(checks, result("("+expr+") < 0", nil))
		}
	}
	group := testGroup("no data", nil)
	group["promql_expr_test"] = checks
	promtool(t, nil, group)
}

// A replica that is an hour behind and applies twice as fast as the primary writes needs an hour. A replica that is
// falling behind has no estimate.
func TestDashboardEstimatesCatchUpTime(t *testing.T) {
	const lag = "mysql_instance_replication_lag_seconds"
	group := testGroup("lag", series(lag+"{POD0} 4200-60x10", lag+"{POD1} 60+30x10", lag+"{POD2} 0x10"))
	group["promql_expr_test"] = []object{
		result("round("+queries()["Replication lag"][1]+")", map[string]float64{`{pod="db-0"}`: 3600, `{pod="db-2"}`: 0}),
	}
	promtool(t, nil, group)
}

func TestDashboardAddsUpQueriesOfAllInstances(t *testing.T) {
	var lines []string
	for _, pod := range []string{"POD0", "READER", "OTHER"} {
		labels := pod + `,schema="app",digest="d1"`
		lines = slices.Concat(lines, series(
			"mysql_query_calls_total{"+labels+"} 0+120x10", "mysql_query_info{"+labels+`,text="COMMIT"} 1x10`))
	}
	group := testGroup("queries", lines)
	group["promql_expr_test"] = []object{
		result("round("+queries()["Top queries by calls per second"][0]+")", map[string]float64{`{schema="app",digest="d1",text="COMMIT"}`: 4}),
	}
	promtool(t, nil, group)
}
