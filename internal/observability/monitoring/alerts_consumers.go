// SPDX-License-Identifier: Apache-2.0

package monitoring

import "github.com/keelson-dev/mysql-operator/internal/kube/naming"

func (c Cluster) consumerAlerts() []Alert {
	const lag = "max by (user) (mysql_instance_binlog_consumer_lag_seconds{SCOPE})"
	consumer := "The binlog consumer {{ $labels.user }} of " + c.id()
	return []Alert{
		{
			Name: "MySQLBinlogConsumerIsBehind", For: "1m", Severity: severityWarning,
			Expr: c.ofInstances(lag + " > 3600 or " + lag + " > 60 and " +
				"max by (user) (max_over_time(mysql_instance_binlog_consumer_overdue{SCOPE}[15m]))"),
			Summary:     consumer + " is {{ $value | humanizeDuration }} behind.",
			Description: "Its binlogs are held only while the volumes have room. Start it, or delete its MySQLUser.",
		},
		{
			Name: "MySQLBinlogConsumerIsUnsafe", For: "10m", Severity: severityWarning,
			Expr:        c.ofInstances("sum by (user) (mysql_instance_direct_binlog_dumps{SCOPE}) > 0"),
			Summary:     consumer + " gets transactions that a failover can discard.",
			Description: "Point it at the Service " + naming.ServiceBinlog(c.Name) + ".",
		},
	}
}
