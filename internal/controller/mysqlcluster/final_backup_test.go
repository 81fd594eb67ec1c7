// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1ac "github.com/keelson-dev/mysql-operator/api/v1/applyconfiguration/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func (e *env) finalBackups() []mysqlv1.MySQLBackup {
	var list mysqlv1.MySQLBackupList
	e.must(e.api.List(e.t.Context(), &list, client.InNamespace(e.key.Namespace)))
	return list.Items
}

func (e *env) primaryExecuted() string {
	return e.sim.Observe((&clusterstate.State{Cluster: e.get()}).Key("c-0")).Snapshot.GetGtid().GetExecuted()
}

func TestBackupThenDeleteDeletesDataOnlyAfterTheBackup(t *testing.T) {
	t.Parallel()
	finish := func(phase mysqlv1.OperationPhase) func(*env) {
		return func(e *env) {
			backup := &e.finalBackups()[0]
			backup.Status.Phase = phase
			backup.Status.GTIDSet = e.primaryExecuted()
			e.must(e.api.Status().Update(e.t.Context(), backup))
		}
	}
	for name, test := range map[string]struct {
		then func(*env)
		// fallback is part of the event that reports the fallback to Retain.
		fallback string
		backups  int
	}{
		"completed": {then: finish(mysqlv1.OperationCompleted), backups: 1},
		"failed":    {then: finish(mysqlv1.OperationFailed), fallback: "failed", backups: 1},
		"never starts": {fallback: "did not start", then: func(e *env) {
			e.clock.SetTime(e.get().DeletionTimestamp.Add(time.Hour))
		}},
		"foreground deletion": {fallback: "foreground", then: func(e *env) {
			e.must(e.api.Delete(e.t.Context(), e.get(), client.PropagationPolicy(metav1.DeletePropagationForeground)))
			e.must(e.reconcile())
			e.edit(func(c *mysqlv1.MySQLCluster) { c.Finalizers = []string{naming.Finalizer} })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newEnv(t, 1)
			cluster := e.cluster(1)
			cluster.Spec.DeletionPolicy = mysqlv1.DeletionBackupThenDelete
			e.create(cluster)
			e.mustSettle()
			e.must(e.api.Delete(t.Context(), e.get()))
			e.clock.SetTime(e.get().DeletionTimestamp.Time)
			e.mustSettle()
			e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)

			test.then(e)
			e.deleteCluster()
			reported := slices.ContainsFunc(drainEvents(e), func(event string) bool {
				return strings.Contains(event, "FinalBackupFailed") && strings.Contains(event, test.fallback)
			})
			retain := test.fallback != ""
			if slices.Contains(e.kept(), "data-c-0") != retain || reported != retain || len(e.finalBackups()) != test.backups {
				t.Errorf("kept %v, fallback reported: %t, %d MySQLBackups", e.kept(), reported, len(e.finalBackups()))
			}
		})
	}
}

func TestBackupThenDeleteRetainsWritesAfterTheBackup(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ laterWrite, archived, retain bool }{
		"no later write":           {},
		"later write":              {laterWrite: true, retain: true},
		"later write with archive": {laterWrite: true, archived: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := readyCluster(t, 1)
			e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.DeletionPolicy = mysqlv1.DeletionBackupThenDelete })
			if test.archived {
				c := e.get()
				meta.SetStatusCondition(&c.Status.Conditions, metav1.Condition{
					Type: string(mysqlv1.ConditionBinlogsArchived), Status: metav1.ConditionTrue, Reason: string(mysqlv1.ReasonArchiving),
				})
				e.must(e.api.Status().Update(t.Context(), c, client.FieldOwner(naming.OwnerBackup)))
			}
			e.must(e.api.Delete(t.Context(), e.get()))
			e.clock.SetTime(e.get().DeletionTimestamp.Time)
			e.mustSettle()
			backup := &e.finalBackups()[0]
			backup.Status.Phase, backup.Status.GTIDSet = mysqlv1.OperationCompleted, e.primaryExecuted()
			e.must(e.api.Status().Update(t.Context(), backup))
			if test.laterWrite {
				e.commit()
			}

			restartOperator := func() { e.restart(0); e.sim.Forget("", "", nil) }
			restartOperator()
			e.must(e.reconcile()) // connects to the primary
			e.must(e.reconcile()) // decides
			reported := strings.Contains(strings.Join(drainEvents(e), "\n"), "the primary has transactions that are not in")
			e.kubernetes() // removes the pod
			restartOperator()
			e.deleteCluster()
			if slices.Contains(e.kept(), "data-c-0") != test.retain || reported != test.retain {
				t.Errorf("kept %v, fallback reported: %t", e.kept(), reported)
			}
		})
	}
}

func TestStatusLeavesBackupFieldsToTheirOwner(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	apply := func(status *mysqlv1ac.MySQLClusterStatusApplyConfiguration) {
		want := mysqlv1ac.MySQLCluster(e.key.Name, e.key.Namespace).WithStatus(status)
		e.must(e.api.Status().Apply(t.Context(), want, client.FieldOwner(naming.OwnerBackup), client.ForceOwnership))
	}
	hasCondition := func() bool {
		return meta.IsStatusConditionTrue(e.get().Status.Conditions, string(mysqlv1.ConditionBackedUp))
	}
	now := metav1.NewTime(e.clock.Now())
	apply(mysqlv1ac.MySQLClusterStatus().
		WithBackup(mysqlv1ac.ClusterBackupStatus().WithLastSuccessfulTime(now)).
		WithConditions(metav1ac.Condition().WithType(string(mysqlv1.ConditionBackedUp)).WithStatus(metav1.ConditionTrue).
			WithReason(string(mysqlv1.ReasonBackupCompleted)).WithMessage("").WithLastTransitionTime(now)))
	before, _ := e.transport.count()
	e.mustSettle()
	if after, log := e.transport.count(); after != before {
		t.Errorf("the backup status caused writes: %v", log[before:])
	}

	e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = map[string]string{naming.AnnotationPaused: "true"} })
	e.mustSettle()
	if !hasCondition() || e.get().Status.Backup == nil {
		t.Fatalf("a status write removed the backup status: %+v", e.get().Status)
	}
	apply(mysqlv1ac.MySQLClusterStatus())
	if hasCondition() {
		t.Error("the cluster controller has become an owner of BackedUp")
	}
}
