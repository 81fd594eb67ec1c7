// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestSwitchoverTimeoutOutlastsTheDrainOfARouter(t *testing.T) {
	spec := &mysqlv1.MySQLClusterSpec{Switchover: mysqlv1.SwitchoverSpec{Timeout: &metav1.Duration{Duration: time.Second}}}
	if got := switchoverTimeout(spec); got != time.Second {
		t.Errorf("timeout = %s without a router, want 1s", got)
	}
	spec.Router = &mysqlv1.RouterSpec{}
	if got := switchoverTimeout(spec); got != 2*time.Second {
		t.Errorf("timeout = %s with a router, want 2s", got)
	}
}
