// SPDX-License-Identifier: Apache-2.0

package status

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	operations "github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/plugin/backup"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
	"github.com/keelson-dev/mysql-operator/internal/plugin/liveimport"
	"github.com/keelson-dev/mysql-operator/internal/plugin/sites"
	"github.com/keelson-dev/mysql-operator/internal/plugin/top"
	"github.com/keelson-dev/mysql-operator/internal/plugin/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/plugin/verify"
)

// Command returns `kubectl mysql status`.
func Command(open cli.Opener) *cobra.Command {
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
		Example: "  kubectl mysql status my-cluster -n shop",
		RunE: open.OnCluster(func(ctx context.Context, s cli.Session, cluster *mysqlv1.MySQLCluster, _ []string) error {
			s.Print(cli.Paragraphs(s.StaleNotice(ctx, cluster), renderStatus(cluster, readCounts(ctx, s, cluster))))
			if problems := top.ClientProblems(ctx, s, cluster); len(problems) > 0 {
				s.Print("\n" + cli.Paragraphs(problems...))
			}
			return nil
		}),
	}
}

func renderStatus(c *mysqlv1.MySQLCluster, live liveCounts) string {
	return cli.Paragraphs(cli.UnobservedNotice(c), summary(c), instancesTable(c, live), live.notice(c), readReplicasTable(c, live),
		live.lagNotice(c), conditionsTable(c))
}

func summary(c *mysqlv1.MySQLCluster) string {
	ha := cli.HAStatus(c)
	rows := [][]string{{"Cluster:", strings.TrimSuffix(c.Namespace+"/"+c.Name+", "+c.Status.Phase, ", ")}}
	if ha.Primary != "" {
		rows = append(rows,
			[]string{"Primary:", ha.Primary + ", " + writeState(c)},
			[]string{"In sync:", fmt.Sprintf("%s (%d required)", strings.Join(cli.Members(ha.InSync), ", "), ha.MinInSync)})
	}
	if ha.Step != "" {
		rows = append(rows, []string{"Step:", cli.StepName(ha)})
	}
	rows = append(rows, liveimport.StatusRows(c)...)
	rows = append(rows, sites.StatusRows(c)...)
	rows = append(rows, rolloutRows(c)...)
	if w := meta.FindStatusCondition(c.Status.Conditions, string(mysqlv1.ConditionWayBack)); w != nil {
		rows = append(rows, []string{"Way back:", w.Message})
	}
	rows = append(rows, waitingRows(c)...)
	return cli.Columns(slices.Concat(rows, upgrade.StatusRows(c), verify.StatusRows(c), backup.StatusRows(c)))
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

func writeState(c *mysqlv1.MySQLCluster) string {
	switch cli.Condition(c, mysqlv1.ConditionAvailable).Status {
	case metav1.ConditionTrue:
		if cli.IsFollowing(c) {
			return cli.FollowingState(c)
		}
		return "accepts writes"
	case metav1.ConditionFalse:
		return "does not accept writes"
	case metav1.ConditionUnknown:
	}
	return "is unreachable from the operator"
}

func instancesTable(c *mysqlv1.MySQLCluster, live liveCounts) string {
	yesNo := map[bool]string{true: "yes", false: "no"}
	rows := [][]string{{"INSTANCE", "ROLE", "IN SYNC", "READY", "STATE", "GTIDS", "UNAPPLIED", "CATCH-UP", "NODE", "WHY"}}
	for _, i := range c.Status.Instances {
		rows = append(rows, []string{
			i.Name, i.Role, yesNo[i.InSync], yesNo[i.Ready], i.State,
			live.gtidsCell(i, cli.HAStatus(c).Primary), live.unappliedCell(i.Name), live.catchUpCell(i.Name), i.Node, cli.TerminalText(i.Why),
		})
	}
	return cli.Table(rows)
}

func readReplicasTable(c *mysqlv1.MySQLCluster, live liveCounts) string {
	yesNo := map[bool]string{true: "yes", false: "no"}
	rows := [][]string{{"READ REPLICA", "SERVING", "STATE", "UNAPPLIED", "CATCH-UP", "WHY"}}
	for _, r := range c.Status.ReadReplicas {
		rows = append(rows, []string{r.Name, yesNo[r.Serving], string(r.State), live.unappliedCell(r.Name), live.catchUpCell(r.Name), r.Message})
	}
	return cli.Table(rows)
}

func conditionsTable(c *mysqlv1.MySQLCluster) string {
	rows := [][]string{{"CONDITION", "STATUS", "REASON", "MESSAGE"}}
	for _, one := range abnormalConditions(c) {
		rows = append(rows, []string{one.Type, string(one.Status), one.Reason, one.Message})
	}
	return cli.Table(rows)
}

// transactions replaces the GTID sets in InstanceStatus.GTID with their sizes, which are easier to read.
func transactions(text string) string {
	var parts []string
	for part := range strings.FieldsSeq(text) {
		sign := ""
		if part[0] == '-' || part[0] == '+' {
			sign, part = part[:1], part[1:]
		}
		parts = append(parts, sign+cli.CountGTIDs(part))
	}
	return strings.Join(parts, " ")
}

// abnormalConditions returns the conditions that indicate a problem or a change, without those that repeat another.
func abnormalConditions(c *mysqlv1.MySQLCluster) []metav1.Condition {
	var out []metav1.Condition
	for _, condition := range c.Status.Conditions {
		t := mysqlv1.ConditionType(condition.Type)
		shown := slices.ContainsFunc(out, func(o metav1.Condition) bool {
			return o.Reason == condition.Reason && o.Message == condition.Message
		})
		expected := slices.Contains([]mysqlv1.Reason{mysqlv1.ReasonSingleInstance, mysqlv1.ReasonNoDrillYet, mysqlv1.ReasonNotVerifiedYet},
			mysqlv1.Reason(condition.Reason)) || t == mysqlv1.ConditionWayBack // it has a row
		// The operator is making no progress although the cluster is not steady.
		stuck := t == mysqlv1.ConditionProgressing && condition.Status == metav1.ConditionFalse && condition.Reason != string(mysqlv1.ReasonSteady)
		if !isSummary(condition) && (isAbnormal(condition) || stuck) && !shown && !expected {
			out = append(out, condition)
		}
	}
	return out
}

func isAbnormal(c metav1.Condition) bool {
	badWhenTrue := []mysqlv1.ConditionType{mysqlv1.ConditionProgressing, mysqlv1.ConditionPaused, mysqlv1.ConditionDegraded}
	if slices.Contains(badWhenTrue, mysqlv1.ConditionType(c.Type)) {
		return c.Status != metav1.ConditionFalse
	}
	return c.Status != metav1.ConditionTrue || c.Reason == string(mysqlv1.ReasonSourceWritten)
}

// isSummary reports whether a condition only summarizes others.
func isSummary(c metav1.Condition) bool {
	alone := []mysqlv1.Reason{
		mysqlv1.ReasonVolumeClaimDeleted, mysqlv1.ReasonInstanceHangs, mysqlv1.ReasonReplicationBroken,
		mysqlv1.ReasonVolumeAlmostFull, mysqlv1.ReasonDiskSlow, mysqlv1.ReasonOutOfMemory,
	}
	return c.Type == string(mysqlv1.ConditionDegraded) && !slices.Contains(alone, mysqlv1.Reason(c.Reason))
}

// rolloutRows returns the lines of `kubectl mysql status` about an update that has not completed.
func rolloutRows(c *mysqlv1.MySQLCluster) [][]string {
	r := c.Status.Rollout
	if r == nil || r.Phase == "" || r.Phase == mysqlv1.RolloutComplete {
		return nil
	}
	if r.Phase == mysqlv1.RolloutRolledBack {
		return [][]string{{"Update:", fmt.Sprintf("revision %s was rolled back to %s", r.FailedRevision, r.LastGoodRevision)}}
	}
	goal, total := r.Revision, len(cli.InstanceNames(c))
	if r.FailedRevision != "" {
		goal = r.LastGoodRevision
	}
	// Only instances with a pod are pending, so an empty list does not show that all are done.
	text := fmt.Sprintf("%s, to revision %s", r.Phase, goal)
	if pending := r.PendingInstances; len(pending) > 0 {
		text = fmt.Sprintf("%s, %d of %d instances done, to revision %s; remaining: %s",
			r.Phase, max(0, total-len(pending)), total, goal, strings.Join(pending, ", "))
	}
	rows := [][]string{{"Update:", text}}
	if data := c.Status.MySQL; data != nil && c.Spec.Version != "" && data.Version != c.Spec.Version {
		rows = append(rows, []string{"MySQL:", data.Version + " on the primary, " + c.Spec.Version + " requested"})
	}
	for line := range strings.Lines(r.Warning) {
		rows = append(rows, []string{"Finding:", strings.TrimSpace(line)})
	}
	return rows
}
