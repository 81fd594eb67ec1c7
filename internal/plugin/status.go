// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

func statusCommand(open opener) *cobra.Command {
	return &cobra.Command{
		Use:   "status NAME",
		Short: "Show the primary, the in-sync set and every instance",
		Long: `Show the primary, the in-sync set and every instance, and the conditions that are not as they should be.

The column GTIDS compares what an instance has executed with the primary: "=" the same, "-42" it lacks 42 transactions,
"+3" it has three that the primary lacks. It is as old as the last change of the cluster's status: the operator does not
write one for each transaction.

Of a replica that lags too far to serve reads it tells after five seconds when it will have caught up. That takes the right to
get pods/proxy.`,
		Example:           "  kubectl mysql status my-cluster -n shop",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: complete(open, false),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, _ []string) error {
			s.print(paragraphs(s.staleNotice(ctx, cluster), renderStatus(cluster)))
			if text := s.forecasts(ctx, cluster); text != "" {
				s.print("\n" + text)
			}
			return nil
		}),
	}
}

func renderStatus(c *mysqlv1.MySQLCluster) string {
	return paragraphs(unobservedNotice(c), summary(c), instancesTable(c), conditionsTable(c))
}

func summary(c *mysqlv1.MySQLCluster) string {
	ha := haStatus(c)
	rows := [][]string{{"Cluster:", strings.TrimSuffix(c.Namespace+"/"+c.Name+", "+c.Status.Phase, ", ")}}
	if ha.Primary != "" {
		rows = append(rows,
			[]string{"Primary:", ha.Primary + ", " + writeState(c)},
			[]string{"In sync:", fmt.Sprintf("%s (%d needed)", strings.Join(members(ha.InSync), ", "), ha.MinInSync)})
	}
	if ha.Step != "" {
		rows = append(rows, []string{"Step:", stepName(ha)})
	}
	return columns(rows)
}

func stepName(ha mysqlv1.HAStatus) string {
	if ha.Target == "" {
		return ha.Step
	}
	return ha.Step + " to " + ha.Target
}

func writeState(c *mysqlv1.MySQLCluster) string {
	switch condition(c, mysqlv1.ConditionAvailable).Status {
	case metav1.ConditionTrue:
		return "accepts writes"
	case metav1.ConditionFalse:
		return "accepts no writes"
	case metav1.ConditionUnknown:
	}
	return "does not answer the operator"
}

func instancesTable(c *mysqlv1.MySQLCluster) string {
	if len(c.Status.Instances) == 0 {
		return ""
	}
	yesNo := map[bool]string{true: "yes", false: "no"}
	rows := [][]string{{"INSTANCE", "ROLE", "IN SYNC", "READY", "STATE", "GTIDS", "NODE", "WHY"}}
	for _, i := range c.Status.Instances {
		rows = append(rows, []string{i.Name, i.Role, yesNo[i.InSync], yesNo[i.Ready], i.State, transactions(i.GTID), i.Node, i.Why})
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

// transactions turns the sets of InstanceStatus.GTID into their sizes: nobody reads a set at a glance.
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

// count returns the size of a set. One that was cut off ends with an ellipsis, and so does its size, which is that of what
// can still be read.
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
