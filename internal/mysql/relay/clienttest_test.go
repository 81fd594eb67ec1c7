// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package relay

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/testing/plain"
)

// intended has the tests of mysql_client_test that pass only without the relay, with the reason.
var intended = map[string]string{
	"test_wl12475":                  "it requires compression",
	"test_wl13510":                  "it requires compression",
	"test_wl13510_multi_statements": "it requires compression",
	"test_wl13075":                  "it expects the server's TLS settings to end the resumption of sessions",
	"test_wl14839":                  "it expects the server to see the client's SNI name",
}

// clientTest writes a script like the suite's mysqltest, which has the libraries, and returns its path.
func clientTest(t *testing.T) string {
	t.Helper()
	script, err := os.ReadFile(filepath.Join(os.Getenv(plain.EnvSuite), "mysqltest")) //nolint:forbidigo // set by the make target
	if err != nil {
		t.Fatalf("run this with make test-relay: %v", err)
	}
	path := filepath.Join(t.TempDir(), "mysql_client_test")
	script = regexp.MustCompile(`bin/mysqltest'.*`).ReplaceAll(script, []byte(`bin/mysql_client_test' --no-defaults "$$@"`))
	must(t, os.WriteFile(path, script, 0o700))
	return path
}

// Each side has a server of its own, because some tests leave settings and accounts behind.
func TestRelayPassesTheClientTests(t *testing.T) {
	program, dir := clientTest(t), t.TempDir()
	start := func() *legacy.Server {
		s := legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t), Flags: []string{"--skip-log-bin", "--local-infile"}})
		s.Exec(t, "CREATE DATABASE test; CREATE USER root; GRANT ALL ON *.* TO root WITH GRANT OPTION")
		return s
	}
	run := func(on *instance, arguments ...string) (string, error) {
		ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
		defer cancel()
		host, port, _ := net.SplitHostPort(on.address)
		cmd := exec.CommandContext(ctx, program, append([]string{"--host=" + host, "--port=" + port, "--user=root", "--vardir=" + dir}, arguments...)...)
		cmd.Dir, cmd.Env = dir, []string{"MYSQL_TMP_DIR=" + dir, "MYSQL_UNIX_PORT=" + filepath.Join(dir, "none")}
		output, err := cmd.CombinedOutput()
		return string(output), err
	}
	direct, r := instanceOf(t, start()), startRouter(t, start())
	list, _ := run(direct, "--show-tests") // the count below shows a failure
	passed := 0
	for _, name := range regexp.MustCompile(`(?m)^ *(\w+)$`).FindAllString(list, -1) {
		name = strings.TrimSpace(name)
		_, errDirect := run(direct, name)
		output, err := run(r.front, name)
		switch {
		case errDirect != nil:
			t.Logf("%s fails without the relay", name)
		case (err != nil) != (intended[name] != ""):
			t.Errorf("%s: %v\n%s", name, err, output[max(len(output)-500, 0):])
		case err == nil:
			passed++
		}
	}
	if t.Logf("%d tests pass on both", passed); passed < 250 {
		t.Errorf("too few tests have run:\n%s", list)
	}
}
