// SPDX-License-Identifier: Apache-2.0

package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/testing/plugintest"
)

var kubectl = plugintest.Plugin{Command}

func TestShellSelectsInstanceAndAccount(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*mysqlv1.MySQLClusterStatus)
		args   []string
		o      shellOptions
		want   string
	}{
		"the primary":      {want: "orders-0 keelson-admin"},
		"a named replica":  {args: []string{"orders-2"}, want: "orders-2 keelson-reader"},
		"unknown instance": {args: []string{"other-0"}, want: "has no instance other-0"},
		"a contradiction":  {args: []string{"orders-0"}, o: shellOptions{replica: true}, want: "is the primary"},
		"no primary":       {change: func(s *mysqlv1.MySQLClusterStatus) { s.HA = nil }, want: "has no primary"},
		"fenced":           {change: func(s *mysqlv1.MySQLClusterStatus) { s.Instances[0].State = cli.StateFenced }, want: "is fenced"},
		"a replica in sync": {
			change: func(s *mysqlv1.MySQLClusterStatus) { s.Instances[1].InSync = false },
			o:      shellOptions{replica: true}, want: "orders-2 keelson-reader",
		},
		"no replica": {
			change: func(s *mysqlv1.MySQLClusterStatus) { s.Instances = s.Instances[:1] },
			o:      shellOptions{replica: true}, want: "no Ready replica",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := plugintest.Healthy()
			if test.change != nil {
				test.change(&c.Status)
			}
			target, err := test.o.target(c, test.args)
			got := target.pod + " " + target.account
			if err != nil {
				got = err.Error()
			}
			plugintest.MustContain(t, got, test.want)
		})
	}
}

func TestGTIDFilterKeepsEverythingElse(t *testing.T) {
	// The second part begins a chunk of the reader, but not a line.
	long := strings.Repeat("x", 4096) + "SET @@SESSION.SQL_LOG_BIN= 0;\x00\r\n"
	in := "SET @@SESSION.SQL_LOG_BIN= 0;\nSET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'a:1,\nb:1" + strings.Repeat(":3", 5000) + "';\n" + long + "DO 1"
	got, err := io.ReadAll(withoutGTIDStatements(strings.NewReader(in)))
	if err != nil || string(got) != "\n\n\n"+long+"DO 1" {
		t.Errorf("got %.80q, %v", got, err)
	}
}

func TestShellReportsIncompleteInput(t *testing.T) {
	for want, consume := range map[string]func(io.Reader){
		"before all input was sent": func(io.Reader) {},
		"disk failed":               func(in io.Reader) { _, _ = io.Copy(io.Discard, in) },
	} {
		tool := cli.Tool{Exec: func(_ context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p cli.Process) error {
			consume(p.In)
			return nil
		}}
		plugintest.MustContain(t, kubectl.RunTool(t, tool, plugintest.Healthy(), iotest.ErrReader(errors.New("disk failed")), "shell", "orders").Reported, want)
	}
}

func TestShellEndsASessionThatStaysOpenAfterAnError(t *testing.T) {
	for printed, want := range map[string]string{
		"ERROR 1227 (42000) at line 1: Access denied\n":   "add --skip-gtids",
		"ERROR 1064 (42000) at line 9: Syntax error\n":    "the client stopped at an error",
		"ERROR at line 2: Unknown command '\\x'.\n":       "the client stopped at an error",
		"mysql: [Warning] This line reports no ERROR 1\n": "deadline exceeded",
	} {
		synctest.Test(t, func(t *testing.T) {
			tool := cli.Tool{Exec: func(ctx context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p cli.Process) error {
				_, _ = io.WriteString(p.ErrOut, printed)
				ctx, cancel := context.WithTimeout(ctx, time.Hour)
				defer cancel()
				<-ctx.Done()
				return ctx.Err()
			}}
			plugintest.MustContain(t, kubectl.RunTool(t, tool, plugintest.Healthy(), strings.NewReader("DO 1"), "shell", "orders").Reported, want)
		})
	}
}

// shellServer runs `kubectl mysql shell` on a real mysqld.
type shellServer struct{ plugintest.Server }

func startShellServer(t *testing.T, flags ...string) shellServer {
	t.Helper()
	return shellServer{plugintest.StartServer(t, flags...)}
}

func (s shellServer) shell(t *testing.T, input string, args ...string) plugintest.Result {
	t.Helper()
	return kubectl.RunTool(t, s.Tool, plugintest.Healthy(), strings.NewReader(input), append([]string{"shell", "orders", "-N"}, args...)...)
}

func (s shellServer) succeeds(t *testing.T, input string, args ...string) plugintest.Result {
	t.Helper()
	r := s.shell(t, input, args...)
	if r.Err != nil {
		t.Fatalf("shell %q: %s", args, r.Reported)
	}
	return r
}

// refuses checks that the shell fails with a message and commits nothing.
func (s shellServer) refuses(t *testing.T, want, input string, args ...string) {
	t.Helper()
	const state = "SELECT @@gtid_executed, @@gtid_purged; SHOW DATABASES; SHOW TABLES FROM app"
	before := s.Query(t, state)
	r := s.shell(t, input, args...)
	if after := s.Query(t, state); r.Err == nil || after != before {
		t.Errorf("shell %q returned %v and changed the server from %q to %q", args, r.Err, before, after)
	}
	plugintest.MustContain(t, r.Reported, want)
}

func (s shellServer) dump(t *testing.T, args ...string) string {
	t.Helper()
	args = append([]string{"--no-defaults", "--user=root", "--socket=" + s.Socket, "--routines", "--events"}, args...)
	out, err := exec.CommandContext(t.Context(), filepath.Join(mysqld.Bin(t), "mysqldump"), args...).Output()
	if err != nil {
		t.Fatalf("mysqldump: %v", err)
	}
	return string(out)
}

func TestShellOnRealServer(t *testing.T) {
	s := startShellServer(t)
	t.Run("manages data and accounts", func(t *testing.T) {
		r := s.succeeds(t, "", "-e", `CREATE DATABASE crm; CREATE USER crm IDENTIFIED BY 's3cret'; GRANT ALL ON crm.* TO crm;
			CREATE ROLE audit; GRANT SELECT, PROCESS ON *.* TO audit; GRANT audit TO crm; FLUSH PRIVILEGES;
			CREATE TABLE t (id INT PRIMARY KEY); SELECT DATABASE(), CHAR_LENGTH('€')`)
		if r.Out != "app\t1\n" {
			t.Errorf("the output is %q", r.Out)
		}
	})
	t.Run("stores text exactly or not at all", func(t *testing.T) { storesTextExactlyOrNotAtAll(t, s) })
	t.Run("runs no statement that was cut off", func(t *testing.T) { runsNoStatementThatWasCutOff(t, s) })
	t.Run("stops at an interruption", func(t *testing.T) { stopsAtAnInterruption(t, s) })
	t.Run("loads a dump with GTIDs only through the binlog", func(t *testing.T) { loadsDump(t, s) })
	t.Run("cannot bypass replication", func(t *testing.T) {
		for _, statement := range []string{
			"SET sql_log_bin = 0", "SET GLOBAL gtid_purged = '+" + plugintest.Source + ":1'", "SET gtid_next = '" + plugintest.Source + ":1'",
			"SET GLOBAL super_read_only = 0", "RESET BINARY LOGS AND GTIDS", "STOP REPLICA", "DROP USER keelson@localhost",
		} {
			s.refuses(t, "ERROR 1227", "", "-e", statement)
		}
		s.refuses(t, "system schemas", "", "-e", "DELETE FROM mysql.user")
	})
	t.Run("explains why it loads no local file", func(t *testing.T) {
		for _, enabled := range []string{"ON", "OFF"} {
			s.Query(t, "SET GLOBAL local_infile = "+enabled)
			s.refuses(t, "cannot read your files", "LOAD DATA LOCAL INFILE 'rows.csv' INTO TABLE t")
		}
	})
	t.Run("only reads with --replica", func(t *testing.T) {
		s.succeeds(t, "SELECT * FROM t; SHOW REPLICA STATUS", "--replica")
		for _, statement := range []string{"INSERT INTO t VALUES (1)", "FLUSH PRIVILEGES", "ANALYZE TABLE t"} {
			s.refuses(t, "can only read", statement, "--replica")
		}
	})
	t.Run("respects a closed primary", func(t *testing.T) {
		s.Query(t, "SET GLOBAL read_only = 1")
		s.refuses(t, "ERROR 1290", "INSERT INTO t VALUES (1)")
		s.Query(t, "SET GLOBAL offline_mode = 1")
		s.refuses(t, "ERROR 3032", "SELECT 1")
		s.Query(t, "SET GLOBAL read_only = 0, GLOBAL offline_mode = 0")
	})
	t.Run("the accounts can be repaired under unusual settings", func(t *testing.T) {
		s.Query(t, "SET GLOBAL partial_revokes = 1, GLOBAL max_prepared_stmt_count = 0; DROP USER `keelson-admin`@localhost;"+s.Accounts)
		s.succeeds(t, "SELECT * FROM t")
	})
}

// The pod sees a lost connection as the end of the input.
func runsNoStatementThatWasCutOff(t *testing.T, s shellServer) {
	t.Helper()
	s.Query(t, "CREATE TABLE app.kept (id INT PRIMARY KEY); INSERT app.kept VALUES (1)")
	defer s.Query(t, "DROP TABLE app.kept")
	const statement = "DELETE FROM kept /* a */ -- b\n/*!80000 WHERE 'c' = 'c' */ AND (id = 12)"
	for length := range int64(len(statement)) + 1 {
		cut := s
		cut.Tool.Exec = func(ctx context.Context, flags genericclioptions.RESTClientGetter, pod types.NamespacedName, p cli.Process) error {
			p.In = io.LimitReader(p.In, length)
			return s.Tool.Exec(ctx, flags, pod, p)
		}
		if r := cut.shell(t, statement); r.Err == nil || s.Query(t, "TABLE app.kept") != "1" {
			t.Fatalf("%q ran; the shell returned %v", statement[:length], r.Err)
		}
	}
	s.succeeds(t, statement)
}

// The pod keeps its processes and the input that has arrived when the connection closes.
func stopsAtAnInterruption(t *testing.T, s shellServer) {
	t.Helper()
	s.Query(t, "CREATE TABLE app.steps (id INT PRIMARY KEY)")
	defer s.Query(t, "DROP TABLE app.steps")
	ctx, interrupt := context.WithCancel(t.Context())
	var inPod sync.WaitGroup
	tool := s.Tool
	tool.Exec = func(call context.Context, flags genericclioptions.RESTClientGetter, pod types.NamespacedName, p cli.Process) error {
		if ctx.Err() != nil {
			return s.Tool.Exec(call, flags, pod, p)
		}
		p.Command, p.Out, p.ErrOut = append(p.Command, "--unbuffered"), writerFunc(interrupt), io.Discard
		inPod.Go(func() { _ = s.Tool.Exec(context.WithoutCancel(call), flags, pod, p) }) // it fails when its session is killed
		<-call.Done()
		return call.Err()
	}
	const script = "INSERT steps VALUES (1); BEGIN; INSERT steps VALUES (2); SELECT 1; DO SLEEP(60); INSERT steps VALUES (3); COMMIT"
	err := kubectl.Execute(ctx, tool, plugintest.NewAPI(t, interceptor.Funcs{}, plugintest.Healthy()), "shell", "orders", "-e", script).Err
	plugintest.MustContain(t, fmt.Sprint(err), "the session on orders-0 was killed")
	if inPod.Wait(); s.Query(t, "TABLE app.steps") != "1" {
		t.Errorf("after the interruption the table has the rows %q, want only the committed one", s.Query(t, "TABLE app.steps"))
	}
}

// writerFunc discards its input, and calls the function for each write.
type writerFunc func()

func (f writerFunc) Write(p []byte) (int, error) {
	f()
	return len(p), nil
}

func TestShellSaysWhatAnInterruptionLeaves(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	tool := cli.Tool{Exec: func(context.Context, genericclioptions.RESTClientGetter, types.NamespacedName, cli.Process) error {
		interrupt()
		return ctx.Err()
	}}
	err := kubectl.Execute(ctx, tool, plugintest.NewAPI(t, interceptor.Funcs{}, plugintest.Healthy()), "shell", "orders", "-e", "DO 1").Err
	plugintest.MustContain(t, fmt.Sprint(err), "orders-0 may still run the complete statements")
}

func loadsDump(t *testing.T, s shellServer) {
	t.Helper()
	s.Query(t, `SET GLOBAL gtid_purged = '+`+plugintest.Source+`:7-9'; CREATE DATABASE shop; USE shop; CREATE USER old@localhost;
		CREATE TABLE item (id INT PRIMARY KEY, data BLOB); INSERT INTO item VALUES (1, x'000d0aff27');
		CREATE DEFINER = old@localhost VIEW items AS SELECT id FROM item;
		CREATE DEFINER = old@localhost TRIGGER keep BEFORE UPDATE ON item FOR EACH ROW SET NEW.id = OLD.id;
		CREATE DEFINER = old@localhost FUNCTION one() RETURNS INT SQL SECURITY INVOKER RETURN 1;
		CREATE DEFINER = old@localhost EVENT daily ON SCHEDULE EVERY 1 DAY DO SET @x = 1`)
	dump, everything := s.dump(t, "--databases", "shop"), s.dump(t, "--all-databases")
	s.Query(t, "DROP DATABASE shop; DROP USER old@localhost")
	s.refuses(t, "--skip-gtids", dump)
	s.refuses(t, "instead of --all-databases", everything, "--skip-gtids")

	before := s.Query(t, "SELECT @@gtid_purged")
	plugintest.MustContain(t, s.succeeds(t, dump, "--skip-gtids").Reported, "does not exist: old@localhost.")
	if got := s.Query(t, "SELECT HEX(data), shop.one(), @@gtid_purged FROM shop.item"); got != "000D0AFF27\t1\t"+before {
		t.Errorf("after the import the server has %q", got)
	}
	if events := s.Query(t, "SHOW BINLOG EVENTS"); strings.Count(events, "(shop.item)") < 2 {
		t.Errorf("the imported row is not in the binlog:\n%s", events)
	}
}

func TestShellConvertsEnginesUnderTraditionalMode(t *testing.T) {
	s := startShellServer(t, "--disabled-storage-engines=MyISAM,MRG_MyISAM,BLACKHOLE,ARCHIVE,MEMORY,CSV")
	const text = ";\nCREATE TABLE x (a INT) ENGINE=MyISAM;"
	r := s.succeeds(t, `SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='TRADITIONAL';
CREATE TABLE article (id INT PRIMARY KEY, body TEXT, FULLTEXT (body))ENGINE=MyISAM ROW_FORMAT=FIXED;
INSERT INTO article VALUES (1, '\'`+text+`');
ALTER TABLE article ENGINE 'ARCHIVE';
CREATE TABLE part (a INT) ENGINE=MyISAM /*!50100 PARTITION BY HASH (a) (PARTITION p ENGINE = MyISAM) */;
SET @@default_storage_engine = 'MyISAM';
CREATE TABLE implied (a INT);
DELIMITER $$
CREATE PROCEDURE report() BEGIN CREATE TEMPORARY TABLE totals (a INT) ENGINE=MEMORY; END$$
DELIMITER ;
CALL report();
SET sql_mode = 'NO_BACKSLASH_ESCAPES';
INSERT INTO article VALUES (2, '\'), (3, '`+text+`');
`)
	plugintest.MustContain(t, r.Reported, `line 2: "article" from MyISAM to InnoDB`)
	plugintest.MustContain(t, r.Reported, `"totals" from MEMORY to InnoDB`)
	got := s.Query(t, `SELECT GROUP_CONCAT(ENGINE) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'app';
		SELECT body FROM app.article ORDER BY id`)
	if want := "InnoDB,InnoDB,InnoDB\n'" + text + "\n\\\n" + text; got != want {
		t.Errorf("the server has %q, want %q", got, want)
	}
	s.refuses(t, "use ENGINE=InnoDB", "SET sql_mode = TRADITIONAL; CREATE TABLE sink (a INT) ENGINE=BLACKHOLE")
}

func TestShellAdvisesRestartOnlyForRefusedLogin(t *testing.T) {
	s := startShellServer(t)
	s.Query(t, "CREATE USER cdc")
	for _, grant := range []string{
		"RELOAD, REPLICATION SLAVE ON *.*", "ALL ON *.*", "BACKUP_ADMIN ON *.*", "ALL ON mysql.*", "UPDATE ON mysql.user",
	} {
		r := s.shell(t, "", "-e", "GRANT "+grant+" TO cdc")
		if r.Err == nil || strings.Contains(r.Reported, "restart") || !strings.Contains(r.Reported, "docs/users.md#privileges") {
			t.Errorf("GRANT %s: %s", grant, r.Reported)
		}
	}
	s.refuses(t, "can only read", "GRANT RELOAD ON *.* TO cdc", "--replica")
	s.Query(t, "DROP USER `keelson-admin`@localhost")
	s.refuses(t, "kubectl mysql restart", "SELECT 1")
}

func TestShellMentionsHibernation(t *testing.T) {
	c := plugintest.Healthy()
	plugintest.SetCondition(c, mysqlv1.ConditionHibernated, metav1.ConditionTrue, "Hibernated", "")
	_, err := shellOptions{}.target(c, nil)
	plugintest.MustContain(t, fmt.Sprint(err), "spec.hibernate")
}

func TestShellReachesAReadReplica(t *testing.T) {
	c := plugintest.Healthy()
	name := naming.ReadReplica(c.Name, 0)
	c.Status.Instances, c.Status.ReadReplicas = nil, []mysqlv1.ReadReplicaStatus{{Name: name, Serving: true}}
	for _, args := range [][]string{nil, {name}} {
		got, err := shellOptions{replica: true}.target(c, args)
		if err != nil || got.pod != name || got.account != naming.AccountShellReader {
			t.Errorf("the target for %q is %+v, %v", args, got, err)
		}
	}
}

func TestShellAtAStandbyNamesThePrimarySite(t *testing.T) {
	for _, replica := range []bool{false, true} {
		target, err := shellOptions{replica: replica}.target(plugintest.StandbySite(), nil)
		plugintest.WantSame(t, err, nil)
		plugintest.MustContain(t, remedyFor("1290", target), "at the primary site")
	}
	plugintest.MustContain(t, remedyFor("1290", shellTarget{account: naming.AccountShellReader}), "without --replica")
}
