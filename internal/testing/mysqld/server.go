// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// startDeadline is long, because other tests share the machine and a server that cannot start exits anyway.
const startDeadline = 2 * time.Minute

// Server is a mysqld that is stopped when its test ends.
type Server struct {
	Socket string

	bin   string
	cmd   *exec.Cmd
	log   *bytes.Buffer
	ended chan struct{}
}

// Initialize runs mysqld with the given arguments to initialize a data directory.
func Initialize(t *testing.T, args ...string) {
	t.Helper()
	out, err := Command(t.Context(), Bin(t), args...).CombinedOutput()
	if err != nil {
		t.Fatalf("initialize datadir: %v\n%s", err, out)
	}
}

// Start runs mysqld with the given arguments and waits until it responds on socket, which the arguments must name.
func Start(t *testing.T, socket string, args ...string) *Server {
	t.Helper()
	return StartIn(t, "", socket, args...)
}

// StartIn is Start in a cgroup, which is charged with all of the server's memory.
func StartIn(t *testing.T, cgroup, socket string, args ...string) *Server {
	t.Helper()
	s := &Server{Socket: socket, bin: Bin(t), log: &bytes.Buffer{}, ended: make(chan struct{})}
	// The test's context is canceled before the cleanup, which stops mysqld gracefully.
	s.cmd = Command(context.WithoutCancel(t.Context()), s.bin, args...)
	if cgroup != "" {
		s.cmd.Path, s.cmd.Args = "/bin/sh", append([]string{"sh", "-c", `echo 0 >"$0/cgroup.procs" && exec "$@"`, cgroup}, s.cmd.Args...)
	}
	s.cmd.Stdout, s.cmd.Stderr = s.log, s.log
	// Kill the server if the test process dies.
	s.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := s.cmd.Start(); err != nil {
		t.Fatalf("start mysqld: %v", err)
	}
	go func() {
		defer close(s.ended)
		_ = s.cmd.Wait()
	}()
	t.Cleanup(func() { s.Stop(t) })
	s.await(t)
	return s
}

// StartBare initializes a server in a temporary directory and starts it with only a socket and these flags.
func StartBare(t *testing.T, flags ...string) *Server {
	t.Helper()
	// Not t.TempDir: the path of a socket may have at most 107 characters.
	dir, err := os.MkdirTemp("", "kmy") //nolint:usetesting // see above
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	data, socket := "--datadir="+filepath.Join(dir, "data"), filepath.Join(dir, "s")
	Initialize(t, "--no-defaults", "--initialize-insecure", data, "--skip-log-bin")
	return Start(t, socket, append([]string{
		"--no-defaults", data, "--socket=" + socket, "--pid-file=" + filepath.Join(dir, "pid"),
		"--skip-networking", "--mysqlx=OFF", "--skip-log-bin", "--innodb-buffer-pool-size=64M",
	}, flags...)...)
}

func (s *Server) await(t *testing.T) {
	t.Helper()
	deadline := time.NewTimer(startDeadline) //nolint:forbidigo // a real server lives in real time
	defer deadline.Stop()
	again := time.NewTicker(50 * time.Millisecond) //nolint:forbidigo // a real server lives in real time
	defer again.Stop()
	for {
		select {
		case <-s.ended:
			t.Fatalf("mysqld exited during startup:\n%s", s.log)
		case <-deadline.C:
			t.Fatalf("mysqld does not answer on %s", s.Socket)
		case <-again.C:
		}
		if _, err := s.client(t.Context(), "SELECT 1").Output(); err == nil {
			return
		}
	}
}

// Client runs SQL with the mysql client and the given connection options, and returns its combined output.
func (s *Server) Client(t *testing.T, sql string, options ...string) (string, error) {
	t.Helper()
	args := append([]string{"--no-defaults", "--batch", "--raw", "--skip-column-names"}, options...)
	cmd := exec.CommandContext(t.Context(), filepath.Join(s.bin, "mysql"), args...) //nolint:gosec // a test's own mysql
	cmd.Stdin = strings.NewReader(sql)
	out, err := cmd.CombinedOutput()
	return strings.TrimSuffix(string(out), "\n"), err
}

// Binlog decodes a binlog file with mysqlbinlog and streams the text, which is larger than the file. The error
// includes its standard error.
func Binlog(t *testing.T, path string, text io.Writer) error {
	t.Helper()
	var complaints bytes.Buffer
	cmd := exec.CommandContext(t.Context(), filepath.Join(Bin(t), "mysqlbinlog"), "--no-defaults", path) //nolint:gosec // a test's own file
	cmd.Stdout, cmd.Stderr = text, &complaints
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("mysqlbinlog %s: %w\n%s", path, err, &complaints)
	}
	return nil
}

// usedPorts holds the ports that FreePort has returned.
var usedPorts sync.Map //nolint:gochecknoglobals // shared by the parallel tests of a package

// FreePort returns an unused loopback TCP port, never the same one twice. It is below the kernel's ephemeral range,
// where a port that is free now could be taken by the time mysqld starts.
func FreePort(t *testing.T) int {
	t.Helper()
	const lowest, highest, tries = 12000, 32000, 100
	for range tries {
		port := lowest + rand.IntN(highest-lowest) //nolint:gosec // no secret
		if _, taken := usedPorts.LoadOrStore(port, true); taken {
			continue
		}
		if listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port))); err == nil {
			_ = listener.Close()
			return port
		}
	}
	t.Fatal("found no free port on 127.0.0.1")
	return 0
}

// Query runs SQL as root@localhost and returns one line per row, with tab-separated columns.
func (s *Server) Query(t *testing.T, sql string) string {
	t.Helper()
	out, err := s.client(t.Context(), Dialect(t, sql)).Output()
	if err != nil {
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			t.Fatalf("query: %v: %s", err, exit.Stderr)
		}
		t.Fatalf("query: %v", err)
	}
	return strings.TrimSuffix(string(out), "\n")
}

func (s *Server) client(ctx context.Context, sql string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(s.bin, "mysql"), //nolint:gosec // a test's own mysql
		"--no-defaults", "--user=root", "--socket="+s.Socket, "--batch", "--raw", "--skip-column-names")
	cmd.Stdin = strings.NewReader(sql)
	return cmd
}

// Stop stops mysqld gracefully. It may be called more than once.
func (s *Server) Stop(t *testing.T) {
	t.Helper()
	select {
	case <-s.ended:
		return
	default:
	}
	if err := s.cmd.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		t.Errorf("stop mysqld: %v", err)
	}
	<-s.ended
}

// Kill sends SIGKILL to mysqld and waits for it to exit.
func (s *Server) Kill(t *testing.T) {
	t.Helper()
	if err := s.cmd.Process.Kill(); err != nil {
		t.Fatalf("kill mysqld: %v", err)
	}
	<-s.ended
}

// Log returns what mysqld wrote; valid after Stop.
func (s *Server) Log() string { return s.log.String() }

// ResidentMiB returns the largest resident memory that mysqld had.
func (s *Server) ResidentMiB(t *testing.T) int {
	t.Helper()
	text, err := os.ReadFile("/proc/" + strconv.Itoa(s.cmd.Process.Pid) + "/status")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "VmHWM:")
	fields := strings.Fields(rest)
	if len(fields) == 0 {
		t.Fatal("the kernel reports no VmHWM")
	}
	kib, err := strconv.Atoi(fields[0])
	if err != nil {
		t.Fatal(err)
	}
	return kib / 1024
}

// StartAgain starts a server that has exited, with the same arguments.
func (s *Server) StartAgain(t *testing.T) *Server {
	t.Helper()
	return Start(t, s.Socket, s.cmd.Args[1:]...)
}
