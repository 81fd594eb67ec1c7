// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// rows returns the quick rows first. Each leaves the cluster as it was, except that a row can need those before it that
// have the same first word.
func (f *fixture) rows() []timedRow {
	return slices.Concat(f.readingRows(), f.objectRows(), f.instanceRows(), f.dataRows(), f.siteRows(), f.importRows())
}

// commandRow runs a command of the plugin on the cluster.
func (f *fixture) commandRow(command string, arguments ...string) timedRow {
	return timedRow{
		name: "`" + strings.Join(append([]string{command}, arguments...), " ") + "`", command: command,
		run: f.command(append([]string{command, fixtureName}, arguments...)...),
	}
}

func (row timedRow) between(before, after action) timedRow {
	row.before, row.after = before, after
	return row
}

// unique returns a number that differs from that of an earlier run on a kept cluster.
func unique() int64 { return 1000 + time.Now().Unix()%50_000 }

func (f *fixture) readingRows() []timedRow {
	rows := []timedRow{
		f.commandRow("status"), f.commandRow("why"), f.commandRow("advise"), f.commandRow("report"), f.commandRow("backups"),
		f.commandRow("logs"), f.commandRow("sessions"), f.commandRow("top", "--interval", "1s"), f.commandRow("top", "--since", "1h"),
		f.commandRow("shell", "-e", "SELECT 1"), f.commandRow("history"), f.commandRow("history", "--table", "d0.t0"),
		f.commandRow("verify", "--table", "d0.t0"),
	}
	for i := range rows {
		rows[i].repeats = true
	}
	return append(rows, f.killRow())
}

func (f *fixture) killRow() timedRow {
	const statement = "DO SLEEP(600)"
	var id string
	sleep := func(ctx context.Context) error {
		go func() { _, _ = f.output(ctx, statement, "shell", fixtureName) }() // it fails when it is killed
		return nil
	}
	find := until(func(ctx context.Context) (err error) {
		id, err = env.SQL(ctx, f.ns, f.before.Status.HA.Primary, "SELECT MAX(ID) FROM performance_schema.processlist WHERE INFO = '"+statement+"'")
		if id == "NULL" {
			return errors.New("the session has not begun")
		}
		return err
	})
	return timedRow{name: "`kill`", command: "kill", before: inOrder(sleep, find), run: func(ctx context.Context) error {
		return f.command("kill", fixtureName, f.before.Status.HA.Primary, id)(ctx)
	}}
}

func (f *fixture) objectRows() []timedRow {
	ref, ready := mysqlv1.ClusterReference{Name: fixtureName}, mysqlv1.ConditionReady
	user := f.user("newcomer")
	database := &mysqlv1.MySQLDatabase{Namespace: f.ns, Name: "newcomer", Spec: mysqlv1.MySQLDatabaseSpec{MySQLClusterRef: ref}}
	schedule := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": mysqlv1.GroupVersion.String(), "kind": "MySQLBackupSchedule",
		"metadata": map[string]any{"namespace": f.ns, "name": "yearly"},
		"spec":     map[string]any{"mysqlClusterRef": map[string]any{"name": fixtureName}, "schedule": "0 0 1 1 *"},
	}}
	source, connection := &corev1.Secret{Namespace: f.ns, Name: naming.SecretGeneratedPassword(user.Name)}, &corev1.Secret{}
	published := until(func(ctx context.Context) error {
		err := env.Get(ctx, client.ObjectKeyFromObject(user), connection)
		if string(connection.Data[naming.KeyAppPassword]) != "changed" {
			return errors.Join(err, errors.New("the connection Secret has the old password"))
		}
		return err
	})
	return []timedRow{
		{name: "MySQLDatabase: create", run: inOrder(createObject(database), objectHas(database, ready)), after: removeObject(database)},
		{name: "MySQLUser: create", run: inOrder(createObject(user), objectHas(user, ready))},
		{name: "MySQLUser: change a grant", run: inOrder(
			patchObject(user, `{"spec":{"grants":[{"database":"d0","privileges":["ALL"]}]}}`), objectHas(user, ready))},
		{name: "MySQLUser: change the password", run: inOrder(patchObject(source, `{"stringData":{"password":"changed"}}`), published)},
		{name: "MySQLUser: delete", run: removeObject(user)},
		{
			name: "MySQLBackupSchedule: create", after: removeObject(schedule),
			run: inOrder(createObject(schedule), objectHas(schedule, mysqlv1.ConditionScheduled)),
		},
	}
}

// setVariable waits until every instance has a new value, and the update has ended.
func (f *fixture) setVariable(name string) action {
	value := fmt.Sprint(unique())
	applied := until(func(ctx context.Context) error {
		for _, i := range f.before.Status.Instances {
			if got, err := env.SQL(ctx, f.ns, i.Name, "SELECT @@GLOBAL."+name); got != value {
				return errors.Join(err, fmt.Errorf("%s has %s = %q", i.Name, name, got))
			}
		}
		return nil
	})
	upToDate := f.has(mysqlv1.ConditionUpToDate)
	return inOrder(f.patch(fmt.Sprintf(`{"mysql":{"config":{%q:%q}}}`, name, value)), upToDate, applied, upToDate, f.isHealthy)
}

func (f *fixture) instanceRows() []timedRow {
	killPrimary := func(ctx context.Context) error {
		return env.SignalMysqld(ctx, framework.Container{Namespace: f.ns, Pod: f.before.Status.HA.Primary, Name: naming.ContainerMySQL}, "KILL")
	}
	replaced := f.reaches(func(now *mysqlv1.MySQLCluster) error { return framework.Replaced(f.before, now) })
	unfence := f.commandRow("unfence", "REPLICA")
	return []timedRow{
		{name: "Change a dynamic variable", run: f.setVariable("net_read_timeout")},
		{name: "Add the router", run: inOrder(f.patch(`{"router":{}}`), f.has(mysqlv1.ConditionRouterReady)), after: f.patch(`{"router":null}`)},
		f.commandRow("promote", "REPLICA"),
		f.commandRow("fence", "REPLICA").between(nil, unfence.run),
		unfence.between(f.command("fence", fixtureName, "REPLICA"), nil),
		f.commandRow("restart", "REPLICA"),
		{name: "Fail over after a kill of mysqld", run: inOrder(killPrimary, replaced)},
		{name: "Rolling update", run: f.setVariable("back_log")},
		{
			name: "Hibernate and wake",
			run:  inOrder(f.patch(`{"hibernate":true}`), f.has(mysqlv1.ConditionHibernated), f.patch(`{"hibernate":false}`), f.isHealthy),
		},
	}
}

func (f *fixture) dataRows() []timedRow {
	archived := f.has(mysqlv1.ConditionBinlogsArchived)
	serving := f.reaches(func(c *mysqlv1.MySQLCluster) error {
		if list := c.Status.ReadReplicas; len(list) == 0 || !list[0].Serving {
			return fmt.Errorf("no read replica serves: %+v", list)
		}
		return nil
	})
	stopVerifying := patchObject(f.cluster(fixtureName), `{"metadata":{"annotations":{"`+naming.AnnotationVerify+`":null}}}`)
	doomed := &mysqlv1.MySQLBackup{Namespace: f.ns, Name: "doomed", Spec: mysqlv1.MySQLBackupSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: fixtureName}, BackupType: mysqlv1.BackupIncremental, DeletionPolicy: mysqlv1.BackupDelete,
	}}
	return []timedRow{
		f.commandRow("backup", "--type", "incremental").between(archived, nil),
		{name: "MySQLBackup: delete with its data", before: inOrder(createObject(doomed), objectHas(doomed, mysqlv1.ConditionComplete)), run: removeObject(doomed)},
		f.commandRow("backup"),
		f.commandRow("restore", "--latest", "--table", "d0.t0", "--as", "d0.restored").
			between(archived, f.command("shell", fixtureName, "-e", "DROP TABLE IF EXISTS d0.restored")),
		f.commandRow("drill"),
		f.commandRow("restore", "--latest", "--to", "copy").between(archived, removeCluster(f.cluster("copy"))),
		{name: "Add a read replica", run: inOrder(f.patch(`{"readReplicas":1}`), serving), after: f.patch(`{"readReplicas":0}`)},
		f.commandRow("verify").between(nil, stopVerifying),
		f.commandRow("backup", "--method", "Logical"),
		f.commandRow("restore", "--latest", "--yes").between(archived, nil),
		{name: "Scale from 3 to 2 instances", run: inOrder(f.patch(`{"replicas":2}`), f.isHealthy), after: f.patch(`{"replicas":3}`)},
	}
}

// removeCluster deletes a further cluster with its PVCs, which the next one of that name would adopt.
func removeCluster(c *mysqlv1.MySQLCluster) action {
	return inOrder(removeObject(c), func(ctx context.Context) error {
		in, of := client.InNamespace(c.Namespace), client.MatchingLabels{naming.LabelCluster: c.Name}
		return errors.Join(env.DeleteAllOf(ctx, &corev1.PersistentVolumeClaim{}, in, of), env.DeleteAllOf(ctx, &corev1.Secret{}, in, of))
	})
}

// siteRows gives the cluster a standby with one instance, in another namespace.
func (f *fixture) siteRows() []timedRow {
	west := &corev1.Namespace{Name: f.ns + "-west"}
	standby := &mysqlv1.MySQLCluster{Namespace: west.Name, Name: fixtureName}
	var manifests []byte
	link := func(ctx context.Context) (err error) {
		service := naming.ServiceSource(fixtureName)
		manifests, err = f.output(ctx, "", "sites", "link", fixtureName, "--self", "east", "--peer", "west", "--standby-namespace", west.Name,
			"--host", naming.ServiceHost(f.ns, service), "--peer-host", naming.ServiceHost(west.Name, service))
		return err
	}
	apply := func(ctx context.Context) (err error) {
		for document := range bytes.SplitSeq(bytes.Replace(manifests, []byte("replicas: 3"), []byte("replicas: 1"), 1), []byte("\n---\n")) {
			object := &unstructured.Unstructured{}
			err = errors.Join(err, yaml.Unmarshal(document, object), env.Create(ctx, object))
		}
		return err
	}
	unlink := inOrder(func(ctx context.Context) error { return env.DeleteNamespace(ctx, west) }, f.patch(`{"sites":null}`))
	return []timedRow{
		{name: "Sites: `sites link`", command: "sites link", run: link},
		{name: "Sites: add a standby", before: createObject(west), run: inOrder(apply, objectHas(standby, mysqlv1.ConditionReady))},
		{name: "Sites: `sites`", command: "sites", run: f.command("sites", fixtureName), repeats: true, after: unlink},
	}
}

// importRows imports the same tables and as many accounts from a server on this machine.
func (f *fixture) importRows() []timedRow {
	const name = "imported"
	var source *legacy.Server
	secret := &corev1.Secret{Namespace: f.ns, Name: "legacy", StringData: map[string]string{
		naming.KeySourceUsername: legacy.User, naming.KeySourcePassword: legacy.Password,
	}}
	start := func(ctx context.Context) error {
		source = legacy.Start(f.t, legacy.Options{ //nolint:contextcheck // the source outlives the row
			Bin: mysqld.BinOf(f.t, env.Version), Host: sourceHost(f.t), Flags: legacy.WithGTIDs("--plugin-load-add=mysql_clone.so"),
		})
		for n := range f.users {
			statements := fmt.Sprintf("CREATE USER user%d IDENTIFIED BY 'password'; GRANT SELECT, INSERT ON d0.* TO user%[1]d", n)
			if _, err := source.DB.ExecContext(ctx, statements); err != nil {
				return err
			}
		}
		return errors.Join(client.IgnoreAlreadyExists(env.Create(ctx, secret)), f.loadTables(ctx, func(ctx context.Context, script string) error {
			_, err := source.DB.ExecContext(ctx, script)
			return err
		}))
	}
	check := func(ctx context.Context) error {
		return f.command("import", name, "--host", source.Host, "--port", fmt.Sprint(source.Port), "--secret", secret.Name,
			"--version", env.Version, "--storage", "20Gi", "--replicas", "1")(ctx)
	}
	return []timedRow{
		{name: "Import: `import --host`", command: "import", before: start, run: check},
		{
			name: "Import: `import --follow --watch`", command: "import", run: f.command("import", name, "--follow", "--watch"),
			before: patchObject(f.cluster(name), `{"spec":{"resources":{"requests":{"cpu":"50m","memory":"512Mi"},"limits":{"memory":"3Gi"}}}}`),
		},
		{name: "Import: `cutover`", command: "cutover", run: f.command("cutover", name, "--yes"), after: removeCluster(f.cluster(name))},
	}
}
