// SPDX-License-Identifier: Apache-2.0

package spec

import (
	"fmt"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// CurrentTimeline returns the ID of a cluster's timeline, or "" while it has no data.
func CurrentTimeline(c *mysqlv1.MySQLCluster) string {
	loading := c.Status.Restore != nil && c.Status.Restore.Step == mysqlv1.RestoreLoading
	if ha := c.Status.HA; ha != nil && ha.Bootstrapped && !loading {
		return ha.ClusterUID
	}
	return ""
}

// RequestedTimeline returns the timeline that a backup must hold, which is the one that was current when it was
// requested, or "" if there has been none yet. replaced is a message if the cluster no longer has that data. Without
// this check, a backup that was meant to save the data from before a restore could complete with the data from after
// it.
func RequestedTimeline(backup *mysqlv1.MySQLBackup, c *mysqlv1.MySQLCluster) (timeline, replaced string) {
	timeline, current, origin := backup.Status.Timeline, CurrentTimeline(c), c.Status.Origin
	restored := origin != nil && origin.ReplacedClusterUID != ""
	switch {
	case timeline == "" && restored && backup.CreationTimestamp.Before(&origin.Time):
		timeline = origin.ReplacedClusterUID // the operator did not see the backup before the restore
	case timeline == "":
		return current, ""
	}
	if restored && timeline == origin.ReplacedClusterUID || current != "" && timeline != current {
		replaced = fmt.Sprintf("the data that MySQLCluster %s had when this backup was requested (timeline %s) has been "+
			"replaced; create another MySQLBackup to back up the current data", c.Name, timeline)
	}
	return timeline, replaced
}
