// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const readReplicaTimeout = 3 * time.Minute

// readReplicaIs waits until the only read replica of a cluster satisfies a condition.
func readReplicaIs(t *testing.T, c *mysqlv1.MySQLCluster, want func(mysqlv1.ReadReplicaStatus) bool) {
	t.Helper()
	eventually(t, readReplicaTimeout, func() error {
		if got := read(t, c).Status.ReadReplicas; len(got) != 1 || !want(got[0]) {
			return fmt.Errorf("status.readReplicas is %+v", got)
		}
		return nil
	})
}

func isServing(r mysqlv1.ReadReplicaStatus) bool {
	return r.Serving && r.State == mysqlv1.ReadReplicaServing
}

// readReplicaReturns waits until a query on the first read replica has a result, and the read replica serves.
func readReplicaReturns(t *testing.T, c *mysqlv1.MySQLCluster, query, want string) {
	t.Helper()
	eventually(t, readReplicaTimeout, func() error {
		got, err := env.SQL(t.Context(), c.Namespace, naming.ReadReplica(c.Name, 0), query)
		if err == nil && got != want {
			err = fmt.Errorf("%s returned %q, want %q: %+v", query, got, want, read(t, c).Status.ReadReplicas)
		}
		return err
	})
	readReplicaIs(t, c, isServing)
}

// readReplicaFollows waits until the first read replica has everything that the primary has now.
func readReplicaFollows(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	set := mustLocal(t, c.Namespace, read(t, c).Status.Primary, `SELECT REPLACE(@@gtid_executed, '\n', '')`)
	readReplicaReturns(t, c, "SELECT GTID_SUBSET('"+set+"', @@gtid_executed)", "1")
}

// A read replica serves a row through -ro without becoming a member, and is removed with its PVC.
func TestCoreReadReplica(t *testing.T) {
	t.Parallel()
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.ReadReplicas = 1
	must(t, env.Create(t.Context(), c))
	mergePatch(t, c.DeepCopy(), `{"spec":{"autopilot":{"window":"10s"}}}`)
	before := ready(t, c, readReplicaTimeout)
	a, name := application(t, c), naming.ReadReplica(c.Name, 0)
	a.write(t, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (7)")
	readReplicaIs(t, c, isServing)
	eventually(t, time.Minute, func() error {
		got, err := a.sql(t.Context(), naming.ServiceRO(c.Name), "SELECT id, @@hostname, @@rpl_semi_sync_replica_enabled FROM t")
		if want := "7\t" + name + "\t0"; err == nil && got != want {
			err = fmt.Errorf("-ro returned %q, want %q", got, want)
		}
		return err
	})
	if now := read(t, c).Status; now.HA.Revision != before.Status.HA.Revision || now.Replicas != 1 || len(now.Instances) != 1 {
		t.Errorf("the read replica changed the members' status: %+v", now)
	}

	mergePatch(t, c.DeepCopy(), `{"spec":{"readReplicas":0}}`)
	readReplicaIs(t, c, func(r mysqlv1.ReadReplicaStatus) bool { return r.State == mysqlv1.ReadReplicaDraining && !r.Serving })
	eventually(t, readReplicaTimeout, func() error {
		running, err := pods(t.Context(), c)
		claims, claimsErr := dataPVCs(t.Context(), c)
		if left := read(t, c).Status.ReadReplicas; len(running) != 1 || len(claims) != 1 || len(left) > 0 {
			return fmt.Errorf("%d pods and %d PVCs are left: %+v", len(running), len(claims), left)
		}
		return errors.Join(err, claimsErr)
	})
	expectNoWarnings(t, c)
}

func TestReadReplicasUnderLoad(t *testing.T) {
	c := manifest(t, namespace(t), "two_instances")
	c.Spec.ReadReplicas, c.Spec.DeletionPolicy = 1, mysqlv1.DeletionDelete
	c.Spec.Replication.DataDurability = mysqlv1.DurabilityPreferred // so that two members can fail over
	c.Spec.UpdateStrategy.Soak = &metav1.Duration{Duration: time.Second}
	must(t, env.Create(t.Context(), c))
	ready(t, c, 2*readReplicaTimeout)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	readReplicaIs(t, c, isServing)
	readReplicaIsNoMember(t, c)
	for _, step := range []struct {
		name string
		app  app
		run  func(*testing.T, *mysqlv1.MySQLCluster)
	}{
		// A commit that waited for the read replica would wait until it is resumed, and the gap would include that.
		{"a stalled read replica delays no commit", a.within(5 * time.Second), readReplicaStalls},
		{"failover", a, readReplicaFollowsFailover},
		{"errant transaction", a, readReplicaIsRecloned},
		{"rollouts", a, readReplicaIsUpdated},
	} {
		underLightLoad(t, step.name, step.app, func(t *testing.T) { step.run(t, read(t, c)) })
	}
	hibernateAndWake(t, c, func() {})
	readReplicaFollows(t, c)

	must(t, env.Delete(t.Context(), c.DeepCopy()))
	eventually(t, readReplicaTimeout, func() error {
		claims, err := dataPVCs(t.Context(), c)
		if len(claims) > 0 {
			return fmt.Errorf("PVC %s is left", claims[0].Name)
		}
		return err
	})
}

// readReplicaIsNoMember verifies that the primary was its donor, and that the members' budget ignores it.
func readReplicaIsNoMember(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		budget, list := &policyv1.PodDisruptionBudget{}, &corev1.EventList{}
		must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.PDB(c.Name)}, budget))
		must(t, env.List(t.Context(), list, client.InNamespace(c.Namespace), client.MatchingFields{"reason": "ReadReplicaCloning"}))
		if budget.Status.ExpectedPods != 2 {
			return fmt.Errorf("the members' budget expects %d pods", budget.Status.ExpectedPods)
		}
		if len(list.Items) == 0 {
			return errors.New("there is no event for the clone")
		}
		if got := list.Items[0].Message; !strings.HasSuffix(got, naming.Instance(c.Name, 0)) {
			t.Errorf("%q does not name the primary as the donor", got)
		}
		return nil
	})
}

func readReplicaStalls(t *testing.T, c *mysqlv1.MySQLCluster) {
	container := framework.Container{Namespace: c.Namespace, Pod: naming.ReadReplica(c.Name, 0), Name: naming.ContainerMySQL}
	must(t, env.SignalMysqld(t.Context(), container, "STOP"))
	stopped := time.Now()
	readReplicaIs(t, c, func(r mysqlv1.ReadReplicaStatus) bool { return !r.Serving && time.Since(stopped) > 10*time.Second })
	now := read(t, c)
	must(t, framework.Healthy(now))
	if now.Status.HA.Revision != c.Status.HA.Revision {
		t.Errorf("status.ha changed: %+v", now.Status.Decisions)
	}
	must(t, env.SignalMysqld(t.Context(), container, "CONT"))
	readReplicaFollows(t, c)
}

func readReplicaFollowsFailover(t *testing.T, c *mysqlv1.MySQLCluster) {
	killMysqld(t, c.Namespace, c.Status.Primary)
	primary := another(t, c).Status.Primary
	readReplicaReturns(t, c, "SELECT host FROM performance_schema.replication_connection_configuration",
		naming.InstanceHost(c.Namespace, c.Name, primary))
	readReplicaFollows(t, c)
}

func readReplicaIsRecloned(t *testing.T, c *mysqlv1.MySQLCluster) {
	mustLocal(t, c.Namespace, naming.ReadReplica(c.Name, 0), "SET GLOBAL super_read_only = OFF; CREATE DATABASE errant")
	readReplicaIs(t, c, func(r mysqlv1.ReadReplicaStatus) bool { return !r.Serving })
	readReplicaReturns(t, c, "SHOW DATABASES LIKE 'errant'", "")
	readReplicaFollows(t, c)
}

func readReplicaIsUpdated(t *testing.T, c *mysqlv1.MySQLCluster) {
	update := func(name, value string) map[string]int {
		recreated := followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() { changeSpec(t, c, withVariable(name, value)) })
		readReplicaReturns(t, c, "SELECT @@GLOBAL."+name, value)
		return recreated
	}
	if recreated := update("wait_timeout", "777"); len(recreated) > 0 {
		t.Errorf("new pods for a dynamic variable: %v", recreated)
	}
	canary, name := naming.Instance(c.Name, 0), naming.ReadReplica(c.Name, 0)
	if canary == c.Status.Primary {
		canary = naming.Instance(c.Name, 1)
	}
	if got, want := update("back_log", "77"), (map[string]int{canary: 1, name: 1, c.Status.Primary: 1}); !maps.Equal(got, want) {
		t.Errorf("new pods = %v, want %v", got, want)
	}
	list, err := pods(t.Context(), c)
	must(t, err)
	for _, pair := range [][2]string{{canary, name}, {name, c.Status.Primary}} {
		if first, second := list[pair[0]].CreationTimestamp, list[pair[1]].CreationTimestamp; !first.Before(&second) {
			t.Errorf("%s was recreated at %s, want it before %s at %s", pair[0], first, pair[1], second)
		}
	}
}

// With one member, the read replica is upgraded first and keeps its data. A restore in place replaces that data.
func TestUpgradeAndRestoreWithAReadReplica(t *testing.T) {
	needsVersions(t, "8.4.2", "9.7.4")
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.Version, c.Spec.ReadReplicas, c.Spec.Backup = "8.4.2", 1, &mysqlv1.BackupSpec{}
	c.Spec.UpdateStrategy.Soak = &metav1.Duration{Duration: time.Second}
	c = backedUp(t, c)
	a, name := application(t, c), naming.ReadReplica(c.Name, 0)
	readReplicaIs(t, c, isServing)
	uuid := mustLocal(t, c.Namespace, name, "SELECT @@server_uuid")

	// MySQL 9.7 cannot replay the first statement.
	a.write(t, `CREATE TABLE hashed (id CHAR(8) PRIMARY KEY, sum CHAR(32) AS (MD5(id))); DROP TABLE hashed;
		CREATE TABLE shelves (id INT PRIMARY KEY); INSERT INTO shelves VALUES (1), (2);
		CREATE TABLE books (id INT PRIMARY KEY, shelf INT, FOREIGN KEY (shelf) REFERENCES shelves (id) ON DELETE CASCADE);
		INSERT INTO books VALUES (1, 1), (2, 2), (3, 2); DELETE FROM shelves WHERE id = 1`)
	earlier := serverTime(t, a)
	deletion := strings.TrimSpace(a.write(t, `SET @before = @@global.gtid_executed; DELETE FROM books WHERE id = 2;
		SELECT GTID_SUBTRACT(@@global.gtid_executed, @before); ALTER TABLE books ADD library INT`))

	begun := time.Now()
	must(t, patchVersion(t, c.DeepCopy(), "9.7.4"))
	acceptFindings(t, c, "column app.books.library")
	c = runsVersion(t, c, "9.7.4", 0)
	readReplicaReturns(t, c, "SELECT LEFT(@@version, 5), @@server_uuid", "9.7.4\t"+uuid)
	list, err := pods(t.Context(), c)
	must(t, err)
	if first, second := list[name].CreationTimestamp, list[c.Status.Primary].CreationTimestamp; !first.Before(&second) {
		t.Errorf("the read replica was recreated at %s, want it before the primary at %s", first, second)
	}

	isBackedUpAround(t, c, begun)
	books := mysqlv1.RestoreObject{Database: "app", Table: "books", AsTable: "earlier"}
	finishes(t, beginTableRestore(t, c, earlier, books), mysqlv1.OperationCompleted, "1 table with 2 rows")
	a.expect(t, "SELECT GROUP_CONCAT(id ORDER BY id) FROM earlier", "2,3")
	plugin := install(t, c)
	if _, err = plugin.run(t, "restore", "--before-gtid", deletion, "--yes"); err == nil {
		t.Error("a point of MySQL 8.4 was restored in place on 9.7")
	}
	if got := read(t, c).Status.Restore.Message; !strings.Contains(got, "with version 8.4.2") || !strings.Contains(got, "not changed") {
		t.Errorf("the refusal is %q", got)
	}
	_, err = plugin.run(t, "restore", "--before-gtid", deletion, "--to", "earlier")
	must(t, err)
	if got := mustLocal(t, c.Namespace, "earlier-0", "SELECT LEFT(@@version, 5), COUNT(*) FROM app.books"); got != "8.4.2\t2" {
		t.Errorf("the copy has the version and rows %q", got)
	}
	undoDrop(t, c, a)
	readReplicaReturns(t, c, "SELECT COUNT(*) FROM app.t", "2")
}
