// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// comesBack kills the primary and waits until its mysqld runs again. It may still be the primary afterwards, because
// the operator waits for it if no other instance could take over.
func comesBack(t *testing.T, c *mysqlv1.MySQLCluster, kill func(primary string)) {
	t.Helper()
	before, err := processIdentityOf(t.Context(), c, c.Status.HA.Primary)
	must(t, err)
	kill(c.Status.HA.Primary)
	eventually(t, 2*time.Minute, func() error { return restarted(t.Context(), c, c.Status.HA.Primary, before) })
}

// More than one server fails, at the same time or in sequence.
func TestServersAreLost(t *testing.T) {
	survives(t, create(t, namespace(t), "three_instances"),
		scenario{"the current primary's mysqld is killed five times", 8 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			led := map[string]bool{}
			for range 5 {
				c = read(t, c)
				led[c.Status.HA.Primary] = true
				comesBack(t, c, func(primary string) { signal(t, c, primary, "KILL") })
				a.isServed(t)
			}
			if len(led) == 1 {
				t.Errorf("the primary never changed: %v", led)
			}
		}},
		scenario{"a statement uses up the current primary's memory four times", 8 * time.Second, usesUpMemory},
		scenario{"every pod is killed at once", time.Minute, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			kill(t, c, naming.Instance(c.Name, 0), naming.Instance(c.Name, 1), naming.Instance(c.Name, 2))
			becomes(t, c, time.Minute, state{mysqlv1.ConditionReady, metav1.ConditionFalse, ""})
		}},
		scenario{"a replica is lost, and a minute later the primary", 0, oneAfterTheOther},
		scenario{"the primary and a replica are lost at once, and only the replica comes back", 0, twoAtOnce},
		scenario{"the primary and a replica are lost at once, and the replica comes back right away", 30 * time.Second, replicaBackRightAway},
		scenario{"a replica is far behind with applying, and then the primary is killed", 3 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			farBehind(t, c, a, aReplica(c))
		}},
		scenario{"both replicas are far behind with applying, and then the primary is killed", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			farBehind(t, c, a, replicas(c)...)
		}},
		scenario{"the primary and a replica are lost with their volumes", 30 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			last := replicas(c)[0]
			must(t, env.Destroy(t.Context(), c.Namespace, c.Status.HA.Primary, aReplica(c)))
			replaced(t, c)
			if now := read(t, c); now.Status.HA.Primary != last {
				t.Errorf("%s is the primary, but only %s has the acknowledged writes", now.Status.HA.Primary, last)
			}
		}},
		scenario{"both replicas are lost at once, and come back", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			back := absent(t, c, replicas(c)...)
			decided(t, c, planner.ReasonReplicaLost)
			becomes(t, c, 10*time.Second, state{mysqlv1.ConditionAvailable, metav1.ConditionFalse, ""})
			back()
		}},
		scenario{"the primary and a replica are lost, with dataDurability Preferred", 8 * time.Second, oneIsLeft},
		scenario{"the mysqld of the primary and of a replica are killed, with dataDurability Preferred", 3 * time.Second, oneIsLeftAtOnce},
	)
}

// These clients change no accounts. If such a statement waited for the replicas, the primary would restart and refuse
// writes instead of letting them wait (ADR 0020).
func TestPrimaryWithoutReplicasLetsWritesWait(t *testing.T) {
	runScenarios(t, ready(t, create(t, namespace(t), "three_instances"), 4*time.Minute),
		scenario{"both replicas are lost at once", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			withoutReplicas(t, c, a, absent(t, c, replicas(c)...))
		}},
		scenario{"both replicas are lost, one after the other", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			first := absent(t, c, replicas(c)[0])
			decided(t, c, planner.ReasonReplicaLost)
			a.isServed(t)
			second := absent(t, c, replicas(c)[1])
			withoutReplicas(t, c, a, func() { first(); second() })
		}},
	)
}

// usesUpMemory makes the kernel kill the current primary's mysqld or container for lack of memory, several times.
// Writes must resume each time, and a condition must name the remedy.
func usesUpMemory(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	const times = 4 // with three instances, one is killed at least twice
	led := map[string]bool{}
	for range times {
		c = read(t, c)
		led[c.Status.HA.Primary] = true
		comesBack(t, c, func(primary string) {
			var values []string
			for i := range 64 { // each as large as max_allowed_packet permits by default
				values = append(values, fmt.Sprintf("@v%d = REPEAT('x', 60000000)", i))
			}
			if _, err := env.SQL(t.Context(), c.Namespace, primary, "SET "+strings.Join(values, ", ")); err == nil {
				t.Error("mysqld could allocate 4 GB: the cluster needs a memory limit")
			}
		})
		a.isServed(t)
		reportsMessage(t, c, c.Status.HA.Primary, "ran out of memory")
		ready(t, c, 4*time.Minute) // the container may be in restart backoff
	}
	if len(led) == 1 {
		t.Errorf("the primary never changed: %v", led)
	}
	now := becomes(t, c, time.Minute, state{mysqlv1.ConditionDegraded, metav1.ConditionTrue, mysqlv1.ReasonOutOfMemory})
	if reported := meta.FindStatusCondition(now.Status.Conditions, string(mysqlv1.ConditionDegraded)).Message; !strings.Contains(reported, "raise spec.resources.limits.memory") {
		t.Errorf("the message names no remedy: %s", reported)
	}
}

// oneAfterTheOther loses a replica and, a minute later, the primary. The last instance has every acknowledged write and
// waits for a second copy. The returning replica is enough, although it is a minute behind.
func oneAfterTheOther(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	first, last := aReplica(c), replicas(c)[0]
	replicaBack := absent(t, c, first)
	decided(t, c, planner.ReasonReplicaLost)
	if all := primaries(t, c); len(all) > 1 {
		t.Errorf("the loss of a replica moved the primary: %v", all)
	}
	a.isServed(t)
	primaryBack := absent(t, c, c.Status.HA.Primary)
	lastOneLeads(t, c, a, last, replicaBack)
	primaryBack()
}

// twoAtOnce kills the primary and a replica together, so that the replica is still in the in-sync set.
func twoAtOnce(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	replicaBack, primaryBack := keepAway(t, c, aReplica(c)), keepAway(t, c, c.Status.HA.Primary)
	kill(t, c, c.Status.HA.Primary, aReplica(c))
	lastOneLeads(t, c, a, replicas(c)[0], func() {
		if in := read(t, c).Status.HA.InSync; len(in) != len(c.Status.HA.InSync) {
			t.Errorf("%+v are in sync: the two were not lost at once", in)
		}
		replicaBack()
	})
	primaryBack()
}

// replicaBackRightAway verifies that the operator waits for the old primary only while no other instance could open.
func replicaBackRightAway(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	replicaBack, primaryBack := keepAway(t, c, aReplica(c)), keepAway(t, c, c.Status.HA.Primary)
	kill(t, c, c.Status.HA.Primary, aReplica(c))
	replicaBack()
	replaced(t, c)
	a.isServed(t)
	primaryBack()
}

// lastOneLeads verifies that the last of three instances is elected, and accepts writes as soon as a replica returns.
func lastOneLeads(t *testing.T, c *mysqlv1.MySQLCluster, a app, last string, replicaBack func()) {
	t.Helper()
	lost := time.Now()
	eventually(t, 2*time.Minute, func() error { // the operator first waits a minute for the old primary
		if now := read(t, c).Status.HA; now.Primary != last || now.Opened {
			return fmt.Errorf("want %s as the primary, closed until a replica has a copy: %+v", last, now)
		}
		return nil
	})
	t.Logf("%s was elected after %s", last, time.Since(lost).Round(100*time.Millisecond))
	begin := time.Now()
	replicaBack()
	replaced(t, c)
	a.isServed(t)                                                      // while the old primary is still down
	took(t, "the cluster accepts writes again", begin, 30*time.Second) // includes creating and starting the pod
	if now := read(t, c); now.Status.HA.Primary != last || framework.Incarnation(now, c.Status.HA.Primary) != "" {
		t.Errorf("%s is the primary, and %+v are in sync; want %s, without the old primary", now.Status.HA.Primary, now.Status.HA.InSync, last)
	}
}

// farBehind verifies that a replica with a large apply backlog is not promoted if another one has none. If all are
// blocked, the operator kills the blocking sessions, and any instance may become the primary.
func farBehind(t *testing.T, c *mysqlv1.MySQLCluster, a app, behind ...string) {
	var ends []func()
	for _, name := range behind {
		ends = append(ends, stopApplying(t, c, a, name))
	}
	// A lag of ten seconds disqualifies a replica for reads and for promotion.
	readsThrough(t, c, slices.DeleteFunc(replicas(c), func(name string) bool { return slices.Contains(behind, name) })...)
	comesBack(t, c, func(primary string) { signal(t, c, primary, "KILL") })
	a.isServed(t)
	if now := read(t, c); len(behind) < len(replicas(c)) && slices.Contains(behind, now.Status.HA.Primary) {
		t.Errorf("%s is the primary, and cannot have applied everything", now.Status.HA.Primary)
	}
	for _, end := range ends {
		end()
	}
}

// Administrators and applications misuse the servers.
func TestServersAreDisturbed(t *testing.T) {
	survives(t, create(t, namespace(t), "three_instances"),
		scenario{"a replica has an errant transaction, and then the primary is killed", 8 * time.Second, errantReplica},
		scenario{"a replica has an errant transaction, with errantPolicy Manual", noGap, errantIsPreserved},
		scenario{"semi-synchronous replication is disabled manually", 0, semiSyncDisabled},
		scenario{"a replica is blocked by one transaction", noGap, applierBlocked},
		scenario{"an application uses up all connections", 0, connectionsExhausted},
		scenario{"the primary's storage engine reports a stall", 10 * time.Second, stalledEngine},
		scenario{"a table is locked during a switchover", 6 * time.Second, lockedTable},
		scenario{"a backup locks all tables during a switchover", 6 * time.Second, lockedTables},
		scenario{"a transaction is open during a switchover", 6 * time.Second, openTransaction},
	)
}

// errantReplica verifies that a replica with an errant transaction is not promoted, and is re-cloned.
func errantReplica(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	name := aReplica(c)
	writeErrant(t, c, name)
	comesBack(t, c, func(primary string) { signal(t, c, primary, "KILL") })
	if now := read(t, c); now.Status.HA.Primary == name {
		t.Errorf("%s became primary, although it has an errant transaction", name)
	}
	cloned(t, c, name)
	if got := mustLocal(t, c.Namespace, name, errantQuery); got != "" {
		t.Errorf("%s still has the database %s", name, got)
	}
}

// errantIsPreserved verifies that with errantPolicy Manual an errant replica keeps its data until the policy changes.
func errantIsPreserved(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	name := aReplica(c)
	replicates(t, c, `{"errantPolicy":"Manual"}`)
	writeErrant(t, c, name)
	becomes(t, c, time.Minute, state{mysqlv1.ConditionProgressing, metav1.ConditionFalse, mysqlv1.Reason(planner.ReasonReplicaRefused)})
	if got := mustLocal(t, c.Namespace, name, errantQuery); got != "by_mistake" {
		t.Errorf("%s has the databases %q, want by_mistake", name, got)
	}
	replicates(t, c, `{"errantPolicy":"Reclone"}`)
	cloned(t, c, name)
}

// errantQuery finds the database that writeErrant creates.
const errantQuery = "SHOW DATABASES LIKE 'by\\_mistake'"

// writeErrant writes directly to a replica, and waits until the operator has detected it.
func writeErrant(t *testing.T, c *mysqlv1.MySQLCluster, replica string) {
	t.Helper()
	mustLocal(t, c.Namespace, replica, "SET GLOBAL super_read_only = 0; CREATE DATABASE by_mistake; SET GLOBAL super_read_only = 1")
	begin := time.Now()
	decided(t, c, planner.ReasonReplicaErrant)
	took(t, "it was noticed", begin, 10*time.Second)
}

// cloned waits until an instance is in sync with a new incarnation.
func cloned(t *testing.T, before *mysqlv1.MySQLCluster, instance string) {
	t.Helper()
	eventually(t, 3*time.Minute, func() error {
		now, err := env.Read(t.Context(), before)
		if err != nil {
			return err
		}
		if is := framework.Incarnation(now, instance); is == "" || is == framework.Incarnation(before, instance) {
			return errors.New(instance + " was not cloned yet")
		}
		return nil
	})
}

// semiSyncDisabled verifies that semi-synchronous replication is re-enabled. Without it, a write could be acknowledged
// before any replica has it.
func semiSyncDisabled(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	for instance, side := range map[string]string{c.Status.HA.Primary: "source", aReplica(c): "replica"} {
		mustLocal(t, c.Namespace, instance, "SET GLOBAL rpl_semi_sync_"+side+"_enabled = 0")
		begin := time.Now()
		eventually(t, time.Minute, func() error {
			// Read the variable, because the status of a replica describes its connection and stays ON.
			got, err := env.SQL(t.Context(), c.Namespace, instance, "SELECT @@GLOBAL.rpl_semi_sync_"+side+"_enabled")
			if err == nil && got != "1" {
				err = fmt.Errorf("%s: %s", instance, got)
			}
			return err
		})
		took(t, "the "+side+"'s side was on again", begin, 5*time.Second)
	}
	eventually(t, time.Minute, func() error {
		now, err := env.Read(t.Context(), c)
		if err != nil {
			return err
		}
		for _, i := range now.Status.Instances {
			if i.Name == c.Status.HA.Primary && strings.Contains(i.Why, "may be on fewer instances") {
				return nil
			}
		}
		return fmt.Errorf("the status does not warn that writes may be on fewer instances: %+v", now.Status.Instances)
	})
}

// applierBlocked verifies that a replica with a blocked applier serves no reads. It still acknowledges, so writes do
// not wait.
func applierBlocked(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	all := replicas(c)
	other, name := all[0], all[1]
	end := stopApplying(t, c, a, name)
	readsThrough(t, c, other)
	if now := read(t, c); framework.Incarnation(now, name) == "" || now.Status.HA.Primary != c.Status.HA.Primary {
		t.Errorf("%s is not in sync, or the primary was changed: %+v", name, now.Status.HA)
	}
	end()
	readsThrough(t, c, name, other)
}

// stopApplying blocks a replica's applier until the returned function is called.
func stopApplying(t *testing.T, c *mysqlv1.MySQLCluster, a app, replica string) (end func()) {
	t.Helper()
	database := a.write(t, "SELECT DATABASE()")
	return hold(t, c, replica, func(statement string) error {
		_, err := env.SQL(t.Context(), c.Namespace, replica, "LOCK TABLES "+database+".ledger READ; "+statement)
		return err
	})
}

// readsThrough waits until exactly these instances serve reads through -ro.
func readsThrough(t *testing.T, c *mysqlv1.MySQLCluster, want ...string) {
	t.Helper()
	eventually(t, 2*time.Minute, func() error {
		list, err := pods(t.Context(), c)
		if err != nil {
			return err
		}
		var got []string
		for name, p := range list {
			if p.Labels[naming.LabelTraffic] != "" {
				got = append(got, name)
			}
		}
		if !sameNames(got, want) {
			return fmt.Errorf("%q serve reads, want %q", got, want)
		}
		return nil
	})
}

func sameNames(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// connectionsExhausted verifies that a server without free connections is not considered dead. The manager has reserved
// connections.
func connectionsExhausted(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	p := c.Status.HA.Primary
	used, err := strconv.Atoi(mustLocal(t, c.Namespace, p, "SELECT variable_value FROM performance_schema.global_status WHERE variable_name = 'Threads_connected'"))
	must(t, err)
	configure := func(config map[string]string) {
		followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() {
			changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) {
				s.MySQL.Config, s.UpdateStrategy.Soak = config, &metav1.Duration{Duration: time.Second}
			})
		})
	}
	configure(map[string]string{"max_connections": strconv.Itoa(used + 8), "max_user_connections": "0"})
	crowd := make(chan error, 1)
	go func() {
		// The sessions last longer than any failure detection timeout.
		_, err := a.execute(t.Context(), "sh", "-c", `for i in $(seq 12); do MYSQL_PWD=$(cat /app/password) mysql --no-defaults \
			-h "$0" -P $(cat /app/port) -u $(cat /app/username) -e 'SELECT SLEEP(15)' & done; wait`, naming.ServiceHost(a.Namespace, naming.ServiceRW(a.cluster)))
		crowd <- err
	}()
	eventually(t, time.Minute, func() error {
		if _, err := a.sql(t.Context(), naming.ServiceRW(c.Name), "SELECT 1"); err == nil || !strings.Contains(err.Error(), "ERROR 1040") {
			return fmt.Errorf("there are connections left: %w", err)
		}
		return nil
	})
	must(t, <-crowd)
	if now := read(t, c); now.Status.HA.Revision != c.Status.HA.Revision {
		t.Errorf("the operator stored a decision: %+v, before %+v", now.Status.HA, c.Status.HA)
	}
	configure(c.Spec.MySQL.Config)
}

// stalledEngine simulates an InnoDB stall, during which mysqld answers queries and aborts only after ten minutes.
func stalledEngine(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	begin, logged := time.Now(), make(chan error, 1)
	go func() { // the warning is repeated for longer than any timeout
		logged <- env.LogStall(t.Context(), framework.Container{Namespace: c.Namespace, Pod: c.Status.HA.Primary, Name: naming.ContainerMySQL})
	}()
	now := becomes(t, c, time.Minute, state{mysqlv1.ConditionDegraded, metav1.ConditionTrue, mysqlv1.ReasonInstanceHangs})
	replaced(t, c)
	took(t, "the primary was replaced", begin, 70*time.Second) // mysqld warns after four minutes and aborts after ten
	for _, reported := range []string{fmt.Sprint(now.Status.Conditions), fmt.Sprint(read(t, c).Status.Decisions)} {
		if !strings.Contains(reported, "waiting for a semaphore") {
			t.Errorf("the status does not name the cause: %s", reported)
		}
	}
	must(t, <-logged)
}

// lockedTable verifies that a switchover is refused if the primary could not close, and succeeds after the lock is
// released.
func lockedTable(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	a.write(t, "CREATE TABLE other (id INT PRIMARY KEY)")
	end := hold(t, c, c.Status.HA.Primary, func(statement string) error {
		_, err := a.sql(t.Context(), naming.ServiceRW(c.Name), "LOCK TABLES other WRITE; "+statement)
		return err
	})
	eventually(t, time.Minute, func() error {
		if mustLocal(t, c.Namespace, c.Status.HA.Primary, "SELECT id FROM performance_schema.processlist WHERE info = 'SELECT SLEEP(3600)' AND time > 5") == "" {
			return errors.New("the statement is not long yet")
		}
		return nil
	})
	if err := env.PromoteOnce(t.Context(), c, aReplica(c)); err == nil || !strings.Contains(err.Error(), "is running a long statement") {
		t.Errorf("the request was not refused for the statement: %v", err)
	}
	decided(t, c, planner.ReasonRequestRefused)
	end()
	must(t, env.Promote(t.Context(), c, aReplica(c)))
	replaced(t, c)
}

// lockedTables verifies that a global read lock, as taken by mysqldump --lock-all-tables, does not block a switchover.
func lockedTables(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	hold(t, c, c.Status.HA.Primary, func(statement string) error {
		_, err := env.SQL(t.Context(), c.Namespace, c.Status.HA.Primary, "FLUSH TABLES WITH READ LOCK; "+statement)
		return err
	})
	must(t, env.Promote(t.Context(), c, aReplica(c)))
	replaced(t, c)
}

// openTransaction verifies that a switchover rolls back an uncommitted transaction.
func openTransaction(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	database := a.write(t, "CREATE TABLE unfinished (id INT PRIMARY KEY); SELECT DATABASE()")
	hold(t, c, c.Status.HA.Primary, func(statement string) error {
		_, err := a.sql(t.Context(), naming.ServiceRW(c.Name), "BEGIN; INSERT INTO unfinished VALUES (1); "+statement+"; COMMIT")
		return err
	})
	must(t, env.Promote(t.Context(), c, aReplica(c)))
	replaced(t, c)
	if got := mustLocal(t, c.Namespace, aReplica(c), "SELECT COUNT(*) FROM "+database+".unfinished"); got != "0" {
		t.Errorf("%s rows are there of a transaction that was not committed", got)
	}
}

// hold keeps a session open on an instance by passing a long-running statement to run. The returned function kills the
// session.
func hold(t *testing.T, c *mysqlv1.MySQLCluster, instance string, run func(statement string) error) (end func()) {
	t.Helper()
	const forever = "SELECT SLEEP(3600)"
	ended := make(chan error, 1)
	go func() { ended <- run(forever) }()
	var id string
	eventually(t, time.Minute, func() (err error) {
		select {
		case err := <-ended:
			ended <- err
			return fmt.Errorf("the session has ended: %w", err)
		default:
		}
		id, err = env.SQL(t.Context(), c.Namespace, instance, "SELECT id FROM performance_schema.processlist WHERE info = '"+forever+"'")
		if err == nil && id == "" {
			err = errors.New("the session does not run yet")
		}
		return err
	})
	t.Cleanup(func() {
		if t.Failed() { // the session would otherwise block the next subtest
			_, _ = env.SQL(context.WithoutCancel(t.Context()), c.Namespace, instance, "KILL "+id)
		}
	})
	return func() {
		select {
		case <-ended: // its server has already closed it
		default:
			mustLocal(t, c.Namespace, instance, "KILL "+id)
			<-ended
		}
	}
}

func read(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	now, err := env.Read(t.Context(), c)
	must(t, err)
	return now
}

// cordon cordons a node until the returned function is called or the test ends.
func cordon(t *testing.T, name string) (end func()) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context())
	set := func(patch string) {
		node := &corev1.Node{Name: name}
		must(t, env.Patch(ctx, node, client.RawPatch("application/merge-patch+json", []byte(patch))))
	}
	set(`{"spec":{"unschedulable":true}}`)
	end = func() { set(`{"spec":{"unschedulable":null}}`) }
	t.Cleanup(end)
	return end
}

// absent kills instances and keeps them down until the returned function is called.
func absent(t *testing.T, c *mysqlv1.MySQLCluster, instances ...string) (back func()) {
	t.Helper()
	back = keepAway(t, c, instances...)
	kill(t, c, instances...)
	return back
}

// keepAway prevents the pods of instances from being rescheduled, by cordoning the nodes that hold their volumes.
func keepAway(t *testing.T, c *mysqlv1.MySQLCluster, instances ...string) (back func()) {
	t.Helper()
	var uncordon []func()
	for _, name := range instances {
		node, err := env.Node(t.Context(), c.Namespace, name)
		must(t, err)
		uncordon = append(uncordon, cordon(t, node))
	}
	return func() {
		for _, end := range uncordon {
			end()
		}
	}
}
