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

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// app is a client application of a cluster.
type app struct {
	framework.Container
	cluster   string
	loadHost  string        // where the ledger writes; empty for -rw
	threshold time.Duration // maximum write gap; see within
}

// application starts the pod of an application.
func application(t *testing.T, c *mysqlv1.MySQLCluster) app {
	t.Helper()
	client, err := env.Run(t.Context(), env.Application(c.Namespace, c.Name+"-application", naming.SecretApp(c.Name)))
	must(t, err)
	return app{Container: client, cluster: c.Name}
}

// execute runs a command in the application's container.
func (a app) execute(ctx context.Context, command ...string) (string, error) {
	return env.Execute(ctx, a.Container, nil, command...)
}

// sql runs statements through a Service with the Secret's credentials, and verifies the server certificate.
func (a app) sql(ctx context.Context, service, statements string) (string, error) {
	return a.mysql(ctx, service, "--ssl-mode=VERIFY_IDENTITY", statements)
}

func (a app) mysql(ctx context.Context, service, ssl, statements string) (string, error) {
	script := "MYSQL_PWD=$(cat /app/password) exec mysql --no-defaults --connect-timeout=5 " + ssl + " --ssl-ca=/app/ca.crt " +
		"-h " + naming.ServiceHost(a.Namespace, service) + " -P $(cat /app/port) -u $(cat /app/username) -N -B -e \"$0\" $(cat /app/database)"
	if strings.Contains(ssl, "DISABLED") {
		script = strings.Replace(script, "--ssl-ca=/app/ca.crt", "--get-server-public-key", 1)
	}
	return a.execute(ctx, "sh", "-c", script, statements)
}

// write runs statements on the primary. It retries on error 2003 (cannot connect, so nothing was executed), because
// kube-proxy takes a moment to route to a pod that has become Ready.
func (a app) write(t *testing.T, statements string) string {
	t.Helper()
	var out string
	var failed error
	eventually(t, time.Minute, func() error {
		out, failed = a.sql(guarded(t), naming.ServiceRW(a.cluster), statements)
		if failed != nil && strings.Contains(failed.Error(), "ERROR 2003") {
			return failed
		}
		return nil
	})
	must(t, failed)
	return out
}

// isServed waits until a write is acknowledged.
func (a app) isServed(t *testing.T) {
	t.Helper()
	eventually(t, 2*time.Minute, func() error {
		_, err := a.sql(t.Context(), naming.ServiceRW(a.cluster),
			"CREATE TABLE IF NOT EXISTS served (id INT AUTO_INCREMENT PRIMARY KEY); INSERT INTO served () VALUES ()")
		return err
	})
}

// writer commits rows in one session, starting at ID $1, until the file $0 exists. It then prints the number of
// acknowledged rows and the longest commit time in microseconds. It fails if the session is lost.
const writer = `export LC_ALL=C MYSQL_PWD=$(cat /app/password)
	coproc SQL { exec mysql --no-defaults --skip-reconnect --unbuffered --connect-timeout=60 --ssl-mode=VERIFY_IDENTITY --ssl-ca=/app/ca.crt \
		-h "$2" -P "$(cat /app/port)" -u "$(cat /app/username)" -N -B "$(cat /app/database)"; }
	rows=0 longest=0
	while [ ! -e "$0" ]; do
		n=$(($1 + rows)) begin=${EPOCHREALTIME/./}
		echo "INSERT INTO t VALUES ($n, 'ledger'); SELECT $n;" >&"${SQL[1]}"
		read -r got <&"${SQL[0]}" && [ "$got" = "$n" ] || { echo "row $n was not acknowledged: '$got'" >&2; exit 1; }
		took=$((${EPOCHREALTIME/./} - begin)) rows=$((rows + 1))
		[ "$took" -le "$longest" ] || longest=$took
		sleep 0.01
	done
	echo "$rows $longest"`

// writesGoOn commits rows through one session while during runs, and returns the longest commit time.
func (a app) writesGoOn(t *testing.T, from int, during func()) time.Duration {
	t.Helper()
	return a.writesGoOnThrough(t, naming.ServiceHost(a.Namespace, naming.ServiceRW(a.cluster)), from, during)
}

// writesGoOnThrough is writesGoOn for any host.
func (a app) writesGoOnThrough(t *testing.T, host string, from int, during func()) time.Duration {
	t.Helper()
	type result struct {
		out string
		err error
	}
	stop, done := fmt.Sprintf("/tmp/stop-%d", from), make(chan result, 1)
	go func() {
		out, err := a.execute(t.Context(), "bash", "-c", writer, stop, fmt.Sprint(from), host)
		done <- result{out, err}
	}()
	a.hasRow(t, from)
	during()
	_, err := a.execute(t.Context(), "touch", stop)
	must(t, err)
	r := <-done
	must(t, r.err)
	var rows int
	var longest int64
	if _, err := fmt.Sscan(r.out, &rows, &longest); err != nil || rows == 0 {
		t.Fatalf("the writer exited with %q (%v)", r.out, err)
	}
	if got := a.write(t, fmt.Sprintf("SELECT COUNT(*) FROM t WHERE id >= %d AND id < %d", from, from+rows)); got != fmt.Sprint(rows) {
		t.Errorf("%d writes were acknowledged, %s are there", rows, got)
	}
	return time.Duration(longest) * time.Microsecond
}

// hasRow waits until a row exists. A session that is still connecting could be rejected because of the next fault.
func (a app) hasRow(t *testing.T, id int) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		got, err := a.sql(t.Context(), naming.ServiceRW(a.cluster), fmt.Sprintf("SELECT COUNT(*) FROM t WHERE id = %d", id))
		if err == nil && got != "1" {
			err = fmt.Errorf("row %d is not there", id)
		}
		return err
	})
}

// seesHello waits until a query through -ro finds the row: replicas apply a moment after they have acknowledged.
func (a app) seesHello(t *testing.T, query string) {
	const want = "hello"
	t.Helper()
	eventually(t, time.Minute, func() error {
		got, err := a.sql(t.Context(), naming.ServiceRO(a.cluster), query)
		if err == nil && got != want {
			err = fmt.Errorf("%s through -ro = %q, want %q", query, got, want)
		}
		return err
	})
}

// waits starts a statement that cannot be acknowledged, and returns when it is waiting for the acknowledgement.
func (a app) waits(t *testing.T, statement string) {
	t.Helper()
	// Its server is about to be killed.
	go func() { _, _ = a.sql(t.Context(), naming.ServiceRW(a.cluster), statement) }()
	eventually(t, time.Minute, func() error {
		n, err := a.sql(t.Context(), naming.ServiceRW(a.cluster), "SELECT COUNT(*) FROM performance_schema.processlist WHERE INFO = '"+statement+
			"' AND (STATE LIKE 'Waiting for semi-sync ACK%' OR STATE = 'waiting for handler commit')")
		if err == nil && strings.TrimSpace(n) == "0" {
			err = errors.New("the statement is not waiting yet: " + statement)
		}
		return err
	})
}
