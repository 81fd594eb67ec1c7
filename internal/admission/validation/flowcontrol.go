// SPDX-License-Identifier: Apache-2.0

package validation

import (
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
