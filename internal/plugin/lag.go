// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func humanDuration(d time.Duration) string { return duration.HumanDuration(d.Round(time.Second)) }

// catchUpCell returns the CATCH-UP column of an instance, which is empty if that is unknown.
func (l liveCounts) catchUpCell(name string) string {
	const precise = 10 * time.Second // spec.failover.maxCatchUpTime can be as short as a few seconds
	d, known := l.catchUp[name]
	switch {
	case !known:
		return ""
	case d < precise:
		return fmt.Sprintf("%.1fs", d.Seconds())
	}
	return humanDuration(d)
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
		lag, known := l.lag[name]
		return known && lag < time.Second || !known && condition(c, mysqlv1.ConditionReady).Status != metav1.ConditionTrue
	})
}

// lagNotice has a line for each lagging replica whose lag is known, and one while the primary delays commits.
func (l liveCounts) lagNotice(c *mysqlv1.MySQLCluster) string {
	var lines []string
	for _, name := range l.laggingReplicas(c) {
		if lag, known := l.lag[name]; known {
			lines = append(lines, name+" is "+humanDuration(lag)+" behind the primary.")
		}
	}
	if primary := haStatus(c).Primary; l.commitDelay[primary] > 0 {
		lines = append(lines, fmt.Sprintf("%s delays commits by %s, so that a replica can catch up within spec.failover.maxCatchUpTime. Its log names the busiest table.",
			primary, l.commitDelay[primary].Round(time.Microsecond)))
	}
	return strings.Join(lines, "\n")
}

// lagRemedies says what to do about the causes that status.instances[].why can name, or returns "" if no replica lags.
func (l liveCounts) lagRemedies(c *mysqlv1.MySQLCluster) string {
	if len(l.laggingReplicas(c)) == 0 {
		return ""
	}
	return `If a replica lags:
  On a long transaction or statement, wait. A restart would apply it again from the start. Change many rows in batches.
  On a table without a primary key, add a key afterwards: docs/troubleshooting.md#tables-without-a-primary-key
  On a locked table, end the session that holds the lock: ` + commandOn(c, "sessions") + ` INSTANCE
  Otherwise, see docs/troubleshooting.md#mysqlreplicalagging`
}
