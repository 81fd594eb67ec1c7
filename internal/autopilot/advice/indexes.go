// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"fmt"
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// IndexesOf returns the stored state of the work on indexes, or the zero value.
func IndexesOf(c *mysqlv1.MySQLCluster) mysqlv1.IndexesStatus {
	if a := c.Status.Autopilot; a != nil && a.Indexes != nil {
		return *a.Indexes.DeepCopy()
	}
	return mysqlv1.IndexesStatus{}
}

// WhyNotCreated returns why the autopilot may not create an index, or "".
func WhyNotCreated(a mysqlv1.AutopilotSpec, x mysqlv1.ProvenIndex) string {
	switch {
	case a.Mode != mysqlv1.AutopilotAuto || a.Indexes == nil || a.Indexes.MaxBuildTime == nil:
		return "that needs mode Auto and spec.autopilot.indexes.maxBuildTime"
	case !slices.Contains(a.Indexes.Databases, x.Database):
		return "spec.autopilot.indexes.databases does not name its database"
	case float64(x.BuildSeconds) > a.Indexes.MaxBuildTime.Seconds():
		return "the build takes longer than spec.autopilot.indexes.maxBuildTime"
	}
	return x.Obstacle
}

func missingIndexes(c *mysqlv1.MySQLCluster) (found []recommendation) {
	for _, stored := range IndexesOf(c).Proven {
		x, who := index.Proven(stored), "The autopilot will create it"
		if why := WhyNotCreated(c.Spec.Autopilot, stored); why != "" {
			who = "The autopilot does not create it: " + why
		}
		found = append(found, recommendation{
			Job: mysqlv1.JobIndexes, Subject: identifier.Quote(x.Database, x.Table, x.Name), SQL: x.Create() + ";",
			Message: fmt.Sprintf("Table %s lacks an index. %s", x.On(), who), Evidence: "Measured " + x.Evidence(),
		})
	}
	return found
}

// withProof adds what happened on the copy to the advice to drop indexes.
func withProof(c *mysqlv1.MySQLCluster, found []recommendation) []recommendation {
	drops := IndexesOf(c).Drops
	for i := range found {
		r := &found[i]
		switch at := slices.IndexFunc(drops, func(d mysqlv1.TestedDrop) bool { return d.Index == r.Subject }); {
		case at < 0:
			r.Evidence += ". This is not proven on a copy"
		case drops[at].NeededBy == "":
			r.Evidence += ". On a copy, no measured query became worse without it"
		default:
			r.Message, r.SQL = fmt.Sprintf("Keep index %s, although it seems unnecessary", r.Subject), ""
			r.Evidence += fmt.Sprintf(". But on a copy, query %s failed or read more rows without it", drops[at].NeededBy)
		}
	}
	return found
}

// proofChanged reports whether advice on an index has a new text. No sample changes that text.
func proofChanged(old, found recommendation) bool {
	return slices.Contains([]string{ReasonMissingIndex, ReasonRedundantIndex, ReasonUnusedIndex}, old.Reason) &&
		(old.Message != found.Message || old.Evidence != found.Evidence)
}
