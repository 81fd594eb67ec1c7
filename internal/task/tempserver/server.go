// SPDX-License-Identifier: Apache-2.0

package tempserver

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

const (
	pollInterval = 25 * time.Millisecond
	// unlogged keeps the init file from creating a GTID on a server that is started with a binlog for crash recovery.
	unlogged = "SET SESSION sql_log_bin = 0;\n"
)

// Server is a running temporary mysqld. Its administrator is naming.AccountManager with a random password; an instance
// resets that password when it starts on the data.
type Server struct {
	DB       *sql.DB
	Socket   string
	Password string

	cmd    *exec.Cmd
	output *Output
	exited chan struct{}
	runDir string
	// binlogs is empty unless the start was guarded.
	binlogs string
}

// flags are common to all temporary servers. They log nothing of their own, so they create no GTID, and they run no
// events.
func flags(datadir, runDir string) []string {
	return []string{
		"--no-defaults", "--datadir=" + datadir, "--tmpdir=" + filepath.Dir(datadir),
		"--socket=" + filepath.Join(runDir, "mysqld.sock"), "--pid-file=" + filepath.Join(runDir, "mysqld.pid"),
		"--init-file=" + filepath.Join(runDir, "init.sql"), "--secure-file-priv=NULL", "--skip-log-bin",
		"--auto-generate-certs=OFF", "--caching-sha2-password-auto-generate-rsa-keys=OFF",
		"--loose-sha256-password-auto-generate-rsa-keys=OFF", "--event-scheduler=OFF", "--persisted-globals-load=OFF",
		"--innodb-use-native-aio=OFF", "--innodb-read-io-threads=4", "--innodb-buffer-pool-size=64M", "--innodb-log-buffer-size=16M",
		"--innodb-buffer-pool-dump-at-shutdown=OFF", "--innodb-buffer-pool-load-at-startup=OFF",
		// The files have just been written, or are read next. O_DIRECT would wait for the disk in both directions.
		"--innodb-flush-method=fsync",
		"--max-connections=40", "--table-open-cache=800", "--table-definition-cache=800",
	}
}

func serverFlags() []string {
	return append([]string{
		"--skip-networking", "--mysqlx=OFF", "--skip-name-resolve", "--gtid-mode=ON", "--enforce-gtid-consistency=ON",
		"--skip-replica-start", "--relay-log=relay", "--relay-log-index=relay.index",
	}, mycnf.OverrideFlags()...)
}

func prepareRunDir(statements string) (string, error) {
	// Not below the data directory: a socket path is limited to 107 bytes.
	runDir, err := os.MkdirTemp("", "mysqld")
	if err != nil {
		return "", fmt.Errorf("create directory for the temporary mysqld: %w", err)
	}
	return runDir, os.WriteFile(filepath.Join(runDir, "init.sql"), []byte(statements), 0o600)
}

func (p Programs) mysqld(ctx context.Context, args []string) (*exec.Cmd, *Output) {
	if os.Geteuid() == 0 {
		args = append(args, "--user=root")
	}
	cmd, output := p.Command(ctx, "mysqld", args...)
	cmd.Env = append(mycnf.AllocatorEnvironment(runtime.GOMAXPROCS(0), cgroup.Container.MemoryLimit()), cmd.Environ()...)
	return cmd, output
}

// Initialize creates an empty data directory without a root account.
func (p Programs) Initialize(ctx context.Context, datadir string, extra ...string) error {
	runDir, err := prepareRunDir("DROP USER IF EXISTS 'root'@'localhost';\n")
	if err != nil {
		return err
	}
	cmd, output := p.mysqld(ctx, slices.Concat(flags(datadir, runDir), []string{"--initialize-insecure"}, extra))
	if err = cmd.Run(); err != nil {
		err = output.Explain("initialize a temporary mysqld", err)
	}
	return errors.Join(err, os.RemoveAll(runDir))
}

// Login returns the settings for sessions of the administrator. They create no GTID, even if the server has a binlog.
func (s *Server) Login() *driver.Config {
	config := driver.NewConfig()
	config.Net, config.Addr, config.User, config.Passwd = "unix", s.Socket, naming.AccountManager, s.Password
	if s.binlogs != "" {
		config.Params = map[string]string{"sql_log_bin": "0"}
	}
	return config
}

// Start starts mysqld and waits until it accepts connections. Later flags override the defaults. The caller must call
// Stop or Kill; the server is also killed when ctx ends.
func (p Programs) Start(ctx context.Context, datadir string, extra ...string) (*Server, error) {
	s := &Server{Password: rand.Text(), exited: make(chan struct{})}
	var err error
	if s.runDir, err = prepareRunDir(unlogged + mysql.AdminFile(naming.AccountManager, s.Password)); err != nil {
		return nil, err
	}
	s.Socket = filepath.Join(s.runDir, "mysqld.sock")
	args := slices.Concat(flags(datadir, s.runDir), serverFlags(), extra)
	guard, err := p.guardXA(ctx, datadir)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(s.runDir))
	}
	if guard != nil {
		args, s.binlogs = append(args, guard.flags()...), binlogDir(datadir)
	}
	config := s.Login()
	config.InterpolateParams, config.Logger = true, &driver.NopLogger{}
	connector, err := driver.NewConnector(config)
	if err != nil {
		return nil, fmt.Errorf("configure connection: %w", err)
	}
	s.DB = sql.OpenDB(connector)
	s.cmd, s.output = p.mysqld(ctx, args)
	if err := s.cmd.Start(); err != nil {
		return nil, errors.Join(fmt.Errorf("start a temporary mysqld: %w", err), s.DB.Close(), os.RemoveAll(s.runDir))
	}
	go func() {
		defer close(s.exited)
		_ = s.cmd.Wait() // ProcessState has the result
	}()
	if err = s.await(ctx); err == nil && guard != nil {
		err = guard.finish(ctx, s.DB)
	}
	if err != nil {
		s.Kill()
		return nil, err
	}
	return s, nil
}

// await has no deadline, because crash recovery takes longer for more data. The watchdog of the task ends a hang.
func (s *Server) await(ctx context.Context) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		err := s.DB.PingContext(ctx)
		if _, refused := errors.AsType[*driver.MySQLError](err); refused {
			return s.output.Explain("log in to the temporary mysqld", err)
		}
		if err == nil {
			return nil
		}
		select {
		case <-s.exited:
			return s.ExitError()
		case <-ctx.Done():
			return s.output.Explain("wait for the temporary mysqld", context.Cause(ctx))
		case <-tick.C:
		}
	}
}

// Exited is closed when mysqld has exited.
func (s *Server) Exited() <-chan struct{} { return s.exited }

// ExitError describes the exit of mysqld. It may be called only after Exited is closed.
func (s *Server) ExitError() error {
	return s.output.Explain("the temporary mysqld exited", errors.New(s.cmd.ProcessState.String()))
}

// Stop shuts mysqld down cleanly.
func (s *Server) Stop(ctx context.Context) error {
	defer s.Kill()
	// An open session delays the shutdown by two seconds.
	if err := errors.Join(s.DB.Close(), s.cmd.Process.Signal(syscall.SIGTERM)); err != nil {
		return fmt.Errorf("stop the temporary mysqld: %w", err)
	}
	select {
	case <-ctx.Done():
		return s.output.Explain("stop the temporary mysqld", context.Cause(ctx))
	case <-s.exited:
	}
	if !s.cmd.ProcessState.Success() {
		return s.ExitError()
	}
	return nil
}

// Kill ends mysqld at once. It may be called again, and after Stop.
func (s *Server) Kill() {
	_ = s.cmd.Process.Kill() // it may have exited already
	<-s.exited
	_ = s.DB.Close()
	_ = errors.Join(os.RemoveAll(s.runDir), os.RemoveAll(s.binlogs))
}

// Abandon kills mysqld after an error. If the connection was lost, it adds the end of the log, which has the cause of a
// crash.
func (s *Server) Abandon(cause error) error {
	s.Kill()
	if failed, ok := errors.AsType[*net.OpError](cause); ok && failed.Net == "unix" || errors.Is(cause, driver.ErrInvalidConn) {
		return s.output.Explain("the temporary mysqld exited", cause)
	}
	return cause
}

// Executed returns gtid_executed.
func (s *Server) Executed(ctx context.Context) (gtid.Set, error) {
	var text string
	if err := s.DB.QueryRowContext(ctx, `SELECT @@GLOBAL.gtid_executed`).Scan(&text); err != nil {
		return gtid.Set{}, fmt.Errorf("read gtid_executed of the temporary mysqld: %w", err)
	}
	return gtid.Parse(text)
}
