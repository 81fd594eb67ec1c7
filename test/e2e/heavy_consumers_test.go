// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var consumerKills = flag.Int("heavy.consumer-kills", 20, "the number of kills under binlog consumers; at least 3")

// binlogProgram is a consumer on this machine that prints each GTID, and is restarted when it ends.
type binlogProgram struct {
	user, password string
	command        func(held string) []string
	stop           func()

	mu sync.Mutex
	// A transaction is complete once the next has begun.
	begun, complete gtid.Set
	last            gtid.Set
	problems        []string
}

func (p *binlogProgram) start(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ; ctx.Err() == nil; backoff.Sleep(ctx, time.Second) {
			p.runOnce(ctx)
		}
	})
	p.stop = func() { cancel(); running.Wait() }
	t.Cleanup(p.stop)
}

func (p *binlogProgram) runOnce(ctx context.Context) {
	arguments := p.command(p.complete.String())
	cmd, stderr := exec.CommandContext(ctx, arguments[0], arguments[1:]...), &bytes.Buffer{}
	cmd.Env, cmd.Stderr, p.last = append(os.Environ(), "MYSQL_PWD="+p.password), stderr, gtid.Set{}
	out, _ := cmd.StdoutPipe() // it has none yet
	if err := cmd.Start(); err != nil {
		p.note(err.Error())
		return
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if rest, is := strings.CutPrefix(lines.Text(), "SET @@SESSION.GTID_NEXT= '"); is && !strings.HasPrefix(rest, "AUTOMATIC") {
			text, _, _ := strings.Cut(rest, "'")
			p.take(gtid.MustParse(text))
		}
	}
	_, _ = cmd.Process.Kill(), cmd.Wait() // it ends with each failover
	if strings.Contains(stderr.String(), "take a new snapshot") {
		p.note(stderr.String())
	}
}

func (p *binlogProgram) note(problem string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.problems = append(p.problems, problem)
}

func (p *binlogProgram) take(id gtid.Set) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.complete = p.complete.Union(p.last); p.complete.Contains(id) {
		p.problems = append(p.problems, id.String()+" has arrived twice")
	}
	p.begun, p.last = p.begun.Union(id), id
}

func (p *binlogProgram) received(t *testing.T) gtid.Set {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.problems) > 0 {
		t.Fatalf("%s: %s", p.user, p.problems[0])
	}
	return p.begun
}

// mysqlbinlogCommand returns the command of a binlogProgram whose user is mysqlbinlog.
func mysqlbinlogCommand(t *testing.T, host string) func(held string) []string {
	t.Helper()
	program := filepath.Join(mysqld.Bin(t), "mysqlbinlog")
	return func(held string) []string {
		return []string{
			"stdbuf", "-oL", program, "--no-defaults", "--host=" + host, "--user=mysqlbinlog", "--stop-never", "--verify-binlog-checksum",
			"--read-from-remote-source=BINLOG-DUMP-GTIDS", "--base64-output=DECODE-ROWS", "--connection-server-id=7001", "--exclude-gtids=" + held, "",
		}
	}
}

func declareConsumer(t *testing.T, c *mysqlv1.MySQLCluster, name string) (password string) {
	t.Helper()
	user, secret := &mysqlv1.MySQLUser{Namespace: c.Namespace, Name: name}, &corev1.Secret{}
	user.Spec.MySQLClusterRef.Name = c.Name
	user.Spec.Grants = []mysqlv1.Grant{{Privileges: []mysqlv1.Privilege{"SELECT", "RELOAD", "SHOW DATABASES", "REPLICATION SLAVE", "REPLICATION CLIENT"}}}
	must(t, env.Create(t.Context(), user))
	awaitSQLObject(t, user, &user.Status.SQLObjectStatus)
	must(t, env.Get(t.Context(), client.ObjectKeyFromObject(user), secret))
	return string(secret.Data["password"])
}

func serviceIP(t *testing.T, ns, name string) string {
	t.Helper()
	service := &corev1.Service{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: name}, service))
	return service.Spec.ClusterIP
}

func executedSet(t *testing.T, c *mysqlv1.MySQLCluster) gtid.Set {
	t.Helper()
	return gtid.MustParse(mustLocal(t, c.Namespace, read(t, c).Status.HA.Primary, `SELECT REPLACE(@@gtid_executed, '\n', '')`))
}

// The consumers run on this machine, so Service addresses must be routable from it.
func TestHeavyConsumersGetTheHistory(t *testing.T) {
	l := createLoaded(t, manifest(t, namespace(t), "heavy"))
	mustLocal(t, l.c.Namespace, l.c.Status.HA.Primary, "CREATE DATABASE payments; CREATE TABLE payments.t (id INT PRIMARY KEY AUTO_INCREMENT, v LONGBLOB)")
	host, start := serviceIP(t, l.c.Namespace, naming.ServiceBinlog(l.c.Name)), executedSet(t, l.c)
	programs := []*binlogProgram{{user: "zongji", command: func(held string) []string {
		return []string{"node", "testdata/drivers/binlog.cjs", host, "zongji", held}
	}}, {user: "mysqlbinlog", command: mysqlbinlogCommand(t, host)}}
	for _, p := range programs {
		p.password, p.begun, p.complete = declareConsumer(t, l.c, p.user), start, start
		p.start(t)
	}
	replica := mysqld.StartBare(t, "--server-id=7003", "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--replica-net-timeout=10")
	replica.Query(t, fmt.Sprintf("SET GLOBAL gtid_purged = '%s'; CHANGE REPLICATION SOURCE TO SOURCE_HOST = '%s', SOURCE_USER = 'replica', SOURCE_PASSWORD = '%s', "+
		"SOURCE_SSL = 1, SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 100000; START REPLICA IO_THREAD", start, host, declareConsumer(t, l.c, "replica")))

	l.underLoad(t, func(load *framework.Load) {
		for n := range *consumerKills {
			began, c := time.Now(), ready(t, l.c, heavyTimeout)
			if n%4 == 1 {
				l.killAheadOfReplicas(t, c)
			} else {
				l.killInstance(t, c, n)
			}
			if c = ready(t, c, heavyTimeout); n%10 == 2 {
				replica.Query(t, "STOP REPLICA")
				l.promoteAClone(t, c, programs)
				replica.Query(t, "START REPLICA IO_THREAD")
			}
			must(t, load.Flows(guarded(t)))
			l.guard.allow(nil)
			t.Logf("recovered from kill %d after %s; zongji has %d transactions", n+1, time.Since(began).Round(time.Second), programs[0].received(t).Subtract(start).Count())
		}
	})
	eventually(t, heavyTimeout, func() error {
		sets := map[string]gtid.Set{"the replica": start.Union(gtid.MustParse(replica.Query(t,
			`SELECT REPLACE(RECEIVED_TRANSACTION_SET, '\n', '') FROM performance_schema.replication_connection_status`)))}
		for _, p := range programs {
			sets[p.user] = p.received(t)
		}
		return equalTo(executedSet(t, l.c), sets)
	})
	var list corev1.EventList
	must(t, env.List(t.Context(), &list, client.InNamespace(l.c.Namespace)))
	if !slices.ContainsFunc(list.Items, func(e corev1.Event) bool { return e.Reason == string(events.ReasonDiscarded) }) {
		t.Error("no event names a discard")
	}
}

func equalTo(history gtid.Set, sets map[string]gtid.Set) (err error) {
	for name, has := range sets {
		if !has.Equal(history) {
			err = errors.Join(err, fmt.Errorf("%s lacks %q, and has %q in excess", name, history.Subtract(has), has.Subtract(history)))
		}
	}
	return err
}

// killAheadOfReplicas freezes the replicas, and kills the primary once it has sent more than their sockets hold.
func (l loaded) killAheadOfReplicas(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	primary := c.Status.HA.Primary
	before, err := processIdentityOf(t.Context(), c, primary)
	must(t, err)
	l.guard.allow(isFailover)
	for _, name := range replicas(c) {
		signal(t, c, name, "STOP")
	}
	go env.SQL(t.Context(), c.Namespace, primary, "INSERT INTO payments.t (v) VALUES (REPEAT('x', 12 << 20))") //nolint:errcheck // the server is killed
	eventually(t, time.Minute, func() error {
		out, err := env.SQL(t.Context(), c.Namespace, primary, "SELECT COUNT(*) FROM performance_schema.processlist WHERE INFO LIKE 'INSERT INTO payments.t%' AND TIME > 1")
		if err == nil && out != "1" {
			err = errors.New("the large transaction does not wait yet")
		}
		return err
	})
	killMysqld(t, c.Namespace, primary)
	for _, name := range replicas(c) {
		signal(t, c, name, "CONT")
	}
	eventually(t, heavyTimeout, func() error {
		if err := framework.Healthy(read(t, c)); err != nil {
			return err
		}
		return restarted(t.Context(), c, primary, before)
	})
}

// promoteAClone pauses the consumers, so that they resume on a primary that has none of the binlogs that they need.
func (l loaded) promoteAClone(t *testing.T, c *mysqlv1.MySQLCluster, programs []*binlogProgram) {
	t.Helper()
	for _, p := range programs {
		p.stop()
		defer p.start(t)
	}
	l.guard.allow(func(framework.Incident) bool { return true })
	victim := aReplica(c)
	must(t, env.Destroy(t.Context(), c.Namespace, victim))
	eventually(t, heavyTimeout, func() error {
		if now := framework.Incarnation(read(t, c), victim); now == "" || now == framework.Incarnation(c, victim) {
			return errors.New(victim + " has not been cloned")
		}
		return nil
	})
	eventually(t, heavyTimeout, func() error { // a switchover is refused while the replicas apply a large transaction
		if now := ready(t, c, heavyTimeout); now.Status.HA.Primary != victim {
			return errors.Join(env.Promote(t.Context(), now, victim), errors.New(victim+" is not the primary"))
		}
		return nil
	})
}
