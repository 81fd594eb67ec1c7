// SPDX-License-Identifier: Apache-2.0

package room

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func fakeContainer(t *testing.T, limitMiB, usedMiB int64) cgroup.Dir {
	t.Helper()
	dir := t.TempDir()
	for name, content := range map[string]string{"memory.max": fmt.Sprint(limitMiB * miB), "memory.stat": fmt.Sprintf("anon %d\n", usedMiB*miB)} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return cgroup.Dir(dir)
}

func jobServerWithWideTables(t *testing.T) *sql.DB {
	t.Helper()
	programs, datadir := tempserver.Programs{Dir: mysqld.Bin(t)}, filepath.Join(t.TempDir(), "data")
	if err := programs.Initialize(t.Context(), datadir); err != nil {
		t.Fatal(err)
	}
	server, err := programs.Start(t.Context(), datadir, "--innodb-buffer-pool-size=256M", "--innodb-buffer-pool-chunk-size=32M")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Kill)
	var columns strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&columns, ", c%d TINYINT", i)
	}
	statements := []string{"CREATE DATABASE a"}
	for i := range 15 {
		statements = append(statements, fmt.Sprintf("CREATE TABLE a.t%d (id INT PRIMARY KEY%s)", i, &columns))
	}
	for _, statement := range statements {
		if _, err := server.DB.ExecContext(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	return server.DB
}

func TestRestoreJobMakesRoomOrNamesEachLowLimit(t *testing.T) {
	db := jobServerWithWideTables(t)
	if err := PrepareRestore(t.Context(), db, fakeContainer(t, 512, 340), giB); err != nil {
		t.Fatal(err)
	}
	if m, err := readMemory(t.Context(), db, ""); err != nil || m.pool >= 256*miB || m.resizing {
		t.Errorf("got %+v, %v, want a smaller pool", m, err)
	}

	err := PrepareRestore(t.Context(), db, fakeContainer(t, 256, 256), 256*miB)
	shortage, _ := errors.AsType[ShortageError](err)
	for _, want := range []string{"limit of the cluster to 512Mi", "on the restore Job", "spec.backup.resources to 512Mi"} {
		if !shortage.Lasting || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want a lasting shortage with %q", err, want)
		}
	}
}
