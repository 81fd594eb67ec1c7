// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var (
	replicasEqual  = state{mysqlv1.ConditionReplicasVerified, metav1.ConditionTrue, mysqlv1.ReasonReplicasEqual}
	replicaDiffers = state{mysqlv1.ConditionReplicasVerified, metav1.ConditionFalse, mysqlv1.ReasonReplicaDiffers}
)

// plant runs a statement on one replica only, once it has caught up. Its manager soon sets super_read_only again.
func plant(t *testing.T, c *mysqlv1.MySQLCluster, replica, statement string) {
	t.Helper()
	awaitApplied(t, c, c)
	eventually(t, time.Minute, func() error {
		_, err := env.SQL(t.Context(), c.Namespace, replica, "SET sql_log_bin = 0; SET GLOBAL super_read_only = 0; "+statement+"; SET GLOBAL super_read_only = 1")
		return err
	})
}

// finds runs a comparison that must fail, and name a replica and a table.
func (p plugin) finds(t *testing.T, replica, table string, arguments ...string) {
	t.Helper()
	if out, err := p.run(t, "verify", arguments...); err == nil || !regexp.MustCompile(replica+" +table `app`.`"+table+"`").MatchString(out) {
		t.Fatalf("verify has not found the difference of %s: %v", replica, err)
	}
}

// awaitRepair waits until the data of a replica has been replaced, and a pass has found all replicas equal.
func awaitRepair(t *testing.T, c *mysqlv1.MySQLCluster, replica string) {
	t.Helper()
	becomes(t, c, backupTimeout, replicasEqual)
	now := ready(t, c, backupTimeout)
	if !slices.ContainsFunc(now.Status.Verification.Differences, func(d mysqlv1.ReplicaDifference) bool {
		return d.Name == replica && d.RepairFrom == now.Status.Primary && !slices.Contains(now.Status.HA.InSync, d.MemberStatus)
	}) {
		t.Errorf("%s was not re-cloned: %+v", replica, now.Status.Verification)
	}
}

func differenceIsRepaired(t *testing.T, c *mysqlv1.MySQLCluster) {
	kubectl, replica := install(t, c), aReplica(c)
	plant(t, c, replica, "UPDATE app.t SET v = 'other' WHERE id = 101")
	kubectl.finds(t, replica, "t")
	awaitRepair(t, c, replica)
	kubectl.shows(t, []string{"Every replica has the primary's"}, "verify", "--table", "app.t")
	kubectl.shows(t, []string{"replicas last equal to the primary at"}, "status")
}

func expectNoDifference(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	if status := read(t, c).Status.Verification; status != nil && len(status.Differences) > 0 {
		t.Errorf("a difference was reported: %+v", status.Differences)
	}
}

// servedBy waits until a Service leads to exactly some pods.
func servedBy(t *testing.T, c *mysqlv1.MySQLCluster, service string, want ...string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		var list discoveryv1.EndpointSliceList
		err := env.List(t.Context(), &list, client.InNamespace(c.Namespace), client.MatchingLabels{discoveryv1.LabelServiceName: service})
		var got []string
		for _, slice := range list.Items {
			for _, endpoint := range slice.Endpoints {
				got = append(got, endpoint.TargetRef.Name)
			}
		}
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			return errors.Join(err, fmt.Errorf("%s leads to %v, want %v", service, got, want))
		}
		return err
	})
}

func backupsOf(t *testing.T, c *mysqlv1.MySQLCluster) spec.Backups {
	t.Helper()
	var list mysqlv1.MySQLBackupList
	must(t, env.List(t.Context(), &list, client.InNamespace(c.Namespace)))
	return spec.BackupsOf(&list, c.Name).InPhase(mysqlv1.OperationCompleted)
}

func TestVerificationReplacesTheBackupsOfAReplicaThatDiffers(t *testing.T) {
	c := manifest(t, namespace(t), "three_instances")
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	c = backedUp(t, c)
	a, kubectl, donor := application(t, c), install(t, c), backupsOf(t, c).LastFinished().Status.Donor
	a.write(t, "CREATE TABLE amounts (id INT PRIMARY KEY, cents INT); INSERT INTO amounts VALUES (1, 100)")
	kubectl.shows(t, []string{"Every replica has"}, "verify")
	plant(t, c, donor, "UPDATE app.amounts SET cents = 1")
	kubectl.shows(t, []string{"is complete"}, "backup", "--name", "wrong")
	if got := backupsOf(t, c).LastFinished().Status.Donor; got != donor {
		t.Fatalf("the backup is from %q, want %s", got, donor)
	}
	kubectl.shows(t, []string{"The drill succeeded"}, "drill")

	kubectl.finds(t, donor, "amounts", "--table", "app.amounts")
	awaitRepair(t, c, donor)
	eventually(t, backupTimeout, func() error {
		if last := backupsOf(t, c).LastFinished(); last.Name == "wrong" || spec.Suspect(last) {
			return fmt.Errorf("the newest backup is %s: %+v", last.Name, last.Status)
		}
		return nil
	})
	becomes(t, c, time.Minute, state{mysqlv1.ConditionBackupVerified, metav1.ConditionUnknown, mysqlv1.ReasonNoDrillYet})
	if out, err := kubectl.run(t, "backups"); err != nil || !regexp.MustCompile(`wrong .* Suspect`).MatchString(out) {
		t.Errorf("the backup is not shown as suspect: %v", err)
	}
	kubectl.shows(t, []string{"The drill succeeded"}, "drill")
	kubectl.shows(t, []string{"last drill"}, "status")
	recovered(t, c.Namespace, "copy", mysqlv1.RecoverySpec{StoragePath: "local://three-backups", SourceCluster: c.Name}).
		expect(t, "SELECT cents FROM amounts", "100")
}

// MySQL logs a transaction's time zone only if its first write uses it.
func TestVerificationKeepsRowsThatDependOnTheSessionFromReaders(t *testing.T) {
	c := manifest(t, namespace(t), "three_instances")
	c.Spec.ReadReplicas = 1
	must(t, env.Create(t.Context(), c))
	c = ready(t, c, backupTimeout)
	readReplicaIs(t, c, isServing)
	becomes(t, c, time.Minute, replicasEqual)
	a, kubectl, began := application(t, c), install(t, c), time.Now()
	a.write(t, `CREATE TABLE visit (id INT PRIMARY KEY); CREATE TABLE sale (id INT PRIMARY KEY, at TIMESTAMP, d DATE AS (DATE(at)) STORED);
		SET time_zone = '+09:00'; BEGIN; INSERT INTO visit VALUES (1); INSERT INTO sale (id, at) VALUES (1, '2027-01-01 05:00:00'); COMMIT`)
	becomes(t, c, time.Minute, replicaDiffers)
	t.Logf("reported after %s", time.Since(began).Round(time.Second))
	servedBy(t, c, naming.ServiceRO(c.Name))
	servedBy(t, c, naming.ServiceR(c.Name), c.Status.Primary)
	if out, err := kubectl.run(t, "promote", aReplica(c)); err == nil || !strings.Contains(out, "other data than the primary") {
		t.Errorf("a switchover to a replica that differs was not refused: %v", err)
	}
	if now := read(t, c); !slices.Equal(now.Status.HA.InSync, c.Status.HA.InSync) {
		t.Errorf("the in-sync set has changed unasked: %+v", now.Status.Decisions)
	}

	out, _ := kubectl.run(t, "verify") // it fails
	mergePatch(t, c.DeepCopy(), fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, naming.AnnotationAccept, regexp.MustCompile(`replicas-\w+`).FindString(out)))
	awaitRepair(t, c, aReplica(c))
	servedBy(t, c, naming.ServiceRO(c.Name), append(replicas(c), naming.ReadReplica(c.Name, 0))...)
	if got, err := a.sql(t.Context(), naming.ServiceRO(c.Name), "SELECT d FROM sale"); err != nil || got != "2027-01-01" {
		t.Errorf("a replica has the date %q (%v)", got, err)
	}
}

// A comparison at full speed is always running, and each kill of the primary interrupts it.
func TestHeavyFaultsCauseNoFalseDifference(t *testing.T) {
	l := createLoaded(t, manifest(t, namespace(t), "heavy"))
	kubectl := install(t, l.c)
	l.app.write(t, "CREATE TABLE planted (id INT PRIMARY KEY); INSERT INTO planted VALUES (1)")
	l.underLoad(t, func(load *framework.Load) {
		for n := range *heavyKills {
			began, c := time.Now(), ready(t, l.c, heavyTimeout)
			kubectl.shows(t, nil, "verify", "--timeout", "0")
			request := read(t, c).Annotations[naming.AnnotationVerify]
			must(t, load.Mark(t.Context()))
			l.killInstance(t, c, 3*n) // always the primary
			must(t, load.Flows(guarded(t)))
			l.guard.allow(nil)
			eventually(t, heavyTimeout, func() error {
				status := read(t, c).Status.Verification
				if status == nil || status.Answered == "" || !strings.Contains(request, status.Answered) {
					return fmt.Errorf("the comparison has not ended: %+v", status)
				}
				t.Logf("failover %d and its pass took %s; incomplete: %q", n+1, time.Since(began).Round(time.Second), status.Incomplete)
				return nil
			})
		}
	})
	plant(t, read(t, l.c), aReplica(read(t, l.c)), "DELETE FROM app.planted")
	kubectl.finds(t, aReplica(read(t, l.c)), "planted", "--table", "app.planted")
}
