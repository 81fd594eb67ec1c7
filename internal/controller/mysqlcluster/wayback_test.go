// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func withWayBack84(t *testing.T) (e *env, epoch int64) {
	t.Helper()
	e = clusterOf84(t, 3)
	epoch = e.get().Status.HA.Epoch + 1
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Version, c.Spec.UpdateStrategy.WayBack = "9.7.4", nil })
	e.mustUpdate(mysqlv1.RolloutComplete, "c-2", "c-1")
	e.mustRun("9.7.4", epoch)
	e.mustBe(mysqlv1.ConditionWayBack, metav1.ConditionTrue, mysqlv1.ReasonWayBackKept)
	return e, epoch
}

func TestReturnKeepsTheDataOfTheFormerPrimaryAndIgnoresTheWindow(t *testing.T) {
	t.Parallel()
	e, epoch := withWayBack84(t)
	if labels := e.pod("c-0").Labels; labels[naming.LabelTraffic] != "" || labels[naming.LabelRows] != "" {
		t.Errorf("c-0 serves reads: %v", labels)
	}
	e.edit(staticSetting)
	e.mustUpdate(mysqlv1.RolloutComplete, "c-2", "c-0", "c-1")
	e.mustRun("9.7.4", epoch+1)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Version = "8.4.2"
		c.Spec.UpdateStrategy.Window = &mysqlv1.MaintenanceWindow{Schedule: "0 3 29 2 *", Duration: metav1.Duration{Duration: time.Minute}}
	})
	e.mustUpdate(mysqlv1.RolloutComplete, "c-2", "c-1")
	e.mustRun("8.4.2", epoch+2)
	e.mustBe(mysqlv1.ConditionWayBack, metav1.ConditionFalse, mysqlv1.ReasonReturned)
}

func TestEndOfTheWayBackUpgradesItsInstance(t *testing.T) {
	t.Parallel()
	e, epoch := withWayBack84(t)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.UpdateStrategy.WayBack = &metav1.Duration{Duration: time.Nanosecond}
	})
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool {
		return r.WayBack.Instance == "" && r.Phase == mysqlv1.RolloutComplete
	})
	e.mustRun("9.7.4", epoch)
	e.mustBe(mysqlv1.ConditionWayBack, metav1.ConditionFalse, mysqlv1.ReasonWayBackEnded)
}
