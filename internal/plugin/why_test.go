// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestWhyAdvisesAPromotionAtASupervisedStop(t *testing.T) {
	c := healthy()
	mustContain(t, remedyCommand(c, mysqlv1.ReasonRestartPending), "mysql restart")
	c.Status.Rollout = &mysqlv1.RolloutStatus{WaitingFor: mysqlv1.WaitingForPromotion}
	mustContain(t, remedyCommand(c, mysqlv1.ReasonRestartPending), "mysql promote")
	c.Status.Instances = c.Status.Instances[:1]
	mustContain(t, remedyCommand(c, mysqlv1.ReasonRestartPending), "mysql restart")
}
