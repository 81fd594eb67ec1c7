// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// tenant is a database, its user, and a client pod that has only the user's Secret.
type tenant struct {
	app
	database *mysqlv1.MySQLDatabase
	user     *mysqlv1.MySQLUser
}

// givenAUser creates the database shop_eu and the user shop-api, logs in with the connection Secret, and writes a row.
func givenAUser(t *testing.T, c *mysqlv1.MySQLCluster) tenant {
	t.Helper()
	ref := mysqlv1.ClusterReference{Name: c.Name}
	database := &mysqlv1.MySQLDatabase{
		Namespace: c.Namespace, Name: "shop",
		Spec: mysqlv1.MySQLDatabaseSpec{MySQLClusterRef: ref, Name: "shop_eu", Collation: "utf8mb4_bin"},
	}
	user := &mysqlv1.MySQLUser{
		Namespace: c.Namespace, Name: "shop-api",
		Spec: mysqlv1.MySQLUserSpec{
			MySQLClusterRef: ref, Grants: []mysqlv1.Grant{{Privileges: []mysqlv1.Privilege{"ALL"}, Database: "shop_eu"}},
		},
	}
	must(t, errors.Join(env.Create(t.Context(), database), env.Create(t.Context(), user)))
	awaitSQLObject(t, database, &database.Status.SQLObjectStatus)
	awaitSQLObject(t, user, &user.Status.SQLObjectStatus)
	pod, err := env.Run(t.Context(), env.Application(c.Namespace, "shop-api", user.Status.SecretName))
	must(t, err)
	a := app{Container: pod, cluster: c.Name}
	a.isServed(t)
	return tenant{a, database, user}
}

// awaitSQLObject waits until an object is applied. status points into object.
func awaitSQLObject(t *testing.T, object client.Object, status *mysqlv1.SQLObjectStatus) {
	t.Helper()
	eventually(t, 3*time.Minute, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(object), object); err != nil {
			return err
		}
		c := meta.FindStatusCondition(status.Conditions, string(mysqlv1.ConditionReady))
		if c == nil || c.Reason != string(mysqlv1.ReasonApplied) || c.ObservedGeneration != object.GetGeneration() {
			return fmt.Errorf("%s has the condition %+v", object.GetName(), c)
		}
		return nil
	})
}

func deleteSQLObject(t *testing.T, object client.Object) {
	t.Helper()
	must(t, env.Delete(t.Context(), object))
	eventually(t, time.Minute, func() error {
		if err := env.Get(t.Context(), client.ObjectKeyFromObject(object), object); !apierrors.IsNotFound(err) {
			return errors.Join(err, fmt.Errorf("%s is not gone", object.GetName()))
		}
		return nil
	})
}

// A user and a database that are applied together with their cluster work. Deleting them drops only the user.
func TestCoreUserAndDatabase(t *testing.T) {
	t.Parallel()
	c := create(t, namespace(t), "one_instance")
	shop := givenAUser(t, c)
	if got := shop.write(t, "SELECT DATABASE(), @@collation_database"); got != "shop_eu\tutf8mb4_bin" {
		t.Errorf("the user's database is %q", got)
	}
	isDenied := func(statement, code string) {
		t.Helper()
		if _, err := shop.sql(t.Context(), naming.ServiceRW(c.Name), statement); err == nil || !strings.Contains(err.Error(), code) {
			t.Errorf("%s: got %v, want %s", statement, err, code)
		}
	}
	isDenied("CREATE DATABASE shopXeu", "ERROR 1044")
	owner := &mysqlv1.MySQLUser{
		Namespace: c.Namespace, Name: "app",
		Spec: mysqlv1.MySQLUserSpec{MySQLClusterRef: shop.user.Spec.MySQLClusterRef},
	}
	if err := env.Create(t.Context(), owner); !apierrors.IsInvalid(err) {
		t.Errorf("creating a MySQLUser for the application's account: got %v, want a refusal", err)
	}
	deleteSQLObject(t, shop.user)
	deleteSQLObject(t, shop.database)
	const left = "SELECT (SELECT COUNT(*) FROM mysql.user WHERE User = 'shop-api'), COUNT(*) > 0 FROM shop_eu.served"
	if got := mustLocal(t, c.Namespace, naming.Instance(c.Name, 0), left); got != "0\t1" {
		t.Errorf("accounts and rows after deletion: %q, want no account and the rows", got)
	}
	checkSharing(t, c)
}

// logins logs in to both hosts with the mounted password until that is $2 and it has worked on both.
const logins = `for i in $(seq 1000); do
		export MYSQL_PWD=$(cat /app/password)
		for host in "$0" "$1"; do mysql --no-defaults --ssl-mode=REQUIRED -h "$host" -u "$(cat /app/username)" -e 'DO 1' || exit 1; done
		touch /tmp/logged-in
		[ "$MYSQL_PWD" != "$2" ] || exit 0
		sleep 0.1
	done; exit 2`

// A password change causes no failed login, and manual grants are reverted, also after a failover.
func TestUserPasswordChangeDriftAndFailover(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	shop := givenAUser(t, c)
	c = ready(t, c, 4*time.Minute)
	shop.seesHello(t, "SELECT 'hello'")
	changePasswordUnderLogins(t, shop)

	mustLocal(t, c.Namespace, c.Status.HA.Primary, "CREATE ROLE r; GRANT r TO 'shop-api'; GRANT PROCESS ON *.* TO 'shop-api';"+
		"GRANT SELECT (id) ON shop_eu.served TO 'shop-api' WITH GRANT OPTION")
	killMysqld(t, c.Namespace, c.Status.HA.Primary)
	c = another(t, c)
	eventually(t, time.Minute, func() error {
		got, err := shop.sql(t.Context(), naming.ServiceRW(c.Name), "SHOW GRANTS")
		if err == nil && (strings.Count(got, "\n") != 1 || strings.Contains(got, "PROCESS")) {
			err = fmt.Errorf("manual grants were not reverted:\n%s", got)
		}
		return err
	})
	shop.isServed(t)
	awaitSQLObject(t, shop.user, &shop.user.Status.SQLObjectStatus)
	if status := shop.user.Status; !strings.Contains(status.LastDrift, "REVOKE PROCESS") || status.OldPasswordExpiryTime == nil {
		t.Errorf("the status lacks the drift or the old password: %+v", status)
	}
	equalSets(t, ready(t, c, 4*time.Minute))
}

func changePasswordUnderLogins(t *testing.T, shop tenant) {
	t.Helper()
	const password = "a new password"
	ns, done := shop.Namespace, make(chan error, 1)
	go func() {
		_, err := shop.execute(t.Context(), "bash", "-c", logins,
			naming.ServiceHost(ns, naming.ServiceRW(shop.cluster)), naming.ServiceHost(ns, naming.ServiceRO(shop.cluster)), password)
		done <- err
	}()
	eventually(t, time.Minute, func() error {
		_, err := shop.execute(t.Context(), "test", "-e", "/tmp/logged-in")
		return err
	})
	source := &corev1.Secret{Namespace: ns, Name: naming.SecretGeneratedPassword(shop.user.Name)}
	mergePatch(t, source, `{"stringData":{"password":"`+password+`"}}`)
	must(t, <-done)
}

// A restore to a point before a password change ends with the current password, and without a user that was deleted
// since.
func TestUserConvergesAfterRestore(t *testing.T) {
	t.Parallel()
	c := manifest(t, namespace(t), "one_instance")
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	shop := givenAUser(t, backedUp(t, c))
	leaver := &mysqlv1.MySQLUser{
		Namespace: c.Namespace, Name: "leaver", Spec: mysqlv1.MySQLUserSpec{MySQLClusterRef: shop.user.Spec.MySQLClusterRef},
	}
	must(t, env.Create(t.Context(), leaver))
	awaitSQLObject(t, leaver, &leaver.Status.SQLObjectStatus)
	before := serverTime(t, shop.app)
	deleteSQLObject(t, leaver)
	source := &corev1.Secret{Namespace: c.Namespace, Name: naming.SecretGeneratedPassword(shop.user.Name)}
	mergePatch(t, source, `{"stringData":{"password":"after"}}`)
	logsIn := func() error {
		_, err := shop.execute(t.Context(), "mysql", "--no-defaults", "--connect-timeout=5", "--ssl-mode=REQUIRED", "-u", shop.user.Name, "-pafter",
			"-h", naming.ServiceHost(c.Namespace, naming.ServiceRW(c.Name)), "-e", "SELECT * FROM shop_eu.served")
		return err
	}
	eventually(t, time.Minute, logsIn)
	finishes(t, beginRestore(t, c, &mysqlv1.RecoveryTarget{Time: before}), mysqlv1.OperationCompleted, "")
	eventually(t, time.Minute, logsIn)
	awaitSQLObject(t, shop.user, &shop.user.Status.SQLObjectStatus)
	if got := shop.user.Status.LastDrift; got != "reset the password" {
		t.Errorf("the last drift is %q", got)
	}
	eventually(t, time.Minute, func() error {
		if mustLocal(t, c.Namespace, naming.Instance(c.Name, 0), "SELECT COUNT(*) FROM mysql.user WHERE User = 'leaver'") != "0" {
			return errors.New("the restore has revived a deleted account")
		}
		return nil
	})
}
