// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
)

// upgradeOperator opts in, starts an operator with another image, and admits the cluster when it asks for that.
func (e *env) upgradeOperator(image string) {
	e.t.Helper()
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.UpdateStrategy.OperatorUpgrade = mysqlv1.UpdateAutomatic
		c.Spec.UpdateStrategy.Soak = &metav1.Duration{Duration: time.Second}
	})
	e.restart(0)
	e.r.Platform.OperatorImage = image
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending)
	c := e.get()
	if c.Status.Rollout.WaitingFor != mysqlv1.WaitingForFleet {
		e.t.Fatalf("the update does not wait for the fleet: %+v", c.Status.Rollout)
	}
	c.Status.Rollout.OperatorUpgrade.AdmittedUntil = metav1.NewTime(e.clock.Now().Add(time.Hour))
	e.must(e.api.Status().Update(e.t.Context(), c))
}

func (e *env) mustRunManager(image string) {
	e.t.Helper()
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	for name := range e.podUIDs() {
		if got := clusterstate.ManagerImage(&e.pod(name).Spec); got != image {
			e.t.Errorf("%s has the manager of %s, want %s", name, got, image)
		}
	}
}

func TestOperatorUpgradeRollsBackAndRetriesOnRequest(t *testing.T) {
	t.Parallel()
	for n, order := range map[int32][]string{1: {"c-0"}, 3: {"c-2", "c-1", "c-0"}} {
		e := readyCluster(t, n)
		previous := e.r.Platform.OperatorImage
		e.unpullable = "operator:next"
		e.upgradeOperator("operator:next")
		e.mustUpdate(mysqlv1.RolloutComplete, order[0], order[0])
		e.mustRunManager(previous)
		if c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRolledBack); !strings.Contains(c.Message, "ErrImagePull") {
			t.Errorf("the message %q lacks the cause", c.Message)
		}
		if len(e.recordedEvents("Warning RolledBack")) == 0 {
			t.Error("the rollback caused no warning")
		}

		e.unpullable = ""
		e.requestRestart(mysqlv1.RestartRequest{ID: "r", Object: string(e.get().UID), All: true, Time: metav1.NewTime(e.clock.Now())})
		e.mustUpdate(mysqlv1.RolloutComplete, order...)
		e.mustRunManager("operator:next")
		e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionTrue, mysqlv1.ReasonAllUpToDate)
	}
}
