// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// troubleshootingURL is the page that has one section for each alert, with the alert's name as its heading.
const troubleshootingURL = "https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#"

// Severities, as in kube-prometheus: critical pages immediately, and warning can wait for working hours.
const (
	severityCritical = "critical"
	severityWarning  = "warning"
)

// Alert is one Prometheus alerting rule.
type Alert struct {
	Name string
	// Expr is a PromQL expression. The alert fires when it has returned a result for the duration For.
	Expr string
	// For is a Prometheus duration.
	For      string
	Severity string
	// Summary states what is wrong and where. Description gives the consequence and the first step.
	Summary, Description string
	// NeedsInstances is true for an alert that fires when no instance runs, which is normal during hibernation.
	NeedsInstances bool
	// copyGrace is set for a backup alert that is silent until this long after an import or a standby has its data.
	copyGrace string
}

// RunbookURL returns the address of the alert's section in the troubleshooting page.
func (a Alert) RunbookURL() string { return troubleshootingURL + strings.ToLower(a.Name) }

// Cluster holds what the alerts and the dashboard of one MySQLCluster depend on.
type Cluster struct {
	Namespace, Name string
	Replicas        int32
	// MaxLag is spec.replication.maxLag, or 0 if it is not set.
	MaxLag time.Duration
	// MaxCatchUpTime is spec.failover.maxCatchUpTime, or 0 if it is not set.
	MaxCatchUpTime time.Duration
	// MaxVolumeBytes is the size up to which the volumes expand automatically, or 0.
	MaxVolumeBytes int64
	// HasRouter is true if spec.router is set.
	HasRouter bool
}

// Alerts returns the alerts of one cluster.
func (c Cluster) Alerts() []Alert {
	return slices.Concat(c.availabilityAlerts(), c.capacityAlerts(), c.catchUpAlerts(), c.operationAlerts(), c.autopilotAlerts(),
		c.storeAlerts(), c.ownBackupAlerts(), c.importAlerts(), c.siteAlerts(), c.verificationAlerts(), c.routerAlerts(),
		c.consumerAlerts())
}

// Names returns the names of alerts.
func Names(alerts []Alert) []string {
	names := make([]string, 0, len(alerts))
	for _, a := range alerts {
		names = append(names, a.Name)
	}
	return names
}

func (c Cluster) id() string { return c.Namespace + "/" + c.Name }

// scope is the placeholder in an expression for the label matchers that select a cluster.
const scope = "SCOPE"

// ofInstances restricts an expression to the cluster's pods. Prometheus names their job after the PodMonitor.
func (c Cluster) ofInstances(expr string) string {
	return strings.ReplaceAll(expr, scope, c.job())
}

// ofMembers is like ofInstances, but excludes read replicas, which take no part in failover.
func (c Cluster) ofMembers(expr string) string {
	return strings.ReplaceAll(expr, scope, c.job()+","+notReadReplica)
}

const notReadReplica = `mysql_keelson_dev_role!="read-replica"`

func (c Cluster) job() string {
	return fmt.Sprintf("job=%q", c.Namespace+"/"+naming.PodMonitor(c.Name))
}

// ofOperator restricts an expression over the operator's metrics to the cluster. Prometheus renames their label
// namespace to exported_namespace, unless the ServiceMonitor sets honorLabels, so both forms are selected.
func (c Cluster) ofOperator(expr string) string {
	renamed := fmt.Sprintf("exported_namespace=%q,cluster=%q", c.Namespace, c.Name)
	honored := fmt.Sprintf(`exported_namespace="",namespace=%q,cluster=%q`, c.Namespace, c.Name)
	return strings.ReplaceAll(expr, scope, renamed) + " or " + strings.ReplaceAll(expr, scope, honored)
}
