// SPDX-License-Identifier: Apache-2.0

package status

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

const (
	executedMetric    = "mysql_instance_gtid_executed_transactions"
	lagMetric         = "mysql_instance_replication_lag_seconds"
	unappliedMetric   = "mysql_instance_gtid_unapplied_transactions"
	catchUpMetric     = "mysql_instance_catch_up_seconds"
	commitDelayMetric = "mysql_instance_commit_delay_seconds"
)

// liveCounts holds the current gauges by instance, as far as they could be read. They come from the instances, because
// keeping them current in the cluster's status would take an API write every second.
type liveCounts map[string]map[string]float64

func (l liveCounts) number(instance, metric string) (_ int64, known bool) {
	value, known := l[instance][metric]
	return int64(value), known
}

func (l liveCounts) duration(instance, metric string) (_ time.Duration, known bool) {
	value, known := l[instance][metric]
	return time.Duration(value * float64(time.Second)), known
}

// readCounts asks all instances at once, so that their numbers are comparable.
func readCounts(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster) liveCounts {
	live, _ := cli.AskAll(cli.PodNames(c), func(name string) (map[string]float64, error) { return s.Gauges(ctx, name), nil })
	return live
}

// unappliedCell returns the UNAPPLIED column of an instance, which is empty if that is unknown.
func (l liveCounts) unappliedCell(name string) string {
	if n, known := l.number(name, unappliedMetric); known {
		return strconv.FormatInt(n, 10)
	}
	return ""
}

// gtidsCell returns the GTIDS column of an instance. It uses the stored sets if the instance may have another history
// than the primary, because numbers cannot show that.
func (l liveCounts) gtidsCell(i mysqlv1.InstanceStatus, primary string) string {
	own, known := l.number(i.Name, executedMetric)
	theirs, primaryKnown := l.number(primary, executedMetric)
	missing, _ := l.number(i.Name, unappliedMetric)
	switch {
	case known && i.Name == primary:
		return strconv.FormatInt(own, 10)
	case known && primaryKnown && sharesHistory(i):
		missing = max(missing, theirs-own)
	case i.GTID != "=":
		return transactions(i.GTID)
	}
	if missing == 0 {
		return "="
	}
	return strconv.FormatInt(-missing, 10)
}

func sharesHistory(i mysqlv1.InstanceStatus) bool {
	return i.GTID == "=" || i.Role == naming.RoleReplica && i.Ready && !strings.Contains(i.GTID, "+")
}

// notice names the Ready instances that could not be read. Without it, an old "=" would pass for a current one.
func (l liveCounts) notice(c *mysqlv1.MySQLCluster) string {
	var unread []string
	for _, i := range c.Status.Instances {
		if _, known := l.number(i.Name, executedMetric); i.Ready && !known {
			unread = append(unread, i.Name)
		}
	}
	if len(unread) == 0 || len(c.Status.Instances) == 1 {
		return ""
	}
	return "GTIDS may be outdated: the metrics of " + strings.Join(unread, ", ") + " could not be read.\n" +
		"That needs the get permission on pods/proxy, and access from the API server to port " + strconv.Itoa(naming.PortMetrics) + " of the pods."
}

// catchUpCell returns the CATCH-UP column of an instance, which is empty if that is unknown.
func (l liveCounts) catchUpCell(name string) string {
	const precise = 10 * time.Second // spec.failover.maxCatchUpTime can be as short as a few seconds
	d, known := l.duration(name, catchUpMetric)
	switch {
	case !known:
		return ""
	case d < precise:
		return fmt.Sprintf("%.1fs", d.Seconds())
	}
	return cli.HumanDuration(d)
}

// laggingReplicas returns the replicas that lag too much to serve reads. The status has no reason for that, so in a
// Ready cluster, a replica with another problem counts too if its lag cannot be read.
func (l liveCounts) laggingReplicas(c *mysqlv1.MySQLCluster) []string {
	var names []string
	for _, i := range c.Status.Instances {
		if i.Role == naming.RoleReplica && i.Ready && i.Why != "" {
			names = append(names, i.Name)
		}
	}
	for _, r := range c.Status.ReadReplicas {
		if r.State == mysqlv1.ReadReplicaCatchingUp {
			names = append(names, r.Name)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		lag, known := l.duration(name, lagMetric)
		return known && lag < time.Second || !known && cli.Condition(c, mysqlv1.ConditionReady).Status != metav1.ConditionTrue
	})
}

// lagNotice has a line for each lagging replica whose lag is known, and one while the primary delays commits.
func (l liveCounts) lagNotice(c *mysqlv1.MySQLCluster) string {
	var lines []string
	for _, name := range l.laggingReplicas(c) {
		if lag, known := l.duration(name, lagMetric); known {
			lines = append(lines, name+" is "+cli.HumanDuration(lag)+" behind the primary.")
		}
	}
	primary := cli.HAStatus(c).Primary
	if delay, _ := l.duration(primary, commitDelayMetric); delay > 0 {
		lines = append(lines, fmt.Sprintf("%s delays commits by %s, so that a replica can catch up within %s. Its log names the busiest table.",
			primary, delay.Round(time.Microsecond), catchUpBound(&c.Spec)))
	}
	return strings.Join(lines, "\n")
}

// catchUpBound returns the bound of flow control, and the field that it comes from.
func catchUpBound(s *mysqlv1.MySQLClusterSpec) string {
	if bound := s.Failover.MaxCatchUpTime; bound != nil {
		return bound.Duration.String() + " (spec.failover.maxCatchUpTime)"
	}
	return validation.DefaultCatchUpTime(s).String() + " (the default bound, which follows spec.switchover.timeout)"
}

// lagRemedies says what to do about the causes that status.instances[].why can name, or returns "" if no replica lags.
func (l liveCounts) lagRemedies(c *mysqlv1.MySQLCluster) string {
	if len(l.laggingReplicas(c)) == 0 {
		return ""
	}
	return `If a replica lags:
  On a long transaction or statement, wait. A restart would apply it again from the start. Change many rows in batches.
  On a table without a primary key, add a key afterwards: docs/troubleshooting.md#tables-without-a-primary-key
  On a locked table, end the session that holds the lock: ` + cli.CommandOn(c, "sessions") + ` INSTANCE
  Otherwise, see docs/troubleshooting.md#mysqlreplicalagging`
}
