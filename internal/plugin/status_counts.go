// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"strconv"
	"strings"
	"sync"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	executedMetric = "mysql_instance_gtid_executed_transactions"
	// unappliedMetric is missing in the instance managers of releases before 0.5.0.
	unappliedMetric = "mysql_instance_gtid_unapplied_transactions"
)

// liveCounts holds the current numbers of transactions by instance, as far as they could be read. They come from the
// instances, because keeping them current in the cluster's status would take an API write every second.
type liveCounts struct{ executed, unapplied map[string]int64 }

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
	collect := func(metric string) map[string]int64 {
		values := map[string]int64{}
		for n, name := range names {
			if value, known := parseMetric(texts[n], metric); known {
				values[name] = int64(value)
			}
		}
		return values
	}
	return liveCounts{executed: collect(executedMetric), unapplied: collect(unappliedMetric)}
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
