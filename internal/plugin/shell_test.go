// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// runTool runs a command line with the Exec and OpenLog of tool, against a fake API server that holds the cluster.
func runTool(t *testing.T, tool Tool, c *mysqlv1.MySQLCluster, input io.Reader, args ...string) ran {
	t.Helper()
	tool.ReadMetrics = noMetrics
	scheme, err := newScheme()
	if err != nil {
		t.Fatal(err)
	}
	var stdout, stderr bytes.Buffer
	tool.Streams = genericiooptions.IOStreams{In: input, Out: &stdout, ErrOut: &stderr}
	if tool.Clock == nil {
		tool.Clock = stillClock{}
	}
	tool.Connect = func(genericclioptions.RESTClientGetter, genericiooptions.IOStreams) (client.Client, error) {
		return fake.NewClientBuilder().WithScheme(scheme).WithObjects(c).Build(), nil
	}
	command := tool.Command()
	command.SetArgs(append(args, "--namespace", "shop"))
	err = command.ExecuteContext(t.Context())
	return ran{out: stdout.String(), reported: stderr.String(), err: err}
}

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
		"fenced":           {change: func(s *mysqlv1.MySQLClusterStatus) { s.Instances[0].State = stateFenced }, want: "is fenced"},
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
			c := healthy()
			if test.change != nil {
				test.change(&c.Status)
			}
			target, err := test.o.target(c, test.args)
			got := target.pod.Name + " " + target.account
			if err != nil {
				got = err.Error()
			}
			mustContain(t, got, test.want)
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
		tool := Tool{Exec: func(_ context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p Process) error {
			consume(p.In)
			return nil
		}}
		mustContain(t, runTool(t, tool, healthy(), iotest.ErrReader(errors.New("disk failed")), "shell", "orders").reported, want)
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
			tool := Tool{Exec: func(ctx context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p Process) error {
				_, _ = io.WriteString(p.ErrOut, printed)
				ctx, cancel := context.WithTimeout(ctx, time.Hour)
				defer cancel()
				<-ctx.Done()
				return ctx.Err()
			}}
			mustContain(t, runTool(t, tool, healthy(), strings.NewReader("DO 1"), "shell", "orders").reported, want)
		})
	}
}

// shellServer is a real mysqld with the operator's accounts. The plugin's commands run on this machine.
type shellServer struct {
	*mysqld.Server
	tool     Tool
	accounts string
	// local replaces the paths of a pod with those of this machine.
	local *strings.Replacer
}

func startShellServer(t *testing.T, flags ...string) shellServer {
	t.Helper()
	const password = `s3cret '"$x`
	flags = append(flags, "--server-id=1", "--log-bin=binlog", "--gtid-mode=ON", "--enforce-gtid-consistency=ON",
		"--log-bin-trust-function-creators=ON")
	s := shellServer{Server: mysqld.StartBare(t, flags...)}
	s.accounts = mysql.InitFile(mysql.Accounts{
		ManagerUser: naming.AccountManager, ManagerPassword: password, CloneUser: naming.AccountClone, CatchupUser: naming.AccountCatchup,
		ShellUser: naming.AccountShell, ShellReader: naming.AccountShellReader,
	})
	s.Query(t, s.accounts)
	s.Query(t, "CREATE DATABASE app")
	secrets := t.TempDir()
	if err := os.WriteFile(filepath.Join(secrets, naming.KeyManagerPassword), []byte(password), 0o600); err != nil {
		t.Fatal(err)
	}
	s.local = strings.NewReplacer(naming.PathInternal, secrets, naming.PathRun+"/"+naming.FileSocket, s.Socket)
	s.tool.Exec = func(ctx context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p Process) error {
		var args []string
		for _, arg := range p.Command {
			if strings.Contains(arg, "s3cret") {
				t.Errorf("a password is on the command line: %s", arg)
			}
			args = append(args, s.local.Replace(arg))
		}
		cmd := exec.CommandContext(ctx, args[0], args[1:]...)
		cmd.Env = []string{"PATH=" + mysqld.Bin(t) + ":/usr/bin:/bin"}
		cmd.Stdin, cmd.Stdout, cmd.Stderr = p.In, p.Out, p.ErrOut
		return cmd.Run()
	}
	return s
}

func (s shellServer) shell(t *testing.T, input string, args ...string) ran {
	t.Helper()
	return runTool(t, s.tool, healthy(), strings.NewReader(input), append([]string{"shell", "orders", "-N"}, args...)...)
}

func (s shellServer) succeeds(t *testing.T, input string, args ...string) ran {
	t.Helper()
	r := s.shell(t, input, args...)
	if r.err != nil {
		t.Fatalf("shell %q: %s", args, r.reported)
	}
	return r
}

// refuses checks that the shell fails with a message and commits nothing.
func (s shellServer) refuses(t *testing.T, want, input string, args ...string) {
	t.Helper()
	const state = "SELECT @@gtid_executed, @@gtid_purged; SHOW DATABASES; SHOW TABLES FROM app"
	before := s.Query(t, state)
	r := s.shell(t, input, args...)
	if after := s.Query(t, state); r.err == nil || after != before {
		t.Errorf("shell %q returned %v and changed the server from %q to %q", args, r.err, before, after)
	}
	mustContain(t, r.reported, want)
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
		if r.out != "app\t1\n" {
			t.Errorf("the output is %q", r.out)
		}
	})
	t.Run("stores text exactly or not at all", func(t *testing.T) { storesTextExactlyOrNotAtAll(t, s) })
	t.Run("runs no statement that was cut off", func(t *testing.T) { runsNoStatementThatWasCutOff(t, s) })
	t.Run("loads a dump with GTIDs only through the binlog", func(t *testing.T) { loadsDump(t, s) })
	t.Run("cannot bypass replication", func(t *testing.T) {
		for _, statement := range []string{
			"SET sql_log_bin = 0", "SET GLOBAL gtid_purged = '+" + source + ":1'", "SET gtid_next = '" + source + ":1'",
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
		s.Query(t, "SET GLOBAL partial_revokes = 1, GLOBAL max_prepared_stmt_count = 0; DROP USER `keelson-admin`@localhost;"+s.accounts)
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
		cut.tool.Exec = func(ctx context.Context, flags genericclioptions.RESTClientGetter, pod types.NamespacedName, p Process) error {
			p.In = io.LimitReader(p.In, length)
			return s.tool.Exec(ctx, flags, pod, p)
		}
		if r := cut.shell(t, statement); r.err == nil || s.Query(t, "TABLE app.kept") != "1" {
			t.Fatalf("%q ran; the shell returned %v", statement[:length], r.err)
		}
	}
	s.succeeds(t, statement)
}

func TestShellSaysWhatAnInterruptionLeaves(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	s := session{Tool: Tool{Clock: stillClock{}, Exec: func(context.Context, genericclioptions.RESTClientGetter, types.NamespacedName, Process) error {
		interrupt()
		return ctx.Err()
	}}}
	err := s.runStatements(ctx, shellTarget{pod: types.NamespacedName{Name: "orders-0"}}, strings.NewReader("DO 1"), nil)
	mustContain(t, fmt.Sprint(err), "orders-0 may still run the complete statements")
}

func loadsDump(t *testing.T, s shellServer) {
	t.Helper()
	s.Query(t, `SET GLOBAL gtid_purged = '+`+source+`:7-9'; CREATE DATABASE shop; USE shop; CREATE USER old@localhost;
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
	mustContain(t, s.succeeds(t, dump, "--skip-gtids").reported, "does not exist: old@localhost.")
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
	mustContain(t, r.reported, `line 2: "article" from MyISAM to InnoDB`)
	mustContain(t, r.reported, `"totals" from MEMORY to InnoDB`)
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
		if r.err == nil || strings.Contains(r.reported, "restart") || !strings.Contains(r.reported, "docs/users.md#privileges") {
			t.Errorf("GRANT %s: %s", grant, r.reported)
		}
	}
	s.refuses(t, "can only read", "GRANT RELOAD ON *.* TO cdc", "--replica")
	s.Query(t, "DROP USER `keelson-admin`@localhost")
	s.refuses(t, "kubectl mysql restart", "SELECT 1")
}
