// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// ValidateFlowControl rejects the MySQL settings that would undo the commit delay of spec.failover.maxCatchUpTime.
func ValidateFlowControl(s *mysqlv1.MySQLClusterSpec) field.ErrorList {
	if s.Failover.MaxCatchUpTime == nil {
		return nil
	}
	var errs field.ErrorList
	for _, e := range commitDelayEntries(s) {
		errs = append(errs, variableError(e, e.Name+" cannot be set together with spec.failover.maxCatchUpTime, for which the "+
			"primary controls the commit delay; remove one of them"))
	}
	return errs
}

// DefaultCatchUpTime returns the bound of a cluster without spec.failover.maxCatchUpTime, or 0 if it has none. A larger
// backlog would make every switchover fail.
func DefaultCatchUpTime(s *mysqlv1.MySQLClusterSpec) time.Duration {
	if replicasOf(s) == 1 || SetsCommitDelay(s) {
		return 0
	}
	return max(switchoverTimeout(s), leastCatchUpTime)
}

func switchoverTimeout(s *mysqlv1.MySQLClusterSpec) time.Duration {
	return ptr.Deref(s.Switchover.Timeout, metav1.Duration{Duration: defaultSwitchoverTimeout}).Duration
}

// SetsCommitDelay reports whether the user controls the variables that flow control would use.
func SetsCommitDelay(s *mysqlv1.MySQLClusterSpec) bool { return len(commitDelayEntries(s)) > 0 }

func commitDelayEntries(s *mysqlv1.MySQLClusterSpec) []mycnf.Entry {
	entries, _ := mycnf.Parse(s.MySQL.Config, s.MySQL.MyCnf) // another rule reports syntax errors
	return slices.DeleteFunc(entries, func(e mycnf.Entry) bool {
		return e.Name != "binlog_group_commit_sync_delay" && e.Name != "binlog_group_commit_sync_no_delay_count"
	})
}

const (
	// These are the defaults of spec.switchover.timeout and spec.replication.maxLag.
	defaultSwitchoverTimeout, defaultMaxLag = 5 * time.Second, 10 * time.Second
	// leastCatchUpTime is the lowest bound that flow control can hold (ADR 0084).
	leastCatchUpTime = 2 * time.Second
	// routedSwitchoverTimeout is the least spec.switchover.timeout that applies with a router.
	routedSwitchoverTimeout = 2 * time.Second

	warningCatchUpTime = "spec.failover.maxCatchUpTime: it exceeds spec.switchover.timeout (default 5s), so node drains " +
		"may wait for as long as the replicas cannot keep up; lower it, or raise that timeout"
	warningCatchUpLag = "spec.failover.maxCatchUpTime: it exceeds spec.replication.maxLag (default 10s), so the replicas may serve no " +
		"reads for as long as they cannot keep up; lower it, or raise maxLag"
	warningCatchUpAlone  = "spec.failover.maxCatchUpTime: it has no effect with a single instance"
	warningRoutedTimeout = "spec.switchover.timeout: with a router, 2s applies, because its sessions finish their transactions first"
)

func flowControlWarnings(s *mysqlv1.MySQLClusterSpec) (warnings []string) {
	timeout := switchoverTimeout(s)
	if s.Router != nil && timeout < routedSwitchoverTimeout {
		timeout, warnings = routedSwitchoverTimeout, []string{warningRoutedTimeout}
	}
	bound := s.Failover.MaxCatchUpTime
	if bound == nil {
		return warnings
	}
	if replicasOf(s) == 1 {
		return append(warnings, warningCatchUpAlone)
	}
	if bound.Duration > timeout {
		warnings = append(warnings, warningCatchUpTime)
	}
	if bound.Duration > ptr.Deref(s.Replication.MaxLag, metav1.Duration{Duration: defaultMaxLag}).Duration {
		warnings = append(warnings, warningCatchUpLag)
	}
	return warnings
}
