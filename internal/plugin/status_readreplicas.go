// SPDX-License-Identifier: Apache-2.0

package plugin

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

func readReplicasTable(c *mysqlv1.MySQLCluster, live liveCounts) string {
	if len(c.Status.ReadReplicas) == 0 {
		return ""
	}
	yesNo := map[bool]string{true: "yes", false: "no"}
	rows := [][]string{{"READ REPLICA", "SERVING", "STATE", "UNAPPLIED", "CATCH-UP", "WHY"}}
	for _, r := range c.Status.ReadReplicas {
		rows = append(rows, []string{r.Name, yesNo[r.Serving], string(r.State), live.unappliedCell(r.Name), live.catchUpCell(r.Name), r.Message})
	}
	return columns(rows)
}
