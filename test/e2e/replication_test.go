// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// replicates patches fields of spec.replication and waits until the operator has observed the change.
func replicates(t *testing.T, c *mysqlv1.MySQLCluster, fields string) {
	t.Helper()
	patch := fmt.Sprintf(`{"spec":{"replication":%s}}`, fields)
	must(t, env.Patch(t.Context(), c.DeepCopy(), client.RawPatch("application/merge-patch+json", []byte(patch))))
	becomes(t, c, time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionTrue, ""})
}

// withoutReplicas verifies that a primary without replicas acknowledges nothing and reports why, until the user lowers
// minInSync.
func withoutReplicas(t *testing.T, c *mysqlv1.MySQLCluster, a app, back func()) {
	t.Helper()
	becomes(t, c, 10*time.Second, state{mysqlv1.ConditionAvailable, metav1.ConditionFalse, mysqlv1.ReasonTooFewInSync})
	waiting := make(chan error, 1)
	go func() {
		_, err := a.sql(t.Context(), naming.ServiceRW(c.Name), "CREATE TABLE waiting (id INT PRIMARY KEY); DROP TABLE waiting")
		waiting <- err
	}()
	eventually(t, time.Minute, func() error {
		// A statement that does not wait for a replica takes milliseconds.
		got, err := env.SQL(t.Context(), c.Namespace, c.Status.HA.Primary,
			"SELECT COUNT(*) FROM performance_schema.processlist WHERE info LIKE 'CREATE TABLE waiting%' AND time > 1")
		if err == nil && got != "1" {
			err = errors.New("the write does not wait")
		}
		return err
	})
	replicates(t, c, `{"minInSync":1}`)
	must(t, <-waiting)
	back()
	ready(t, c, 4*time.Minute)
	replicates(t, c, `{"minInSync":null}`)
}

// oneIsLeft verifies that with dataDurability Preferred the last of three instances accepts writes alone.
func oneIsLeft(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	replicates(t, c, `{"dataDurability":"Preferred"}`)
	c = promoteBystander(t, c)
	revive := powerOff(t, c, c.Status.HA.Primary)
	back := absent(t, c, aReplica(c))
	replaced(t, c)
	a.isServed(t)
	if now := read(t, c); len(now.Status.HA.InSync) != 1 {
		t.Errorf("%+v are in sync, and two of three are away", now.Status.HA.InSync)
	}
	revive()
	back()
	ready(t, c, 4*time.Minute)
	replicates(t, c, `{"dataDurability":"Required"}`)
}

// oneIsLeftAtOnce is like oneIsLeft, but both managers report that mysqld is down, so no timeout has to elapse.
func oneIsLeftAtOnce(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	replicates(t, c, `{"dataDurability":"Preferred"}`)
	for _, name := range []string{c.Status.HA.Primary, aReplica(c)} {
		signal(t, c, name, "KILL")
	}
	replaced(t, c)
	a.isServed(t)
	ready(t, c, 4*time.Minute)
	replicates(t, c, `{"dataDurability":"Required"}`)
}

// slowDisk verifies that commits wait for a stalled replica for little more than maxAckDelay.
func slowDisk(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	const maxAckDelay = 5 * time.Second
	replicates(t, c, fmt.Sprintf(`{"maxAckDelay":%q}`, maxAckDelay))
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(20))")
	longest := a.writesGoOn(t, 1, func() {
		thaw := disk(t, c, aReplica(c), "freeze", "thaw")
		eventually(t, time.Minute, func() error {
			now, err := env.Read(t.Context(), c)
			if err == nil && framework.Incarnation(now, aReplica(c)) != "" {
				err = errors.New(aReplica(c) + " is still waited for")
			}
			return err
		})
		a.isServed(t)
		thaw()
	})
	if longest > 2*maxAckDelay { // reports may be two seconds old, and the decision takes time too
		t.Errorf("a write took %s, with maxAckDelay %s", longest, maxAckDelay)
	}
	replicates(t, c, `{"maxAckDelay":null}`)
}
