// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// minAlertLag is the lowest replication lag that raises an alert.
const minAlertLag = time.Minute

// availabilityAlerts returns the alerts about instances that do not serve.
func (c Cluster) availabilityAlerts() []Alert {
	pod := "{{ $labels.pod }} of " + c.id()
	return []Alert{
		{
			// Without vector(0), the alert would not fire when all pods are gone and there are no series.
			Name: "MySQLClusterNotWritable", For: "1m", Severity: severityCritical, NeedsInstances: true,
			Expr: c.unlessAwaitingData(c.ofMembers("(max((mysql_instance_following{SCOPE} == 1 or mysql_instance_open{SCOPE}) "+
				"unless mysql_instance_hung{SCOPE} == 1) or vector(0)) == 0"), "5m"),
			Summary:     "No instance of " + c.id() + " is known to accept writes.",
			Description: "Applications cannot write, or Prometheus cannot scrape the primary. " + c.run("why"),
		},
		{
			Name: "MySQLWritesHang", For: "1m", Severity: severityCritical,
			Expr: c.ofMembers("mysql_instance_semisync_waiting_commits{SCOPE} > 0 and " +
				"delta(mysql_instance_gtid_executed_transactions{SCOPE}[2m]) == 0"),
			Summary:     "Commits on " + pod + " are waiting for replicas that do not acknowledge.",
			Description: "No commit has completed for about three minutes. " + c.run("why"),
		},
		{
			Name: "MySQLInstancesMissing", For: "10m", Severity: severityWarning, NeedsInstances: true,
			Expr:        c.unlessAwaitingData(c.ofMembers(fmt.Sprintf("(sum(mysql_instance_ready{SCOPE}) or vector(0)) < %d", c.Replicas)), "5m"),
			Summary:     fmt.Sprintf("Only {{ $value }} of %d instances of %s are ready.", c.Replicas, c.id()),
			Description: "The cluster has lost redundancy, and another failure may block writes. " + c.run("status"),
		},
		{
			// An operator that cannot read the cluster's CA cannot connect to new pods, and so cannot fail over.
			Name: "MySQLOperatorMissing", For: "10m", Severity: severityWarning,
			Expr:        c.ofMembers("mysql_instance_watched{SCOPE} == 0"),
			Summary:     "No operator is connected to " + pod + ": automatic failover is unavailable.",
			Description: "The database keeps serving. Check that the operator runs and can reach the pod.",
		},
		{
			Name: "MySQLEventsNotRunning", For: "5m", Severity: severityWarning,
			Expr:        c.ofMembers("mysql_instance_unrecorded_events{SCOPE} > 0"),
			Summary:     "{{ $value }} scheduled events of " + c.id() + " do not run, because their state on the previous primary is unknown.",
			Description: "Enable or disable each of them with ALTER EVENT on {{ $labels.pod }}, and name its definer.",
		},
		{
			// The manager counts the mysqld exits that it survives. An OOM kill can take the whole container and reset that
			// counter, so manager restarts are counted too. Without round, extrapolation would make three exits exceed 3.
			Name: "MySQLServerKeepsEnding", For: "0m", Severity: severityWarning,
			Expr: c.ofInstances("round(increase(mysql_instance_mysqld_ends_total{SCOPE}[1h])) + " +
				"changes(process_start_time_seconds{SCOPE}[1h]) > 3"),
			Summary:     "mysqld of " + pod + " exited unexpectedly or was killed several times in the last hour.",
			Description: "Each exit disconnects the clients of that instance. A common cause is too little memory. " + c.run("status"),
		},
		{
			Name: "MySQLMemoryExhausted", For: "0m", Severity: severityWarning,
			Expr:        c.ofInstances("increase(mysql_instance_memory_interruptions_total{SCOPE}[15m]) > 0"),
			Summary:     "Sessions on " + pod + " were interrupted, because it was nearly out of memory.",
			Description: "The log of the instance names their users. Raise the memory limit, or run fewer large statements at once.",
		},
		{
			Name: "MySQLTemporarySpaceExhausted", For: "0m", Severity: severityWarning,
			Expr:        c.ofInstances("increase(mysql_instance_disk_interruptions_total{SCOPE}[15m]) > 0"),
			Summary:     "Sessions on " + pod + " were killed, because their temporary data was about to fill a disk.",
			Description: "The log of the instance names their users and the disk. Split large statements, or add space.",
		},
	}
}

// capacityAlerts returns the alerts about instances that run out of space, connections or speed.
func (c Cluster) capacityAlerts() []Alert {
	pod := "{{ $labels.pod }} of " + c.id()
	return []Alert{
		{
			// Automatic expansion starts before this threshold (growAtPercent in reconcile_storage.go).
			Name: "MySQLVolumeFillsUp", For: "5m", Severity: severityWarning,
			Expr:        c.ofInstances("mysql_instance_disk_free_bytes{SCOPE} / mysql_instance_disk_size_bytes{SCOPE} < 0.15"),
			Summary:     "The volume of " + pod + " has {{ $value | humanizePercentage }} left.",
			Description: "The instance stops serving when its volume is full. Raise spec.storage.size or spec.storage.maxSize.",
		},
		{
			Name: "MySQLVolumeFullWithinADay", For: "1h", Severity: severityWarning,
			Expr:        c.volumeForecast(),
			Summary:     "The volume of " + pod + " is forecast to be full within a day.",
			Description: "The forecast extends the growth of the last six hours. Raise spec.storage.size or spec.storage.maxSize.",
		},
		{
			Name: "MySQLNeededBinlogsPurged", For: "0m", Severity: severityWarning,
			Expr:        c.ofInstances("increase(mysql_instance_needed_binlogs_purged_total{SCOPE}[1h]) > 0"),
			Summary:     pod + " ran out of space and purged binlogs that a replica or the archive still needed.",
			Description: "A replica may have to be re-cloned, and the archive may have a gap. Add space to the volume.",
		},
		{
			Name: "MySQLDiskIsSlow", For: "5m", Severity: severityWarning,
			Expr: c.ofInstances(fmt.Sprintf("quantile_over_time(0.5, mysql_instance_disk_write_seconds{SCOPE}[5m]) > %g",
				naming.SlowDiskWrite.Seconds())),
			Summary:     "The disk of " + pod + " takes {{ $value | humanizeDuration }} for a small write.",
			Description: "A slow disk on an in-sync instance can slow down every commit. Check the node and the storage system.",
		},
		{
			Name: "MySQLConnectionsNearLimit", For: "2m", Severity: severityWarning,
			Expr:        c.ofInstances("max by (pod) (" + connectionUse() + ") > 0.85"),
			Summary:     pod + " has more sessions than 85% of the limit for one account.",
			Description: "New connections are refused at the limit. Look for blocked queries, shrink the connection pools, or raise max_connections.",
		},
		{
			Name: "MySQLReplicaLagging", For: "10m", Severity: severityWarning,
			Expr:        c.lastingLag(),
			Summary:     pod + " is {{ $value | humanizeDuration }} behind the primary.",
			Description: "The replica serves no reads through the -ro Service, and will not catch up within 15 minutes. " + c.run("status"),
		},
	}
}

// volumeForecast extends the used space, which an expansion does not change, and uses only samples of a ready instance.
// Otherwise a clone would look like fast growth for hours. A volume with 40% free is ignored, because a single import
// would trigger the alert.
func (c Cluster) volumeForecast() string {
	const (
		size = "mysql_instance_disk_size_bytes{SCOPE}"
		free = "mysql_instance_disk_free_bytes{SCOPE}"
		used = "max by (pod) (" + size + " - " + free + " and mysql_instance_ready{SCOPE} == 1)"
	)
	return c.ofInstances(fmt.Sprintf("predict_linear(%s[6h:5m], 86400) > clamp_min(max by (pod) (%s), %d) and max by (pod) (%s / %s) < 0.4",
		used, size, c.MaxVolumeBytes, free, size))
}

// connectionUse is the number of connections as a share of the default max_user_connections. An application with one
// account is refused at that limit, before it reaches max_connections.
func connectionUse() string {
	const limit = "mysql_global_variables_max_connections{SCOPE}"
	return fmt.Sprintf("mysql_global_status_threads_connected{SCOPE} / (%[1]s - %[2]d > %[2]d or %[1]s / 2)",
		limit, mycnf.ReservedConnections)
}

// lastingLag ignores a clone donor, whose applier is stopped on purpose, and a replica that is about to catch up.
func (c Cluster) lastingLag() string {
	return c.ofInstances(fmt.Sprintf("max by (pod) (%[1]s > %[2]g unless mysql_instance_lending{SCOPE} == 1 "+
		"unless predict_linear(%[1]s[5m], 900) < %[2]g)",
		"mysql_instance_replication_lag_seconds{SCOPE}", max(c.MaxLag, minAlertLag).Seconds()))
}

// run returns the sentence that suggests a plugin command.
func (c Cluster) run(command string) string {
	return fmt.Sprintf("Run: kubectl mysql %s %s -n %s", command, c.Name, c.Namespace)
}
