// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func recoveryTo(time string) *mysqlv1.RecoverySpec {
	return &mysqlv1.RecoverySpec{StoragePath: "s3://backups/prod", Target: &mysqlv1.RecoveryTarget{Time: time}}
}

// recreate deletes the cluster, and creates it over the same volumes.
func (e *env) recreate(from *mysqlv1.RecoverySpec, change func(*mysqlv1.MySQLCluster)) {
	e.t.Helper()
	e.deleteCluster()
	for _, i := range e.sim.world.Instances {
		i.Kill()
	}
	e.restart(0)
	drainEvents(e)
	c := e.cluster(1)
	if c.Spec.Bootstrap = (&mysqlv1.BootstrapSpec{Recovery: from}); change != nil {
		change(c)
	}
	e.create(c)
	e.mustSettle()
}

// load lets a restore offer its data, as the restore controller does. In place, that resets the HA state.
func (e *env) load(inPlace string) {
	e.t.Helper()
	c := e.get()
	c.Status.Restore = &mysqlv1.ClusterRestoreStatus{
		Name: inPlace, Step: mysqlv1.RestoreLoading, Source: "192.0.2.1:3306", Point: &mysqlv1.RestorePoint{},
	}
	if inPlace != "" {
		c.Status.HA = &mysqlv1.HAStatus{Revision: c.Status.HA.Revision + 1}
		e.sim.kill("c-0")
		e.sim.wipe("c-0")
	}
	e.must(e.api.Status().Update(e.t.Context(), c))
	e.restart(0)
	e.mustSettle()
	e.mustServe()
}

func (e *env) mustServe() {
	e.t.Helper()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
}

// mustRefuseData returns the annotation's value in the command that the status gives.
func (e *env) mustRefuseData(origin string) string {
	e.t.Helper()
	message := e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionFalse, mysqlv1.ReasonAcceptanceRequired).Message
	_, id, _ := strings.Cut(message, " mysqlcluster c "+naming.AnnotationAccept+"=")
	if !strings.Contains(message, origin) || id == "" || e.get().Status.HA != nil || e.sim.isReady("c-0") {
		e.t.Fatalf("the message is %q, status.ha is %+v, and c-0 is ready: %t", message, e.get().Status.HA, e.sim.isReady("c-0"))
	}
	return id
}

func TestRecoveryAdoptsOnlyItsOwnData(t *testing.T) {
	t.Parallel()
	const early, late = "2020-01-01T10:00:00Z", "2020-01-01T11:00:00Z"
	e := newEnv(t, 1)
	c := e.cluster(1)
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: recoveryTo(early)}
	e.create(c)
	e.mustSettle()
	c = e.get()
	c.Status.Restore = &mysqlv1.ClusterRestoreStatus{Step: mysqlv1.RestorePreparing, Source: "192.0.2.1:3306", Finding: "tables-1"}
	e.must(e.api.Status().Update(t.Context(), c))
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionFalse, mysqlv1.ReasonAcceptanceRequired)
	e.load("")
	first := e.get().Status.HA.ClusterUID
	if e.load("undo"); e.get().Status.HA.ClusterUID == first {
		t.Fatal("the in-place restore has kept the timeline")
	}

	e.recreate(recoveryTo(late), func(c *mysqlv1.MySQLCluster) { c.Spec.DeletionPolicy = mysqlv1.DeletionDelete })
	e.mustRefuseData("time=" + early)

	// The refused data has outlasted deletionPolicy Delete.
	e.recreate(recoveryTo(early), nil)
	e.mustServe()
	if recorded := strings.Join(drainEvents(e), "\n"); !strings.Contains(recorded, "Adopted") || strings.Contains(recorded, "initialized") {
		t.Errorf("the events of an adoption are:\n%s", recorded)
	}

	e.recreate(nil, nil)
	e.mustServe()

	e.recreate(recoveryTo(late), nil)
	accepted := map[string]string{naming.AnnotationAccept: e.mustRefuseData("no bootstrap.recovery")}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = accepted })
	e.mustSettle()
	e.mustServe()

	e.recreate(recoveryTo(early), func(c *mysqlv1.MySQLCluster) { c.Annotations = accepted })
	e.mustRefuseData("time=" + late)

	// A PVC of release 0.5.0 has no record.
	claim := &corev1.PersistentVolumeClaim{}
	e.must(e.api.Get(t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: naming.PVC("c-0")}, claim))
	delete(claim.Annotations, naming.AnnotationRecovery)
	e.must(e.api.Update(t.Context(), claim))
	e.mustSettle()
	e.mustServe()
}
