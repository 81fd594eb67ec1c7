// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

const (
	manyTenants    = 20
	usersPerTenant = 5
	// tenantSchema has what dumps of applications have: a mode of their own, MyISAM, a definer, and names in mixed case.
	tenantSchema = `SET sql_mode = 'TRADITIONAL';
CREATE TABLE Orders (id INT PRIMARY KEY AUTO_INCREMENT, note TEXT, FULLTEXT (note)) ENGINE=MyISAM;
CREATE DEFINER=root@localhost VIEW OrderCount AS SELECT COUNT(*) AS n FROM Orders;
DELIMITER ;;
CREATE TRIGGER Shout BEFORE INSERT ON Orders FOR EACH ROW BEGIN SET NEW.note = UPPER(NEW.note); END;;
DELIMITER ;
INSERT INTO Orders (note) VALUES ("initial");`
)

// declareTenant creates a database with initial SQL, and users for it.
func declareTenant(t *testing.T, c *mysqlv1.MySQLCluster, ns, database string) {
	t.Helper()
	ref, named := mysqlv1.ClusterReference{Namespace: c.Namespace, Name: c.Name}, metav1.ObjectMeta{Namespace: ns, Name: "data"}
	must(t, env.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: named, Data: map[string]string{"schema.sql": tenantSchema}}))
	must(t, env.Create(t.Context(), &mysqlv1.MySQLDatabase{ObjectMeta: named, Spec: mysqlv1.MySQLDatabaseSpec{
		MySQLClusterRef: ref, Name: mysqlv1.DatabaseName(database), InitialSQL: &mysqlv1.InitialSQL{ConfigMapRef: &mysqlv1.ObjectReference{Name: named.Name}},
	}}))
	for i := range usersPerTenant {
		must(t, env.Create(t.Context(), &mysqlv1.MySQLUser{
			Namespace: ns, Name: fmt.Sprint("user-", i),
			Spec: mysqlv1.MySQLUserSpec{
				MySQLClusterRef: ref, Name: fmt.Sprint(strings.ToLower(database), "_", i),
				Grants: []mysqlv1.Grant{{Privileges: []mysqlv1.Privilege{"ALL"}, Database: mysqlv1.DatabaseName(database)}},
			},
		}))
	}
}

func awaitTenants(t *testing.T, namespaces []*corev1.Namespace) {
	t.Helper()
	began := time.Now()
	for _, ns := range namespaces {
		database := &mysqlv1.MySQLDatabase{Namespace: ns.Name, Name: "data"}
		awaitSQLObject(t, database, &database.Status.SQLObjectStatus)
		eventually(t, time.Minute, func() error {
			users := &mysqlv1.MySQLUserList{}
			err := env.List(t.Context(), users, client.InNamespace(ns.Name))
			for _, user := range users.Items {
				if !meta.IsStatusConditionTrue(user.Status.Conditions, string(mysqlv1.ConditionReady)) {
					err = errors.Join(err, fmt.Errorf("%s/%s has %+v", ns.Name, user.Name, user.Status.Conditions))
				}
			}
			return err
		})
	}
	t.Logf("%d tenants were Ready after %s", len(namespaces), time.Since(began).Round(time.Second))
}

// Many tenants keep their data and their limits through an update, hibernation and a restore, with the settings of
// real applications. Their initial SQL runs once, and again only where the restore has removed the database.
func TestTenantsBesideOperations(t *testing.T) {
	c := manifest(t, namespace(t), "two_instances")
	c.Spec.MySQL.Config, c.Spec.UpdateStrategy.Soak = applicationSettings(), &metav1.Duration{Duration: time.Second}
	c.Spec.Backup = &mysqlv1.BackupSpec{VolumeSize: resourceQuantity(t, "2Gi")}
	var tenants []*corev1.Namespace
	var counts []string
	for i := range manyTenants {
		tenants, counts = append(tenants, allowTenant(t, c)), append(counts, fmt.Sprintf("TABLE team_%d.ordercount", i))
	}
	t.Cleanup(func() { // all at once, because each namespace takes seconds
		for _, ns := range tenants {
			must(t, env.Delete(context.WithoutCancel(t.Context()), ns))
		}
	})
	withdrawn, late := tenants[0], manyTenants-1
	c = backedUp(t, c)
	for i, ns := range tenants[:late] {
		declareTenant(t, c, ns.Name, fmt.Sprint("Team_", i))
	}
	awaitTenants(t, tenants[:late])
	a := application(t, c)
	moment := serverTime(t, a)
	declareTenant(t, c, tenants[late].Name, fmt.Sprint("Team_", late))
	mergePatch(t, withdrawn, `{"metadata":{"labels":{"mysql-tenant":null}}}`)
	verify := func() {
		t.Helper()
		awaitTenants(t, tenants[1:])
		onAllInstances(t, c, "SELECT COUNT(*), SUM(account_locked = 'Y') FROM mysql.user JOIN mysql.db USING (User) WHERE User LIKE 'team%'",
			fmt.Sprint(manyTenants*usersPerTenant, "\t", usersPerTenant))
		onAllInstances(t, c, "SELECT MIN(n), MAX(n) FROM ("+strings.Join(counts, " UNION ")+") c", "1\t1")
	}
	verify()

	followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() {
		changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) { s.MySQL.Config["back_log"] = "77" })
	})
	verify()
	hibernateAndWake(t, c, func() {})
	verify()
	finishes(t, beginRestore(t, c, &mysqlv1.RecoveryTarget{Time: moment}), mysqlv1.OperationCompleted, "")
	ready(t, c, backupTimeout)
	verify()
	equalSets(t, read(t, c))
	expectNoWarnings(t, c)
}
