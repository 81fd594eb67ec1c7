// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	operations "github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func statusCommand(open opener) *cobra.Command {
	return &cobra.Command{
		Use:   "status NAME",
		Short: "Show the primary, the in-sync set and every instance",
		Long: `Show the primary, the in-sync set, every instance, the progress of an update, and the conditions that need
attention.

The GTIDS column compares an instance's executed transactions with the primary's: "=" means equal, "-42" means 42 are
missing, and "+3" means 3 that the primary does not have. UNAPPLIED counts the transactions that a replica has received
but not applied; it must apply them before it can become the primary. CATCH-UP is the estimated time for that.

These current values require the get permission on pods/proxy. With pods/exec, the command also shows
exhausted connections and lock pile-ups.`,
		Example:           "  kubectl mysql status my-cluster -n shop",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: complete(open, false),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, _ []string) error {
			s.print(paragraphs(s.staleNotice(ctx, cluster), renderStatus(cluster, s.readCounts(ctx, cluster))))
			if problems := s.clientProblems(ctx, cluster); len(problems) > 0 {
				s.print("\n" + paragraphs(problems...))
			}
			return nil
		}),
	}
}

func renderStatus(c *mysqlv1.MySQLCluster, live liveCounts) string {
	return paragraphs(unobservedNotice(c), summary(c), instancesTable(c, live), live.notice(c), readReplicasTable(c, live),
		live.lagNotice(c), conditionsTable(c))
}

func summary(c *mysqlv1.MySQLCluster) string {
	ha := haStatus(c)
	rows := [][]string{{"Cluster:", strings.TrimSuffix(c.Namespace+"/"+c.Name+", "+c.Status.Phase, ", ")}}
	if ha.Primary != "" {
		rows = append(rows,
			[]string{"Primary:", ha.Primary + ", " + writeState(c)},
			[]string{"In sync:", fmt.Sprintf("%s (%d required)", strings.Join(members(ha.InSync), ", "), ha.MinInSync)})
	}
	if ha.Step != "" {
		rows = append(rows, []string{"Step:", stepName(ha)})
	}
	rows = append(rows, importRows(c)...)
	rows = append(rows, siteRows(c)...)
	rows = append(rows, rolloutRows(c)...)
	rows = append(rows, waitingRows(c)...)
	return columns(append(rows, backupRows(c)...))
}

// waitingRows returns a line for each change of the spec that waits for another operation.
func waitingRows(c *mysqlv1.MySQLCluster) [][]string {
	var rows [][]string
	// Without a time, the update of a read replica counts for as long as the status shows it.
	running := operations.Of(c, time.Time{})
	for _, request := range running.Requested(c) {
		if answer := running.Ask(request); answer.Blocks() {
			rows = append(rows, []string{string(request) + ":", answer.Message})
		}
	}
	return rows
}

func stepName(ha mysqlv1.HAStatus) string {
	if ha.Target == "" {
		return ha.Step
	}
	return ha.Step + " to " + ha.Target
}

// followingState says why a following primary accepts no writes.
func followingState(c *mysqlv1.MySQLCluster) string {
	switch {
	case isStandby(c):
		return "is read-only because this site is a standby"
	case c.Spec.Sites != nil:
		return "is read-only while the sites switch over"
	}
	return "is read-only while it follows another server"
}

func isFollowing(c *mysqlv1.MySQLCluster) bool {
	return haStatus(c).Following || condition(c, mysqlv1.ConditionAvailable).Reason == string(mysqlv1.ReasonFollowing)
}

func writeState(c *mysqlv1.MySQLCluster) string {
	switch condition(c, mysqlv1.ConditionAvailable).Status {
	case metav1.ConditionTrue:
		if isFollowing(c) {
			return followingState(c)
		}
		return "accepts writes"
	case metav1.ConditionFalse:
		return "does not accept writes"
	case metav1.ConditionUnknown:
	}
	return "is unreachable from the operator"
}

func instancesTable(c *mysqlv1.MySQLCluster, live liveCounts) string {
	if len(c.Status.Instances) == 0 {
		return ""
	}
	yesNo := map[bool]string{true: "yes", false: "no"}
	rows := [][]string{{"INSTANCE", "ROLE", "IN SYNC", "READY", "STATE", "GTIDS", "UNAPPLIED", "CATCH-UP", "NODE", "WHY"}}
	for _, i := range c.Status.Instances {
		rows = append(rows, []string{
			i.Name, i.Role, yesNo[i.InSync], yesNo[i.Ready], i.State,
			live.gtidsCell(i, haStatus(c).Primary), live.unappliedCell(i.Name), live.catchUpCell(i.Name), i.Node, terminalText(i.Why),
		})
	}
	return columns(rows)
}

func conditionsTable(c *mysqlv1.MySQLCluster) string {
	list := abnormalConditions(c)
	if len(list) == 0 {
		return ""
	}
	rows := [][]string{{"CONDITION", "STATUS", "REASON", "MESSAGE"}}
	for _, one := range list {
		rows = append(rows, []string{one.Type, string(one.Status), one.Reason, one.Message})
	}
	return columns(rows)
}

// transactions replaces the GTID sets in InstanceStatus.GTID with their sizes, which are easier to read.
func transactions(text string) string {
	var parts []string
	for part := range strings.FieldsSeq(text) {
		sign := ""
		if part[0] == '-' || part[0] == '+' {
			sign, part = part[:1], part[1:]
		}
		parts = append(parts, sign+count(part))
	}
	return strings.Join(parts, " ")
}

// count returns the size of a GTID set. For a truncated set it counts the readable part and appends an ellipsis.
func count(set string) string {
	if set == "=" {
		return set
	}
	rest, cut := strings.CutSuffix(set, "…")
	more := ""
	for cut {
		more = "…"
		at := strings.LastIndexAny(rest, ":,")
		if at < 0 {
			return more
		}
		rest = rest[:at]
		_, err := gtid.Parse(rest)
		cut = err != nil
	}
	parsed, err := gtid.Parse(rest)
	if err != nil {
		return "?"
	}
	return strconv.FormatInt(parsed.Count(), 10) + more
}
