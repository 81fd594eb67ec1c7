// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// mustReplaceOnly runs until the cluster is Ready with a new PVC for one instance.
func (e *env) mustReplaceOnly(instance string) {
	e.t.Helper()
	old := e.dataPVCs()
	e.runUntil("re-cloned", func(c *mysqlv1.MySQLCluster) bool {
		claim := e.dataPVCs()[instance]
		return claim != nil && claim.UID != old[instance].UID && matchesSpec(c)
	})
	for name, claim := range e.dataPVCs() {
		if name != instance && claim.UID != old[name].UID {
			e.t.Errorf("the PVC of %s was replaced too", name)
		}
	}
}

func TestInstanceThatMissedTwoRestoresIsReplaced(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	restoredOver := func(earlier string) {
		c := e.get()
		c.Status.Origin = &mysqlv1.OriginStatus{EarlierClusterUIDs: []string{earlier}}
		e.must(e.api.Status().Update(t.Context(), c))
	}
	restoredOver("unrelated")
	e.sim.world.Get("c-2").SetForeignClusterUID()
	e.sim.kill("c-2")
	e.runUntil("without c-2", func(c *mysqlv1.MySQLCluster) bool { return len(c.Status.HA.InSync) == 2 })
	e.mustSettle()
	if step := e.get().Status.ScalingStep(); step != "" || e.dataPVCs()["c-2"].DeletionTimestamp != nil {
		t.Fatalf("the data of another cluster is being replaced, in step %q", step)
	}
	restoredOver("another-cluster")
	e.mustReplaceOnly("c-2")
}

func TestFormerPrimaryThatCannotUpgradeIsReplaced(t *testing.T) {
	t.Parallel()
	e := clusterOf84(t, 3)
	ha := e.get().Status.HA
	marker, _ := e.sim.world.Get(ha.Primary).Report().Marker.Get()
	e.sim.unupgradable = marker.Incarnation
	e.edit(setVersion("9.7.4"))
	e.updateUntil(func(*mysqlv1.RolloutStatus) bool { return e.sim.data[marker.Incarnation] == "9.7.4" })
	e.sim.onlyCopy = map[string]string{ha.Primary: "it has lost+found/7-i-binlog.000001"}
	e.runUntil("waiting for the user", func(c *mysqlv1.MySQLCluster) bool {
		upToDate := meta.FindStatusCondition(c.Status.Conditions, string(mysqlv1.ConditionUpToDate))
		return strings.Contains(upToDate.Message, "7-i-binlog.000001; copy what you need and delete the files")
	})
	e.sim.onlyCopy = nil
	e.mustReplaceOnly(ha.Primary)
	e.mustRun("9.7.4", ha.Epoch+1)
}
