// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// The operations share one cluster and one run of the workload. Each can be selected alone.
func TestHeavyOperations(t *testing.T) {
	c := manifest(t, namespace(t), "heavy")
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	ownVolumes(&c.Spec) // an index is built only on a volume with free space
	tenant := allowTenant(t, c)
	l := createLoaded(t, c)
	l.underLoad(t, func(*framework.Load) {
		l.run(t, "table restore", l.restoreTable)
		l.run(t, "backup and restore", func(t *testing.T) { t.Helper(); l.backUpAndRestore(t, mysqlv1.BackupPhysical) })
		l.run(t, "logical backup", func(t *testing.T) { t.Helper(); l.backUpAndRestore(t, mysqlv1.BackupLogical) })
		l.run(t, "tenant", func(t *testing.T) { t.Helper(); l.addAndWithdraw(t, tenant) })
		l.run(t, "automatic index", l.createIndex)
		l.run(t, "rolling update", l.rollOut)
		l.run(t, "scale-out", l.scaleOut)
	})
}

// The writers do not pause, so they outrun the replicas on most machines.
func TestHeavyOperationsRestartUnderManyWriters(t *testing.T) {
	l := createLoaded(t, manifest(t, namespace(t), "heavy"), "-only", "update", "-clients", "48")
	p := install(t, l.c)
	l.underLoad(t, func(*framework.Load) {
		p.shows(t, []string{"All instances are restarted"}, "restart", "--timeout", heavyTimeout.String())
	})
	if now := read(t, l.c); now.Status.HA.Primary == l.c.Status.HA.Primary {
		t.Errorf("%s is still the primary", now.Status.HA.Primary)
	}
}

// restoreTable restores a table that TPC-C keeps changing. The lock gives it a known content at a known time.
func (l loaded) restoreTable(t *testing.T) {
	fields := strings.Fields(l.app.write(t, "LOCK TABLES customer READ; CHECKSUM TABLE customer; SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%T.%fZ')"))
	want, moment := fields[1], fields[2]
	restore := beginTableRestore(t, l.c, moment, mysqlv1.RestoreObject{Database: "app", Table: "customer", AsTable: "restored"})
	finishes(t, restore, mysqlv1.OperationCompleted, "1 table")
	if got := l.app.checksum(t, "restored"); got != want {
		t.Errorf("the checksum is %s, want %s", got, want)
	}
	noStagingIsLeft(t, l.c)
}

func (l loaded) addAndWithdraw(t *testing.T, tenant *corev1.Namespace) {
	t.Helper()
	declareTenant(t, l.c, tenant.Name, "team")
	awaitTenants(t, []*corev1.Namespace{tenant})
	mergePatch(t, tenant, `{"metadata":{"labels":{"mysql-tenant":null}}}`)
	onAllInstances(t, l.c, "SELECT SUM(account_locked = 'Y') FROM mysql.user JOIN mysql.db USING (User) WHERE User LIKE 'team%'",
		strconv.Itoa(usersPerTenant))
}

func (l loaded) backUp(t *testing.T, method mysqlv1.BackupMethod) *mysqlv1.MySQLBackup {
	t.Helper()
	backup := &mysqlv1.MySQLBackup{Namespace: l.c.Namespace, GenerateName: "loaded-"}
	backup.Spec.MySQLClusterRef.Name, backup.Spec.Method = l.c.Name, method
	must(t, env.Create(t.Context(), backup))
	finishes(t, backup, mysqlv1.OperationCompleted, "")
	return backup
}

// backUpAndRestore restores a new backup and the binlogs after it into another cluster.
func (l loaded) backUpAndRestore(t *testing.T, method mysqlv1.BackupMethod) {
	t.Helper()
	backup := l.backUp(t, method)
	want, moment := ledgerAtAMoment(t, l.app)
	archivePast(t, l.c, l.app, moment)
	c := manifest(t, l.c.Namespace, "heavy")
	c.Name, c.Spec.Replicas, c.Spec.DeletionPolicy = strings.ToLower(string(method)), new(int32(1)), mysqlv1.DeletionDelete
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{
		BackupRef: &mysqlv1.ObjectReference{Name: backup.Name}, Target: &mysqlv1.RecoveryTarget{Time: moment},
	}}
	must(t, env.Create(t.Context(), c))
	application(t, ready(t, c, heavyTimeout)).expect(t, digestLedger, want)
	must(t, newWorkload(t, c, workloadPod(c)).Check(guarded(t)))
	l.guard.verify(t.Context())
	deleteCluster(t, c)
}

// createIndex lets the autopilot index a table that TPC-C writes to.
func (l loaded) createIndex(t *testing.T) {
	search := strings.Repeat("SELECT c_id FROM customer WHERE c_phone = '1';", 2)
	l.app.write(t, strings.Repeat(search, 6))
	everySecond(t, func(ctx context.Context) {
		_, _ = l.app.sql(ctx, naming.ServiceRW(l.c.Name), search) // an index whose query does not run is not kept
	})
	mergePatch(t, l.c.DeepCopy(), `{"spec":{"autopilot":{"mode":"Auto","window":"10s","indexes":{"databases":["app"],"maxBuildTime":"60s"}}}}`)
	defer mergePatch(t, l.c.DeepCopy(), `{"spec":{"autopilot":null}}`)
	p := piloted{t: t, c: l.c}
	// If a replica falls behind before the build begins, the autopilot stops and measures again.
	postponed := func(r mysqlv1.AutopilotRecord) bool { return strings.Contains(r.Message, "the cluster is not healthy") }
	var results []mysqlv1.AutopilotRecord
	eventually(t, 2*heavyTimeout, func() error {
		s := p.status()
		if results = slices.DeleteFunc(slices.Clone(s.History), postponed); len(results) == 0 {
			return fmt.Errorf("there is no result: indexes %+v, history %+v, recommendations %+v", s.Indexes, s.History, s.Recommendations)
		}
		return nil
	})
	if results[0].Result != "Kept" {
		t.Errorf("the index was not kept: %+v", results[0])
	}
	l.app.expect(t, "SELECT IS_VISIBLE FROM information_schema.STATISTICS WHERE TABLE_NAME = 'customer' AND COLUMN_NAME = 'c_phone'", "YES")
}

func (l loaded) rollOut(t *testing.T) {
	expectOneRestartEach(t, l.c, followRollout(t, l.c, mysqlv1.ReasonAllUpToDate, func() { changeSpec(t, l.c, withVariable("back_log", "77")) }))
	expectVariable(t, l.c, "back_log", "77")
}

func (l loaded) scaleOut(t *testing.T) {
	changeSpec(t, l.c, func(s *mysqlv1.MySQLClusterSpec) { s.Replicas = new(int32(4)) })
	hasInstances(t, l.c, 4)
}
