// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// ValidateFlowControl rejects the MySQL settings that would undo the commit delay of spec.failover.maxCatchUpTime.
func ValidateFlowControl(s *mysqlv1.MySQLClusterSpec) field.ErrorList {
	if s.Failover.MaxCatchUpTime == nil {
		return nil
	}
	var errs field.ErrorList
	entries, _ := mycnf.Parse(s.MySQL.Config, s.MySQL.MyCnf) // another rule reports syntax errors
	for _, e := range entries {
		if e.Name == "binlog_group_commit_sync_delay" || e.Name == "binlog_group_commit_sync_no_delay_count" {
			errs = append(errs, variableError(e, e.Name+" cannot be set together with spec.failover.maxCatchUpTime, for which the "+
				"primary controls the commit delay; remove one of them"))
		}
	}
	return errs
}

const (
	// defaultSwitchoverTimeout is the default of spec.switchover.timeout.
	defaultSwitchoverTimeout = 5 * time.Second

	warningCatchUpTime = "spec.failover.maxCatchUpTime: it exceeds spec.switchover.timeout (default 5s), so updates and node drains " +
		"may wait for as long as the replicas cannot keep up; lower it, or raise that timeout"
)

func warnOfCatchUpTime(s *mysqlv1.MySQLClusterSpec) string {
	timeout := defaultSwitchoverTimeout
	if s.Switchover.Timeout != nil {
		timeout = s.Switchover.Timeout.Duration
	}
	if bound := s.Failover.MaxCatchUpTime; bound != nil && bound.Duration > timeout {
		return warningCatchUpTime
	}
	return ""
}
