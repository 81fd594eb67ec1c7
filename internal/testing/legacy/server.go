// SPDX-License-Identifier: Apache-2.0

package legacy

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// User and Password are the account of an import.
const (
	User     = "importer"
	Password = "s0urce'pa$$ (word)"
)

// MinimalPrivileges are those that an import needs, and all that the imitation of a managed service grants.
const MinimalPrivileges = "SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES, REPLICATION SLAVE, REPLICATION CLIENT"

// Options describe a server.
type Options struct {
	// Bin is the directory with mysqld.
	Bin string
	// Host is the address to listen on. The default is 127.0.0.1.
	Host string
	// Privileges are those of User. The default is ALL.
	Privileges string
	// Flags follow the defaults, which enable row binlogs without GTIDs.
	Flags []string
	// Env has further environment variables, such as TZ.
	Env []string
}

// WithGTIDs returns the flags that enable GTIDs, and further ones.
func WithGTIDs(further ...string) []string {
	return append([]string{"--gtid-mode=ON", "--enforce-gtid-consistency=ON"}, further...)
}

// Server is a mysqld that is killed when its test ends.
type Server struct {
	Host, Socket, DataDir string
	Port                  int
	// DB is for root. Each call gets a new session, and may have several statements.
	DB *sql.DB

	exited <-chan struct{}
}

// Start initializes and starts a server.
func Start(t *testing.T, o Options) *Server {
	t.Helper()
	dir, err := os.MkdirTemp("", "klegacy") //nolint:usetesting // the path of a socket must be short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s := &Server{
		Host: cmp.Or(o.Host, "127.0.0.1"), Port: mysqld.FreePort(t), Socket: filepath.Join(dir, "s"), DataDir: filepath.Join(dir, "data"),
	}
	flags := []string{"--no-defaults", "--datadir=" + s.DataDir, "--innodb-flush-method=nosync", "--innodb-doublewrite=0"}
	if _, err := os.Stat(filepath.Join(o.Bin, "..", "lib", "plugin")); err == nil {
		// The build of 5.7 does not find its files.
		flags = append(flags, "--plugin-dir="+o.Bin+"/../lib/plugin", "--lc-messages-dir="+o.Bin+"/../share/mysql")
	}
	fixed := slices.DeleteFunc(slices.Clone(o.Flags), func(flag string) bool { return !strings.HasPrefix(flag, "--lower-case") })
	if out, err := mysqld.Command(t.Context(), o.Bin, slices.Concat(flags, fixed, []string{"--initialize-insecure"})...).CombinedOutput(); err != nil {
		t.Fatalf("initialize the source: %v\n%s", err, out)
	}
	cmd := mysqld.Command(context.WithoutCancel(t.Context()), o.Bin, slices.Concat(flags, []string{
		"--server-id=1", "--socket=" + s.Socket, "--port=" + strconv.Itoa(s.Port), "--bind-address=" + s.Host, "--loose-mysqlx=OFF",
		"--log-bin=binlog", "--skip-name-resolve", "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=2", "--event-scheduler=ON",
	}, o.Flags)...)
	cmd.Env = append(cmd.Environ(), o.Env...)
	s.run(t, cmd)
	s.Exec(t, "CREATE USER "+User+" IDENTIFIED BY ?; GRANT "+cmp.Or(o.Privileges, "ALL")+" ON *.* TO "+User, Password)
	return s
}

//nolint:forbidigo // a real server lives in real time
func (s *Server) run(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	var log bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = &log, &log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	config := mysql.NewConfig()
	config.User, config.Net, config.Addr, config.MultiStatements, config.InterpolateParams = "root", "unix", s.Socket, true, true
	connector, err := mysql.NewConnector(config)
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatalf("start the source: %v", err)
	}
	s.DB = sql.OpenDB(connector)
	s.DB.SetMaxIdleConns(0)
	exited := make(chan struct{})
	s.exited = exited
	go func() {
		defer close(exited)
		_ = cmd.Wait()
	}()
	t.Cleanup(func() {
		_, _ = cmd.Process.Kill(), s.DB.Close()
		<-exited
	})
	for deadline := time.After(2 * time.Minute); s.DB.PingContext(t.Context()) != nil; {
		select {
		case <-exited:
			t.Fatalf("the source exited:\n%s", &log)
		case <-deadline:
			t.Fatal("the source does not answer")
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// Stop shuts the server down cleanly, so that another one can open its data.
func (s *Server) Stop(t *testing.T) {
	t.Helper()
	s.Exec(t, "SHUTDOWN")
	<-s.exited
}

// Exec runs statements as root.
func (s *Server) Exec(t *testing.T, statements string, args ...any) {
	t.Helper()
	if _, err := s.DB.ExecContext(context.WithoutCancel(t.Context()), statements, args...); err != nil {
		t.Fatalf("%.200s: %v", statements, err)
	}
}

// Value returns the only value of a query. NULL becomes the empty string.
func (s *Server) Value(t *testing.T, query string, args ...any) string {
	t.Helper()
	var value sql.NullString
	if err := s.DB.QueryRowContext(t.Context(), query, args...).Scan(&value); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return value.String
}

// Sysbench runs oltp_write_only on four tables in the database shop, which have about that many MiB together.
func (s *Server) Sysbench(t *testing.T, mib int, args ...string) {
	t.Helper()
	const rowsPerMiB = 1100
	cmd := exec.CommandContext(t.Context(), "sysbench", append([]string{ //nolint:gosec // a test's own arguments
		"oltp_write_only", "--mysql-socket=" + s.Socket, "--mysql-user=root", "--mysql-db=shop", "--threads=4", "--tables=4",
		"--table-size=" + strconv.Itoa(mib*rowsPerMiB),
	}, args...)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("sysbench: %v\n%s", err, out)
	}
	s.Exec(t, "ANALYZE LOCAL TABLE shop.sbtest1, shop.sbtest2, shop.sbtest3, shop.sbtest4")
}
