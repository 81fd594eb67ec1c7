// SPDX-License-Identifier: Apache-2.0

package wayback

import (
	"fmt"
	"slices"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Describe returns the reason and the message of the condition WayBack. The reason is empty if it is absent.
func Describe(v View) (reason mysqlv1.Reason, message string) {
	w, c := v.Progress.WayBack, v.Cluster
	if w.Exists() {
		w = Next(v) // nothing is stored while the cluster is paused or its spec is invalid
	}
	switch i, _ := v.instance(w.Instance); {
	case w.Returned && v.Progress.Revision != v.Progress.LastGood && follows(VersionOf(c, v.Progress.Revision), v.Versions.Data):
		return mysqlv1.ReasonReturned, w.Ended + "; the upgrade is repeated unless you revert the version"
	case w.Returned:
		return mysqlv1.ReasonReturned, w.Ended
	case w.Ended != "":
		return mysqlv1.ReasonWayBackEnded, "the upgrade cannot be undone, because " + w.Ended
	case !w.Exists():
		return "", ""
	case v.Trouble != "":
		return mysqlv1.ReasonWayBackInterrupted, w.Instance + " reports: " + v.Trouble + "; if it recovers, it " + offer(c, w)
	case !i.Running:
		return mysqlv1.ReasonWayBackInterrupted, w.Instance + " is not in sync, so a return waits; it " + offer(c, w)
	}
	return mysqlv1.ReasonWayBackKept, w.Instance + " " + offer(c, w)
}

func offer(c *mysqlv1.MySQLCluster, w rollout.WayBack) string {
	from, _ := revision.Stored(c, w.From)
	to, _ := revision.Stored(c, w.To)
	var edits []string
	for _, field := range [][3]string{{"spec.version", from.Spec.Version, to.Spec.Version}, {"spec.image", from.Spec.Image, to.Spec.Image}} {
		if name, earlier, later := field[0], field[1], field[2]; earlier != later && earlier == "" {
			edits = append(edits, "remove "+name)
		} else if earlier != later {
			edits = append(edits, "set "+name+" to "+earlier)
		}
	}
	text := fmt.Sprintf("keeps MySQL %s until %s; to return with every write, %s", w.Series, Until(c, w).UTC().Format(time.RFC3339), strings.Join(edits, " and "))
	if validation.IsStandby(c) {
		text += ", after the primary site has returned"
	}
	return text
}

// WhyWithheld returns why a switchover may not choose a replica unless the primary is terminating, or "".
func WhyWithheld(c *mysqlv1.MySQLCluster, p rollout.Progress, replica string) string {
	switch w := p.WayBack; {
	case w.Returned && isAheadOfSpec(c, replica):
		return replica + " still has the MySQL series from before the return"
	case !w.Exists() && replica == w.Instance:
		return replica + " has yet to be upgraded"
	case !IsRequested(c) && replica == w.Instance:
		return replica + " keeps MySQL " + w.Series + " as the way back; to return to it, revert the version"
	case IsRequested(c) && replica != w.Instance && p.AwaitsSwitchover():
		return replica + " does not have MySQL " + w.Series + ", to which the cluster returns"
	}
	return ""
}

func isAheadOfSpec(c *mysqlv1.MySQLCluster, instance string) bool {
	wanted, _ := validation.RequestedVersion(&c.Spec) // zero if it is unknown
	return slices.ContainsFunc(c.Status.Instances, func(i mysqlv1.InstanceStatus) bool {
		own, _ := version.ParseMySQL(i.Version)
		return i.Name == instance && follows(own, wanted)
	})
}
