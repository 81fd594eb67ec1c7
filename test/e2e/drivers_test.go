// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	kubectlmysql "github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// dial connects from the application's container, because the tests may run where Services cannot be reached.
func (a app) dial(ctx context.Context, address string) net.Conn {
	near, far := net.Pipe()
	flags := &genericclioptions.ConfigFlags{KubeConfig: new(os.Getenv("E2E_KUBECONFIG"))}
	go func() {
		// The driver reports a failure as a closed connection.
		_ = kubectlmysql.Exec(ctx, flags, types.NamespacedName{Namespace: a.Namespace, Name: a.Pod}, kubectlmysql.Process{
			Container: a.Name, In: far, Out: far, ErrOut: io.Discard,
			Command: []string{"bash", "-c", `exec 3<>"/dev/tcp/${0/://}" || exit; cat <&0 >&3 & cat <&3`, address},
		})
		_ = far.Close()
	}()
	return near
}

// withGoDriver runs a statement in a new connection of database/sql.
func (a app) withGoDriver(t *testing.T, dsn, statement string) error {
	config, err := mysql.ParseDSN(dsn)
	must(t, err)
	config.DialFunc = func(_ context.Context, _, address string) (net.Conn, error) {
		return a.dial(t.Context(), address), nil //nolint:contextcheck // the connection outlives the dial
	}
	config.Logger = &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	must(t, err)
	db := sql.OpenDB(connector)
	defer func() { _ = db.Close() }()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	_, err = db.ExecContext(ctx, statement)
	return err
}

// TestClientAccess connects with Go's driver and with `kubectl mysql shell`, and reads the logs.
func TestClientAccess(t *testing.T) {
	ns := namespace(t)
	secret := &corev1.Secret{
		Namespace: ns, Name: naming.SecretApp("two"),
		StringData: map[string]string{naming.KeyAppPassword: `p@ss:/w?rd#%41&+ "ä'\)`},
	}
	must(t, env.Create(t.Context(), secret))
	c := ready(t, create(t, ns, "two_instances"), 5*time.Minute)
	must(t, env.Get(t.Context(), client.ObjectKeyFromObject(secret), secret))
	a, p, dsn := application(t, c), install(t, c), string(secret.Data[naming.KeyAppGoDSN])

	t.Run("the DSN works", func(t *testing.T) {
		eventually(t, time.Minute, func() error { return a.withGoDriver(t, dsn, "CREATE TABLE IF NOT EXISTS t (id INT PRIMARY KEY)") })
	})
	t.Run("TLS becomes optional and required again", func(t *testing.T) { changeTLSRequirement(t, c, a, dsn) })
	t.Run("why counts the refused logins", func(t *testing.T) { p.shows(t, []string{"Refused logins since", "error 1045"}, "why") })
	t.Run("an import reaches the replica", func(t *testing.T) { importDump(t, c, p) })
	t.Run("the logs are readable", func(t *testing.T) {
		p.shows(t, []string{"two-0 INFO  mysqld: ", "two-1 INFO  manager: "}, "logs", "--since=1h")
	})
}

func changeTLSRequirement(t *testing.T, c *mysqlv1.MySQLCluster, a app, dsn string) {
	const mountDelay = 3 * time.Minute
	plain := strings.TrimSuffix(dsn, "?tls=skip-verify")
	require := func(required bool) {
		patch := fmt.Appendf(nil, `{"spec":{"tls":{"required":%t}}}`, required)
		must(t, env.Patch(t.Context(), c.DeepCopy(), client.RawPatch(types.MergePatchType, patch)))
	}
	refused := func() error {
		err := a.withGoDriver(t, plain, "DO 1")
		if failure, ok := errors.AsType[*mysql.MySQLError](err); ok && failure.Number == 1045 {
			return nil
		}
		return errors.Join(errors.New("a login without TLS did not fail with error 1045"), err)
	}
	must(t, refused())
	require(false)
	eventually(t, mountDelay, func() error { return a.withGoDriver(t, plain, "INSERT IGNORE INTO t VALUES (1)") })
	require(true)
	eventually(t, mountDelay, refused)
	must(t, a.withGoDriver(t, dsn, "INSERT INTO t VALUES (2)"))
}

func importDump(t *testing.T, c *mysqlv1.MySQLCluster, p plugin) {
	const rows = 200
	var dump strings.Builder
	dump.WriteString("SET @@SESSION.SQL_LOG_BIN= 0;\nSET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5';\n")
	dump.WriteString("SET sql_mode = TRADITIONAL;\nCREATE TABLE imported (id INT PRIMARY KEY, v TEXT) ENGINE=MyISAM;\n")
	for id := range rows {
		fmt.Fprintf(&dump, "INSERT INTO imported VALUES (%d, '%s');\n", id, strings.Repeat("x", 50000))
	}
	load := func(flags ...string) (string, error) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		cmd := exec.CommandContext(ctx, p.path,
			append([]string{"shell", "--kubeconfig", os.Getenv("E2E_KUBECONFIG"), "-n", c.Namespace, c.Name}, flags...)...)
		cmd.Stdin = strings.NewReader(dump.String())
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	if out, err := load(); err == nil || !strings.Contains(out, "add --skip-gtids") {
		t.Fatalf("a dump with GTIDs = %v: %s", err, out)
	}
	if out, err := load("--skip-gtids"); err != nil || !strings.HasSuffix(out, "from MyISAM to InnoDB\n") {
		t.Fatalf("with --skip-gtids = %v: %s", err, out)
	}
	equalSets(t, c)
	p.shows(t, []string{fmt.Sprintf("%d\t1\n", rows)}, "shell", "--replica", "-e", "SELECT COUNT(*), @@super_read_only FROM imported")
	p.shows(t, []string{"answer: 42"}, "shell", "-e", `SELECT 42 AS answer\G`)
	if out, err := p.run(t, "shell", "--replica", "-e", "DELETE FROM imported"); err == nil {
		t.Errorf("a write on a replica succeeded: %s", out)
	}
}
