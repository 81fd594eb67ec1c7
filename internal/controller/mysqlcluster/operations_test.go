// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
)

func (e *env) editStatus(change func(*mysqlv1.MySQLClusterStatus)) {
	e.t.Helper()
	c := e.get()
	change(&c.Status)
	e.must(e.api.Status().Update(e.t.Context(), c))
}

func isHibernated(c *mysqlv1.MySQLCluster) bool {
	return c.Status.ScalingStep() == mysqlv1.ScalingHibernated
}

func TestSupervisedUpgradeIsNotPassedByHibernationOrARestart(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 3)
	epoch := e.get().Status.HA.Epoch
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Version, c.Spec.UpdateStrategy.Primary = "9.7.4", mysqlv1.PrimarySupervised
	})
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.WaitingFor == mysqlv1.WaitingForPromotion })
	e.requestRestart(e.restartRequest("r", "c-0"))
	e.mustSettle()
	if got := e.recordedEvents("the MySQL version of c is being changed"); len(got) != 1 {
		t.Errorf("events of the refused restart: %q", got)
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = true })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
	if c := e.mustBe(mysqlv1.ConditionHibernated, metav1.ConditionFalse, mysqlv1.ReasonHibernationBlocked); !strings.Contains(c.Message, "revert") {
		t.Errorf("the message is %q", c.Message)
	}

	// The upgraded replicas could not start on the old version, so hibernation also waits for their rollback.
	e.edit(setVersion("8.4.2"))
	e.runUntil("hibernated", isHibernated)
	for _, m := range e.get().Status.HA.InSync {
		if data := e.sim.data[m.Incarnation]; data != "8.4.2" {
			t.Errorf("%s was stopped with data of %s", m.Name, data)
		}
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = false })
	e.runUntil("awake", matchesSpec)
	e.mustRun("8.4.2", epoch)
}

func TestManualUpgradeWaitsForARestore(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 2)
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Restore = &mysqlv1.ClusterRestoreStatus{Name: "undo", Step: mysqlv1.RestorePreparing}
	})
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Version, c.Spec.UpdateStrategy.Mode = "9.7.4", mysqlv1.UpdateManual
	})
	e.mustSettle()
	e.deletePod("c-1")
	e.mustSettle()
	if got := e.get().Status.Rollout.Message; !strings.Contains(got, "a restore of MySQLCluster c is in progress") {
		t.Errorf("the message is %q", got)
	}
	if got := e.sim.versions["c-1"]; got != "8.4.2" {
		t.Errorf("a new pod has version %s, which could not clone the restored data", got)
	}
}

// setImported writes the condition as the import controller does.
func (e *env) setImported(reason mysqlv1.Reason) {
	e.t.Helper()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		meta.SetStatusCondition(&s.Conditions, metav1.Condition{
			Type: string(mysqlv1.ConditionImported), Status: metav1.ConditionFalse, Reason: string(reason),
		})
	})
}

func TestUpdateWaitsForACutover(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 2)
	e.setImported(mysqlv1.ReasonCuttingOver)
	e.edit(staticSetting)
	e.mustSettle()
	if r := e.get().Status.Rollout; r.Phase != mysqlv1.RolloutPending || !strings.Contains(r.Message, "is cutting over; to continue") {
		t.Fatalf("the update is %s: %s", r.Phase, r.Message)
	}
	e.setImported(mysqlv1.ReasonCutoverAborted)
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.Phase == mysqlv1.RolloutComplete })
}

func TestUpgradeIsRolledBackIfAnEmptyInstanceHasNoDonor(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 2)
	e.sim.grow(3)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Version, c.Spec.UpdateStrategy.Mode = "9.7.4", mysqlv1.UpdateManual
	})
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.WaitingFor == mysqlv1.WaitingForRestart })
	e.must(e.scaleTo(3))
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.Phase == mysqlv1.RolloutRolledBack })
	if got := e.get().Status; len(got.HA.InSync) != 3 || !strings.Contains(got.Rollout.Failure, "c-2 has no data") {
		t.Errorf("%v are in sync after the failure %q", got.HA.InSync, got.Rollout.Failure)
	}
}

func TestFailoverCommitsAnUpgradeWhoseSpecHasChangedSince(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 3)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Version, c.Spec.UpdateStrategy.Primary = "9.7.4", mysqlv1.PrimarySupervised
	})
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.WaitingFor == mysqlv1.WaitingForPromotion })
	upgraded := e.get().Status.Rollout.Revision
	e.edit(func(c *mysqlv1.MySQLCluster) { manual(c); staticSetting(c) })
	e.mustSettle()
	e.sim.kill("c-0")
	e.mustSettle()
	if got := e.get().Status; got.HA.Primary == "c-0" || got.Rollout.LastGoodRevision != upgraded {
		t.Errorf("the primary is %s with %+v, want an upgraded one and the last good revision %s", got.HA.Primary, got.Rollout, upgraded)
	}
}

func TestPromotionOfAnOldReplicaTakesAnUpgradeBack(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 2)
	old := e.get().Status.Rollout.LastGoodRevision
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Version, c.Spec.UpdateStrategy.Mode = "9.7.4", mysqlv1.UpdateManual
	})
	e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.WaitingFor == mysqlv1.WaitingForRestart })
	e.mustSettle()
	e.deletePod("c-1")
	e.mustSettle()
	e.request(mysqlv1.PromoteRequest{ID: "forward", Object: string(e.get().UID), Instance: "c-1"})
	if got := e.get().Status.Rollout.LastGoodRevision; got == old {
		t.Fatalf("the upgraded primary has not replaced the last good revision %s", got)
	}
	e.request(mysqlv1.PromoteRequest{ID: "back", Object: string(e.get().UID), Instance: "c-0"})
	if got := e.get().Status.Rollout.LastGoodRevision; got != old {
		t.Errorf("the last good revision is %s, which cannot use the data of the primary; want %s", got, old)
	}
}

// roundsToFailOver kills the primary, and returns how many reconciles pass until another one has opened.
func (e *env) roundsToFailOver() (rounds int) {
	e.t.Helper()
	old := e.rememberPrimary()
	e.sim.kill(old)
	for ha := e.get().Status.HA; ha.Primary == old || !ha.Opened; ha = e.get().Status.HA {
		_, err := e.round()
		e.must(err)
		if rounds++; rounds > 100 {
			e.t.Fatalf("there is no failover: %+v", ha)
		}
	}
	return rounds
}

func TestFailoverWaitsForNoOperation(t *testing.T) {
	t.Parallel()
	supervisedUpgrade := func(c *mysqlv1.MySQLCluster) {
		c.Spec.Version, c.Spec.UpdateStrategy.Primary = "9.7.4", mysqlv1.PrimarySupervised
	}
	restore := func(e *env) {
		e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
			s.Restore = &mysqlv1.ClusterRestoreStatus{Name: "undo", Step: mysqlv1.RestorePreparing}
		})
	}
	idle := clusterOf84(t, 3).roundsToFailOver()
	for kind, begin := range map[operation.Kind]func(*env){
		operation.Restore:       restore,
		operation.ImportCutover: func(e *env) { e.setImported(mysqlv1.ReasonCuttingOver) },
		operation.Upgrade:       func(e *env) { e.edit(supervisedUpgrade) },
		operation.Soak: func(e *env) {
			e.edit(func(c *mysqlv1.MySQLCluster) { staticSetting(c); c.Spec.UpdateStrategy.Soak.Duration = time.Hour })
		},
		operation.PendingHibernation: func(e *env) {
			restore(e)
			e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = true })
		},
	} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			e := clusterOf84(t, 3)
			begin(e)
			e.mustSettle()
			if running := operation.Of(e.get(), e.clock.Now()); !running.Has(kind) {
				t.Fatalf("the running operations are %+v", running)
			}
			if got := e.roundsToFailOver(); got > idle {
				t.Errorf("the failover took %d reconciles, and %d without an operation", got, idle)
			}
		})
	}
}

// beginLoading stops the instances and resets the HA state, as the restore controller does.
func (e *env) beginLoading() {
	e.t.Helper()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Restore = &mysqlv1.ClusterRestoreStatus{Name: "undo", Step: mysqlv1.RestoreStopping}
	})
	e.mustSettle()
	for _, i := range e.sim.world.Instances {
		i.Wipe(time.Hour) // a new pod sets the replaced data aside
	}
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.HA = &mysqlv1.HAStatus{Revision: s.HA.Revision + 1}
		s.Restore.Step, s.Restore.StepTime = mysqlv1.RestoreLoading, metav1.NewTime(e.clock.Now())
		s.Restore.Source, s.Restore.Point = "192.0.2.1:3306", &mysqlv1.RestorePoint{}
	})
}

func TestRestoreLoadsWithoutAnInstanceThatDoesNotStart(t *testing.T) {
	t.Parallel()
	for _, absent := range []string{"c-0", "c-2"} {
		t.Run(absent, func(t *testing.T) {
			t.Parallel()
			e := readyCluster(t, 3)
			e.unschedulable = absent
			e.beginLoading()
			e.mustSettle()
			e.clock.SetTime(e.clock.Now().Add(time.Minute))
			e.mustSettle()
			e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
			e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Restore.Step = mysqlv1.RestoreDone })
			e.unschedulable = ""
			e.mustSettle()
			e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
		})
	}
}
