// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"strconv"
	"strings"
	"sync"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	executedMetric = "mysql_instance_gtid_executed_transactions"
	lagMetric      = "mysql_instance_replication_lag_seconds"

	// The instance managers of releases before 0.5.0 lack these metrics.
	unappliedMetric   = "mysql_instance_gtid_unapplied_transactions"
	catchUpMetric     = "mysql_instance_catch_up_seconds"
	commitDelayMetric = "mysql_instance_commit_delay_seconds"
)

// liveCounts holds the current measurements by instance, as far as they could be read. They come from the instances,
// because keeping them current in the cluster's status would take an API write every second.
type liveCounts struct {
	executed, unapplied map[string]int64
	// catchUp is the time that a replica needs to apply what it has received.
	lag, catchUp, commitDelay map[string]time.Duration
}

// readCounts asks all instances at once, so that their numbers are comparable.
func (s session) readCounts(ctx context.Context, c *mysqlv1.MySQLCluster) liveCounts {
	var names []string
	for _, i := range c.Status.Instances {
		names = append(names, i.Name)
	}
	for _, r := range c.Status.ReadReplicas {
		names = append(names, r.Name)
	}
	texts := make([][]byte, len(names))
	var reading sync.WaitGroup
	for n, name := range names {
		reading.Go(func() { texts[n] = s.metrics(ctx, c.Namespace, name) })
	}
	reading.Wait()
	return liveCounts{
		executed:    collectMetric(names, texts, executedMetric, int64(1)),
		unapplied:   collectMetric(names, texts, unappliedMetric, int64(1)),
		lag:         collectMetric(names, texts, lagMetric, time.Second),
		catchUp:     collectMetric(names, texts, catchUpMetric, time.Second),
		commitDelay: collectMetric(names, texts, commitDelayMetric, time.Second),
	}
}

// collectMetric returns a metric of the instances that have it. texts holds the metrics of each of the names.
func collectMetric[T ~int64](names []string, texts [][]byte, metric string, unit T) map[string]T {
	values := map[string]T{}
	for n, name := range names {
		if value, known := parseMetric(texts[n], metric); known {
			values[name] = T(value * float64(unit))
		}
	}
	return values
}

// unappliedCell returns the UNAPPLIED column of an instance, which is empty if that is unknown.
func (l liveCounts) unappliedCell(name string) string {
	if n, known := l.unapplied[name]; known {
		return strconv.FormatInt(n, 10)
	}
	return ""
}

// gtidsCell returns the GTIDS column of an instance. It uses the stored sets if the instance may have another history
// than the primary, because numbers cannot show that.
func (l liveCounts) gtidsCell(i mysqlv1.InstanceStatus, primary string) string {
	own, known := l.executed[i.Name]
	theirs, primaryKnown := l.executed[primary]
	missing := l.unapplied[i.Name]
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
		if _, known := l.executed[i.Name]; i.Ready && !known {
			unread = append(unread, i.Name)
		}
	}
	if len(unread) == 0 || len(c.Status.Instances) == 1 {
		return ""
	}
	return "GTIDS may be outdated: the metrics of " + strings.Join(unread, ", ") + " could not be read.\n" +
		"That needs the get permission on pods/proxy, and access from the API server to port " + strconv.Itoa(naming.PortMetrics) + " of the pods."
}
