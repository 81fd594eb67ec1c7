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
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// comesBack kills the primary in some way, and waits until its mysqld runs again. Another one may be the primary then, or not: as long as
// nobody else could go on without it, it is waited for.
func comesBack(t *testing.T, c *mysqlv1.MySQLCluster, kill func(primary string)) {
	t.Helper()
	before, err := lifeOf(t.Context(), c, c.Status.HA.Primary)
	must(t, err)
	kill(c.Status.HA.Primary)
	eventually(t, 2*time.Minute, func() error { return restarted(t.Context(), c, c.Status.HA.Primary, before) })
}

// TestServersAreLost: more than one server fails, at once or one after the other.
func TestServersAreLost(t *testing.T) {
	survives(t, create(t, namespace(t), "three_instances"),
		mishap{"the primary's mysqld is killed, and then that of whoever leads, five times", 8 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			led := map[string]bool{}
			for range 5 {
				c = read(t, c)
				led[c.Status.HA.Primary] = true
				comesBack(t, c, func(primary string) { signal(t, c, primary, "KILL") })
				a.isServed(t)
			}
			if len(led) == 1 {
				t.Errorf("nobody else ever led: %v", led)
			}
		}},
		mishap{"a statement uses up the memory of whoever leads, four times", 8 * time.Second, usesUpMemory},
		mishap{"every pod is killed at once", time.Minute, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			kill(t, c, naming.Instance(c.Name, 0), naming.Instance(c.Name, 1), naming.Instance(c.Name, 2))
			becomes(t, c, time.Minute, state{mysqlv1.ConditionReady, metav1.ConditionFalse, ""})
		}},
		mishap{"a replica is lost, and a minute later the primary", 0, oneAfterTheOther},
		mishap{"the primary and a replica are lost at once, and only the replica comes back", 0, twoAtOnce},
		mishap{"the primary and a replica are lost at once, and the replica comes back right away", 30 * time.Second, replicaBackRightAway},
		mishap{"a replica is far behind with applying, and then the primary is killed", 3 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			farBehind(t, c, a, aReplica(c))
		}},
		mishap{"both replicas are far behind with applying, and then the primary is killed", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			farBehind(t, c, a, replicas(c)...)
		}},
		mishap{"the primary and a replica are lost with their volumes", 30 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			last := replicas(c)[0]
			must(t, env.Destroy(t.Context(), c.Namespace, c.Status.HA.Primary, aReplica(c)))
			replaced(t, c)
			if now := read(t, c); now.Status.HA.Primary != last {
				t.Errorf("%s leads, and only %s has what was acknowledged", now.Status.HA.Primary, last)
			}
		}},
		mishap{"both replicas are lost at once", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			withoutReplicas(t, c, a, absent(t, c, replicas(c)...))
		}},
		mishap{"both replicas are lost, one after the other", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
			first := absent(t, c, replicas(c)[0])
			decided(t, c, planner.ReasonReplicaLost)
			a.isServed(t)
			second := absent(t, c, replicas(c)[1])
			withoutReplicas(t, c, a, func() { first(); second() })
		}},
		mishap{"the primary and a replica are lost, and one may go on alone", 8 * time.Second, oneIsLeft},
		mishap{"the mysqld of the primary and of a replica are killed, and one may go on alone", 3 * time.Second, oneIsLeftAtOnce},
	)
}

// usesUpMemory: the kernel kills mysqld, or all of its container, and does so again with whoever leads next. Each time somebody leads soon, and a condition
// says what to do.
func usesUpMemory(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	const times = 4 // there are three instances: one of them is hit twice at least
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
				t.Error("mysqld may use 4 GB: the cluster is to be made with a limit")
			}
		})
		a.isServed(t)
		says(t, c, c.Status.HA.Primary, "ran out of memory")
		ready(t, c, 4*time.Minute) // the kubelet may wait before it starts the container again
	}
	if len(led) == 1 {
		t.Errorf("nobody else ever led: %v", led)
	}
	now := becomes(t, c, time.Minute, state{mysqlv1.ConditionDegraded, metav1.ConditionTrue, mysqlv1.ReasonOutOfMemory})
	if told := meta.FindStatusCondition(now.Status.Conditions, string(mysqlv1.ConditionDegraded)).Message; !strings.Contains(told, "raise spec.resources.limits.memory") {
		t.Errorf("nobody is told what to do: %s", told)
	}
}

// oneAfterTheOther: the last of three has all that was acknowledged, and waits for a second copy. The first to come back lacks the minute in
// which it was away, and that is enough.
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

// twoAtOnce: nobody was told of anything, and the primary had no time to leave the replica out.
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

// replicaBackRightAway: the old primary is waited for only as long as nobody could open without it.
func replicaBackRightAway(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	replicaBack, primaryBack := keepAway(t, c, aReplica(c)), keepAway(t, c, c.Status.HA.Primary)
	kill(t, c, c.Status.HA.Primary, aReplica(c))
	replicaBack()
	replaced(t, c)
	a.isServed(t)
	primaryBack()
}

// lastOneLeads: the last of three is elected, and accepts writes as soon as a replica is back.
func lastOneLeads(t *testing.T, c *mysqlv1.MySQLCluster, a app, last string, replicaBack func()) {
	t.Helper()
	lost := time.Now()
	eventually(t, 2*time.Minute, func() error { // for one of them the old primary is waited for: nobody could do better at once
		if now := read(t, c).Status.HA; now.Primary != last || now.Opened {
			return fmt.Errorf("%s is to lead, closed until somebody else has a copy: %+v", last, now)
		}
		return nil
	})
	t.Logf("%s was elected after %s", last, time.Since(lost).Round(100*time.Millisecond))
	begin := time.Now()
	replicaBack()
	replaced(t, c)
	a.isServed(t)                                                      // while the old primary is still away
	took(t, "the cluster accepts writes again", begin, 30*time.Second) // the pod is made and started first
	if now := read(t, c); now.Status.HA.Primary != last || framework.Incarnation(now, c.Status.HA.Primary) != "" {
		t.Errorf("%s leads, and %+v are in sync; want %s, without the old primary", now.Status.HA.Primary, now.Status.HA.InSync, last)
	}
}

// farBehind: who has received everything and applied little of it would keep clients waiting for as long as that takes. Another replica leads
// instead, or the old primary again: it has applied all, and is back in a moment.
func farBehind(t *testing.T, c *mysqlv1.MySQLCluster, a app, behind ...string) {
	var ends []func()
	for _, name := range behind {
		ends = append(ends, stopApplying(t, c, a, name))
	}
	// Ten seconds behind is too far for readers, and for a new primary.
	readsThrough(t, c, slices.DeleteFunc(replicas(c), func(name string) bool { return slices.Contains(behind, name) })...)
	comesBack(t, c, func(primary string) { signal(t, c, primary, "KILL") })
	a.isServed(t)
	if now := read(t, c); slices.Contains(behind, now.Status.HA.Primary) {
		t.Errorf("%s leads, and cannot have applied everything", now.Status.HA.Primary)
	}
	for _, end := range ends {
		end()
	}
}

// TestServersAreDisturbed: people and applications do to the servers what they should not.
func TestServersAreDisturbed(t *testing.T) {
	survives(t, create(t, namespace(t), "three_instances"),
		mishap{"somebody writes to a replica, and then the primary is killed", 8 * time.Second, errantReplica},
		mishap{"somebody writes to a replica, and a person is to look", unnoticed, errantIsKept},
		mishap{"semi-synchronous replication is switched off by hand", 0, disarmed},
		mishap{"a replica is held up by one transaction", unnoticed, heldUp},
		mishap{"an application uses up all connections", 0, crowded},
		mishap{"the primary's storage engine says that it stands still", 10 * time.Second, standingEngine},
		mishap{"a table is locked when the primary is to change", 6 * time.Second, lockedTable},
		mishap{"a backup locks all tables when the primary is to change", 6 * time.Second, lockedTables},
		mishap{"a transaction is open when the primary is to change", 6 * time.Second, openTransaction},
	)
}

// errantReplica: what was written to a replica only is never served as the cluster's data. The replica gets a clone.
func errantReplica(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	name := aReplica(c)
	scribble(t, c, name)
	comesBack(t, c, func(primary string) { signal(t, c, primary, "KILL") })
	if now := read(t, c); now.Status.HA.Primary == name {
		t.Errorf("%s became primary, and has what nobody else has", name)
	}
	cloned(t, c, name)
	if got := mustLocal(t, c.Namespace, name, scribbled); got != "" {
		t.Errorf("%s still has the database %s", name, got)
	}
}

// errantIsKept: with errantPolicy: Manual nobody touches what was written to a replica only, until a person has looked.
func errantIsKept(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	name := aReplica(c)
	replicates(t, c, `{"errantPolicy":"Manual"}`)
	scribble(t, c, name)
	becomes(t, c, time.Minute, state{mysqlv1.ConditionProgressing, metav1.ConditionFalse, mysqlv1.Reason(planner.ReasonReplicaRefused)})
	if got := mustLocal(t, c.Namespace, name, scribbled); got != "by_mistake" {
		t.Errorf("%s has the databases %q, want by_mistake", name, got)
	}
	replicates(t, c, `{"errantPolicy":"Reclone"}`)
	cloned(t, c, name)
}

// scribbled finds what scribble wrote.
const scribbled = "SHOW DATABASES LIKE 'by\\_mistake'"

// scribble writes to a replica only, and waits until that is noticed.
func scribble(t *testing.T, c *mysqlv1.MySQLCluster, replica string) {
	t.Helper()
	mustLocal(t, c.Namespace, replica, "SET GLOBAL super_read_only = 0; CREATE DATABASE by_mistake; SET GLOBAL super_read_only = 1")
	begin := time.Now()
	decided(t, c, planner.ReasonReplicaErrant)
	took(t, "it was noticed", begin, 10*time.Second)
}

// cloned waits until an instance is in sync with other data than before.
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

// disarmed: without semi-synchronous replication a write would be acknowledged that nobody else has.
func disarmed(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	for instance, side := range map[string]string{c.Status.HA.Primary: "source", aReplica(c): "replica"} {
		mustLocal(t, c.Namespace, instance, "SET GLOBAL rpl_semi_sync_"+side+"_enabled = 0")
		begin := time.Now()
		eventually(t, time.Minute, func() error {
			// The status of a replica is that of its connection: it stays ON.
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
		return fmt.Errorf("nobody is told that writes may be on fewer instances: %+v", now.Status.Instances)
	})
}

// heldUp: while a replica applies one transaction for long it serves no reads. It goes on acknowledging, so no write waits.
func heldUp(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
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

// stopApplying keeps a replica from applying what is written, until that is ended.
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

// crowded: the operator has connections of its own, so that a full server is no dead one.
func crowded(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	p := c.Status.HA.Primary
	before := mustLocal(t, c.Namespace, p, "SELECT @@max_connections")
	used, err := strconv.Atoi(mustLocal(t, c.Namespace, p, "SELECT variable_value FROM performance_schema.global_status WHERE variable_name = 'Threads_connected'"))
	must(t, err)
	mustLocal(t, c.Namespace, p, fmt.Sprint("SET GLOBAL max_connections = ", used+8))
	crowd := make(chan error, 1)
	go func() {
		// Longer than any threshold after which a primary is taken for dead.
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
		t.Errorf("something was decided: %+v, before %+v", now.Status.HA, c.Status.HA)
	}
	mustLocal(t, c.Namespace, p, "SET GLOBAL max_connections = "+before)
}

// standingEngine: mysqld answers, and ends itself only after ten minutes of this.
func standingEngine(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	begin, said := time.Now(), make(chan error, 1)
	go func() { // it says so again and again, for longer than anybody waits
		said <- env.LogStall(t.Context(), framework.Container{Namespace: c.Namespace, Pod: c.Status.HA.Primary, Name: naming.ContainerMySQL})
	}()
	now := becomes(t, c, time.Minute, state{mysqlv1.ConditionDegraded, metav1.ConditionTrue, mysqlv1.ReasonInstanceHangs})
	replaced(t, c)
	took(t, "another one leads", begin, 70*time.Second) // mysqld says so after four minutes, and ends itself after ten
	for _, told := range []string{fmt.Sprint(now.Status.Conditions), fmt.Sprint(read(t, c).Status.Decisions)} {
		if !strings.Contains(told, "the storage engine waits") {
			t.Errorf("nobody is told why: %s", told)
		}
	}
	must(t, <-said)
}

// lockedTable: a primary that cannot close goes on, and the change can be had once the lock is gone.
func lockedTable(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	a.write(t, "CREATE TABLE other (id INT PRIMARY KEY)")
	end := hold(t, c, c.Status.HA.Primary, func(statement string) error {
		_, err := a.sql(t.Context(), naming.ServiceRW(c.Name), "LOCK TABLES other WRITE; "+statement)
		return err
	})
	must(t, env.Promote(t.Context(), c, aReplica(c)))
	decided(t, c, planner.ReasonSwitchoverGivenUp)
	becomes(t, c, time.Minute, state{mysqlv1.ConditionAvailable, metav1.ConditionTrue, ""})
	end()
	must(t, env.Promote(t.Context(), c, aReplica(c)))
	replaced(t, c)
}

// lockedTables: whoever reads everything for hours, as mysqldump --lock-all-tables does, holds up no change of the primary.
func lockedTables(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	hold(t, c, c.Status.HA.Primary, func(statement string) error {
		_, err := env.SQL(t.Context(), c.Namespace, c.Status.HA.Primary, "FLUSH TABLES WITH READ LOCK; "+statement)
		return err
	})
	must(t, env.Promote(t.Context(), c, aReplica(c)))
	replaced(t, c)
}

// openTransaction: nobody was told that it is committed, so it ends with its session.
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

// hold keeps a session open on an instance: run gets the statement that does not end. The function returned ends it.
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
		if t.Failed() { // it would last, and hold up the next one
			_, _ = env.SQL(context.WithoutCancel(t.Context()), c.Namespace, instance, "KILL "+id)
		}
	})
	return func() {
		select {
		case <-ended: // with its server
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

// cordon keeps new pods off a node, until that is ended or the test is over.
func cordon(t *testing.T, name string) (end func()) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context())
	set := func(patch string) {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
		must(t, env.Patch(ctx, node, client.RawPatch("application/merge-patch+json", []byte(patch))))
	}
	set(`{"spec":{"unschedulable":true}}`)
	end = func() { set(`{"spec":{"unschedulable":null}}`) }
	t.Cleanup(end)
	return end
}

// absent kills instances, and keeps them away until that is ended.
func absent(t *testing.T, c *mysqlv1.MySQLCluster, instances ...string) (back func()) {
	t.Helper()
	back = keepAway(t, c, instances...)
	kill(t, c, instances...)
	return back
}

// keepAway lets instances get no other pod until that is ended: their nodes take nothing new, and no other has their volumes.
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
