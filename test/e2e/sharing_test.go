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
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// remote is a client pod in another namespace than its cluster.
type remote struct {
	app
	user *mysqlv1.MySQLUser
}

// givenARemoteUser creates a user in a namespace, and a pod with its Secret. The Secret has an option file for each
// Service, from a template.
func givenARemoteUser(t *testing.T, c *mysqlv1.MySQLCluster, ns, name string, grant mysqlv1.Grant) remote {
	t.Helper()
	const options = "[client]\nuser={{ .username }}\npassword={{ .password }}\nssl-ca=/app/ca.crt\nssl-mode=VERIFY_IDENTITY\nhost="
	user := &mysqlv1.MySQLUser{
		Namespace: ns, Name: name,
		Spec: mysqlv1.MySQLUserSpec{
			MySQLClusterRef: mysqlv1.ClusterReference{Namespace: c.Namespace, Name: c.Name}, Grants: []mysqlv1.Grant{grant},
			SecretTemplate: &mysqlv1.SecretTemplate{Data: map[string]string{"rw.cnf": options + "{{ .host }}\n", "ro.cnf": options + "{{ .readHost }}\n"}},
		},
	}
	must(t, env.Create(t.Context(), user))
	if grant.Database != "" {
		must(t, env.Create(t.Context(), &mysqlv1.MySQLDatabase{
			Namespace: ns, Name: name,
			Spec: mysqlv1.MySQLDatabaseSpec{MySQLClusterRef: user.Spec.MySQLClusterRef, Name: grant.Database},
		}))
	}
	awaitSQLObject(t, user, &user.Status.SQLObjectStatus)
	pod, err := env.Run(t.Context(), env.Application(ns, name, name))
	must(t, err)
	r := remote{app{Container: pod, cluster: c.Name}, user}
	r.retry(t, "rw", "DO 1")
	return r
}

func (r remote) query(ctx context.Context, service, statements string) (string, error) {
	return r.execute(ctx, "mysql", "--defaults-file=/app/"+service+".cnf", "--connect-timeout=5", "-NBe", statements)
}

func (r remote) retry(t *testing.T, service, statements string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		_, err := r.query(t.Context(), service, statements)
		return err
	})
}

// allowTenant returns a new namespace that the cluster selects by a label. Only tenants pass its NetworkPolicy.
func allowTenant(t *testing.T, c *mysqlv1.MySQLCluster, allowed ...mysqlv1.Grant) *corev1.Namespace {
	t.Helper()
	ns := &corev1.Namespace{Name: namespace(t)}
	mergePatch(t, ns, `{"metadata":{"labels":{"mysql-tenant":"`+ns.Name+`"}}}`)
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"mysql-tenant": ns.Name}}
	c.Spec.AllowedNamespaces = append(c.Spec.AllowedNamespaces, mysqlv1.AllowedNamespaces{Selector: selector, AllowedGrants: allowed})
	c.Spec.NetworkPolicy.Clients = []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}
	return ns
}

// onAllInstances waits until a query has a result on each instance.
func onAllInstances(t *testing.T, c *mysqlv1.MySQLCluster, query, want string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		for _, instance := range c.Status.Instances {
			if got := mustLocal(t, c.Namespace, instance.Name, query); got != want {
				return fmt.Errorf("%s: %s returns %q, want %q", instance.Name, query, got, want)
			}
		}
		return nil
	})
}

// A namespace gets a database and a templated Secret in another one's cluster. The cluster's own Secret follows its
// template too.
func checkSharing(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	changed := c.DeepCopy()
	ns := allowTenant(t, changed)
	changed.Spec.SecretTemplate = &mysqlv1.SecretTemplate{Data: map[string]string{"DB_PASSWORD": "{{ .password }}"}}
	must(t, env.Patch(t.Context(), changed, client.MergeFrom(c)))
	team := givenARemoteUser(t, c, ns.Name, "team", mysqlv1.Grant{Privileges: []mysqlv1.Privilege{"all privileges"}, Database: "team"})
	team.retry(t, "rw", "CREATE TABLE team.t (id INT PRIMARY KEY)")
	if _, err := team.query(t.Context(), "rw", "USE app"); err == nil || !strings.Contains(err.Error(), "ERROR 1044") {
		t.Errorf("using the cluster's own database: got %v, want error 1044", err)
	}
	secret := &corev1.Secret{Namespace: c.Namespace, Name: naming.SecretApp(c.Name)}
	mergePatch(t, secret, `{"stringData":{"password":"changed"}}`)
	eventually(t, time.Minute, func() error {
		err := env.Get(t.Context(), client.ObjectKeyFromObject(secret), secret)
		if string(secret.Data["DB_PASSWORD"]) != "changed" {
			return errors.Join(err, errors.New("the templated key does not have the new password"))
		}
		return nil
	})
}

// follow streams the binlog into a file. Like Debezium, it reconnects and continues after the GTIDs that it has seen.
const follow = `touch /tmp/stream; for attempt in $(seq 1000); do
		seen=$(sed -n "s/^SET @@SESSION.GTID_NEXT= '\(.*:.*\)'.*/,\1/p" /tmp/stream | tr -d '\n')
		stdbuf -oL mysqlbinlog --defaults-file=/app/rw.cnf --read-from-remote-source=BINLOG-DUMP-GTIDS --stop-never -v \
			--connection-server-id=7001 --exclude-gtids="$0$seen" '' >>/tmp/stream 2>>/tmp/errors
		sleep 0.2
	done`

const replicaSQL = `mysql --no-defaults -uroot -S /tmp/socket -NBe "$0"`

// acknowledge starts a mysqld that replicates from the primary with semi-sync on.
const acknowledge = `set -e; flags="--no-defaults --datadir=/tmp/data --innodb-buffer-pool-size=32M --secure-file-priv=NULL"
	mysqld $flags --initialize-insecure
	cat >/tmp/init.sql <<-SQL
	SET GLOBAL gtid_purged = '$0';
	CHANGE REPLICATION SOURCE TO SOURCE_HOST = '$1', SOURCE_USER = 'debezium', SOURCE_PASSWORD = '$(cat /app/password)', SOURCE_SSL = 1, SOURCE_AUTO_POSITION = 1;
	START REPLICA IO_THREAD;
	SQL
	mysqld $flags --daemonize --log-error=/tmp/log --pid-file=/tmp/pid --socket=/tmp/socket --skip-networking --mysqlx=OFF --server-id=7002 \
		--gtid-mode=ON --enforce-gtid-consistency --plugin-load=semisync_replica.so --rpl-semi-sync-replica-enabled
	mysql --no-defaults -uroot -S /tmp/socket </tmp/init.sql`

// A user with Debezium's privileges streams another tenant's changes across a switchover. -rw refuses its dump, and it
// cannot acknowledge commits. Removing a namespace's label ends its sessions on all instances.
func TestDeclaredBinlogConsumer(t *testing.T) {
	t.Parallel()
	c := manifest(t, namespace(t), "two_instances")
	debezium := mysqlv1.Grant{Privileges: []mysqlv1.Privilege{"SELECT", "RELOAD", "SHOW DATABASES", "REPLICATION SLAVE", "REPLICATION CLIENT"}}
	shopNamespace, cdcNamespace := allowTenant(t, c), allowTenant(t, c, debezium)
	must(t, env.Create(t.Context(), c))
	c = ready(t, c, 5*time.Minute)
	shop := givenARemoteUser(t, c, shopNamespace.Name, "shop", mysqlv1.Grant{Privileges: []mysqlv1.Privilege{"ALL"}, Database: "shop"})
	cdc := givenARemoteUser(t, c, cdcNamespace.Name, "debezium", debezium)
	executed := func() string {
		return mustLocal(t, c.Namespace, c.Status.HA.Primary, `SELECT REPLACE(@@gtid_executed, '\n', '')`)
	}
	streams := func(value string) {
		t.Helper()
		shop.retry(t, "rw", "INSERT IGNORE INTO shop.t VALUES ('"+value+"')")
		eventually(t, time.Minute, func() error {
			_, err := cdc.execute(t.Context(), "sh", "-c", `[ $(grep -c "@1='$0'" /tmp/stream) = 1 ] || { tail /tmp/errors /tmp/stream >&2; false; }`, value)
			return err
		})
	}
	shop.retry(t, "rw", "CREATE TABLE shop.t (v VARCHAR(20) PRIMARY KEY)")
	cdc.retry(t, "ro", "FLUSH TABLES WITH READ LOCK; TABLE shop.t")
	_, err := cdc.execute(t.Context(), "sh", "-c", `bash -c "$0" "$1" >/dev/null 2>&1 &`, follow, executed())
	must(t, err)
	streams("before")
	_, err = install(t, c).run(t, "promote", naming.Instance(c.Name, 1))
	must(t, err)
	c = another(t, c)
	streams("after")
	streams("before")

	refused := func(want string) {
		t.Helper()
		eventually(t, time.Minute, func() error {
			got, err := cdc.execute(t.Context(), "sh", "-c", replicaSQL, "SELECT LAST_ERROR_MESSAGE FROM performance_schema.replication_connection_status")
			if err == nil && !strings.Contains(got, want) {
				err = fmt.Errorf("the replica reports %q, want %q", got, want)
			}
			return err
		})
	}
	_, err = cdc.execute(t.Context(), "bash", "-c", acknowledge, executed(), naming.ServiceHost(c.Namespace, naming.ServiceRW(c.Name)))
	must(t, err)
	refused("Access denied")
	_, err = cdc.execute(t.Context(), "sh", "-c", replicaSQL, "STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_HOST = '"+
		naming.ServiceHost(c.Namespace, naming.ServiceBinlog(c.Name))+"'; START REPLICA IO_THREAD")
	must(t, err)
	refused("rpl_semi_sync_replica_enabled=OFF")
	_, err = cdc.execute(t.Context(), "sh", "-c", replicaSQL, "STOP REPLICA; SET GLOBAL rpl_semi_sync_replica_enabled = OFF; START REPLICA IO_THREAD")
	must(t, err)
	streams("replicated")
	eventually(t, time.Minute, func() error {
		got, err := cdc.execute(t.Context(), "sh", "-c", replicaSQL, "SELECT GTID_SUBSET('"+executed()+"', CONCAT_WS(',', RECEIVED_TRANSACTION_SET, @@gtid_executed)), "+
			"LAST_ERROR_MESSAGE FROM performance_schema.replication_connection_status")
		if err == nil && got != "1" {
			err = fmt.Errorf("the replica has not received everything: %s", got)
		}
		return err
	})
	_, err = cdc.execute(t.Context(), "sh", "-c", replicaSQL, "SHUTDOWN")
	must(t, err)

	const connected = "SELECT COUNT(*) > 0 FROM performance_schema.threads WHERE PROCESSLIST_USER = 'debezium'"
	_, err = cdc.execute(t.Context(), "sh", "-c", `mysql --defaults-file=/app/ro.cnf -e 'DO SLEEP(600)' >/dev/null 2>&1 &`)
	must(t, err)
	onAllInstances(t, c, connected, "1")
	mergePatch(t, cdcNamespace, `{"metadata":{"labels":{"mysql-tenant":null}}}`)
	onAllInstances(t, c, "SELECT account_locked FROM mysql.user WHERE User = 'debezium'", "Y")
	onAllInstances(t, c, connected, "0")
	shop.retry(t, "rw", "INSERT IGNORE INTO shop.t VALUES ('last')")
	equalSets(t, ready(t, c, time.Minute))
}
