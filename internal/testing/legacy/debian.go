// SPDX-License-Identifier: Apache-2.0

package legacy

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// Debian is a directory into which hack/unpack-debian has unpacked MariaDB, PHP and WordPress.
type Debian string

// find returns the first file that matches a pattern.
func (d Debian) find(t *testing.T, pattern string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(string(d), pattern))
	if err != nil || len(found) == 0 {
		t.Fatalf("%s has no %s (%v); remove it and run make import-sources", d, pattern, err)
	}
	return found[0]
}

// environment lets the programs find the libraries that the machine lacks.
func (d Debian) environment() []string {
	usr, _ := filepath.Glob(string(d) + "/usr/lib/*-linux-gnu") // the patterns are valid
	lib, _ := filepath.Glob(string(d) + "/lib/*-linux-gnu")
	return []string{"LD_LIBRARY_PATH=" + strings.Join(slices.Concat(usr, lib), ":")}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// StartMariaDB initializes and starts a MariaDB with row binlogs that listens on host.
func (d Debian) StartMariaDB(t *testing.T, host string) *Server {
	t.Helper()
	dir, err := os.MkdirTemp("", "klegacy") //nolint:usetesting // the path of a socket must be short
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s := &Server{Host: host, Port: mysqld.FreePort(t), Socket: filepath.Join(dir, "s"), DataDir: dir}
	tables := d.find(t, "usr/share/m*/m*_system_tables.sql")
	command := func(flags ...string) *exec.Cmd {
		cmd := mysqld.Command(context.WithoutCancel(t.Context()), d.find(t, "usr/sbin"), append([]string{
			"--no-defaults", "--datadir=" + dir, "--lc-messages-dir=" + filepath.Dir(tables), "--innodb-log-file-size=8M",
		}, flags...)...)
		cmd.Path, cmd.Env = d.find(t, "usr/sbin/mariadbd"), d.environment()
		return cmd
	}
	script := bytes.NewBufferString("CREATE DATABASE mysql;\nUSE mysql;\n")
	for _, file := range []string{tables, d.find(t, "usr/share/m*/m*_system_tables_data.sql")} {
		text, err := os.ReadFile(filepath.Clean(file))
		must(t, err)
		script.Write(text)
	}
	bootstrap := command("--bootstrap")
	bootstrap.Stdin = script
	if out, err := bootstrap.CombinedOutput(); err != nil {
		t.Fatalf("initialize MariaDB: %v\n%s", err, out)
	}
	s.run(t, command("--server-id=1", "--socket="+s.Socket, "--port="+strconv.Itoa(s.Port), "--bind-address="+host,
		"--log-bin=binlog", "--binlog-format=ROW", "--skip-name-resolve"))
	s.Exec(t, "GRANT ALL ON *.* TO "+User+" IDENTIFIED BY ?", Password)
	return s
}
