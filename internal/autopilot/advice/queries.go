// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"fmt"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

func subjectOf(q signals.Query) string {
	if q.Schema == "" {
		return q.Digest
	}
	return q.Digest + " in " + identifier.Quote(q.Schema)
}

func slowerQueries(reports []signals.Report) (found []recommendation) {
	for _, r := range reports {
		for _, a := range r.Anomalies {
			found = append(found, recommendation{
				Job: mysqlv1.JobAdvice, Subject: subjectOf(a.Query),
				Message: fmt.Sprintf("Query %s is much slower than its baseline. Check its plan with EXPLAIN, and look for a "+
					"dropped index or for lock waits: %s", subjectOf(a.Query), a.Text),
				Evidence: fmt.Sprintf("On %s its mean latency is %s against a baseline of %s, which adds %.2f to the load",
					r.Instance, rounded(a.Latency), rounded(a.Baseline), a.ExcessLoad),
			})
		}
	}
	return found
}

func costlyQueries(reports []signals.Report) (found []recommendation) {
	for _, r := range reports {
		for _, q := range r.Costly {
			found = append(found, recommendation{
				Job: mysqlv1.JobAdvice, Subject: subjectOf(q.Query),
				Message: fmt.Sprintf("Query %s examines far more rows than it returns or changes. Check its plan with EXPLAIN, and add an "+
					"index on the columns that it filters by, unless you already have or MissingIndex names one: %s", subjectOf(q.Query), q.Text),
				Evidence: fmt.Sprintf("On %s it examines %d rows for each row that it needs, and adds %.2f to the load",
					r.Instance, q.RowsExamined, q.Load),
			})
		}
	}
	return found
}
