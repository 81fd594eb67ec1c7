// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestAlertingErrorsAreRejectedOnlyAtAdmission(t *testing.T) {
	for name, c := range map[string]struct {
		given mysqlv1.MonitoringSpec
		want  string
	}{
		"known alerts": {mysqlv1.MonitoringSpec{DisabledAlerts: []string{"MySQLDiskIsSlow", "MySQLBackupFailed"}}, "<nil>"},
		"a typo": {
			mysqlv1.MonitoringSpec{DisabledAlerts: []string{"MySQLDiskIsSlow", "MysqlWritesHang"}},
			`spec.monitoring.disabledAlerts[1]: Unsupported value: "MysqlWritesHang": supported values: "MySQL`,
		},
		"an alert of the operator": {mysqlv1.MonitoringSpec{DisabledAlerts: []string{"MySQLAuditRecordsLost"}}, messageOperatorAlert},
		"a reserved label":         {mysqlv1.MonitoringSpec{Labels: map[string]string{"app.kubernetes.io/name": "x"}}, messageLabels},
		"an invalid label":         {mysqlv1.MonitoringSpec{Labels: map[string]string{"release": "two words"}}, "spec.monitoring.labels"},
	} {
		t.Run(name, func(t *testing.T) {
			old := &mysqlv1.MySQLCluster{}
			old.Name, old.Spec.Version, old.Spec.Storage.Size = "db", "9.7.4", resource.MustParse("1Gi")
			cluster := old.DeepCopy()
			cluster.Spec.Monitoring = c.given
			for _, err := range []error{ValidateCreate(cluster).ToAggregate(), ValidateUpdate(old, cluster).ToAggregate()} {
				if got := fmt.Sprint(err); !strings.Contains(got, c.want) {
					t.Errorf("error = %s, want %s", got, c.want)
				}
			}
			if errs := Validate(cluster); len(errs) > 0 {
				t.Errorf("a stored cluster would not be reconciled: %v", errs)
			}
		})
	}
}
