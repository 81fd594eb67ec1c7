// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestSlowQueryTimeConflictsWithItsVariables(t *testing.T) {
	for myCnf, conflict := range map[string]bool{"long-query-time = 2": true, "slow_query_log = OFF": true, "log_slow_extra = ON": false} {
		c := &mysqlv1.MySQLCluster{}
		c.Spec.MySQL.MyCnf = "[mysqld]\n" + myCnf
		c.Spec.Monitoring.SlowQueryTime = &metav1.Duration{Duration: time.Second}
		if got := ValidateCreate(c).ToAggregate().Error(); strings.Contains(got, "spec.monitoring.slowQueryTime") != conflict {
			t.Errorf("%s: %s, want a conflict: %v", myCnf, got, conflict)
		}
	}
}
