// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestSnapshotStopsWritersOnlyBriefly(t *testing.T) {
	from := legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t), Privileges: legacy.MinimalPrivileges + ", RELOAD, PROCESS"})
	s, err := Connect(t.Context(), task.External{Host: from.Host, Port: from.Port, SSLMode: "PREFERRED"}, Credentials{user: legacy.User, password: legacy.Password})
	must(t, err)
	defer func() { _ = s.DB.Close() }()
	listed := make([]check.Table, 100_000)
	for i := range listed {
		listed[i] = check.Table{Database: "d", Name: fmt.Sprint("t", i), Engine: "InnoDB"}
	}
	t.Run("many tables get only the global lock", func(t *testing.T) {
		snapshot, err := s.SnapshotJoined(t.Context(), listed) // LOCK TABLES would fail, because they do not exist
		must(t, err)
		snapshot.Close()
		if got := lockTime(listed, LockGlobal); got != check.BriefLock {
			t.Errorf("an attempt may take %s", got)
		}
		for attempt, want := range []Lock{LockGlobal, LockRead, LockWrite} {
			many, few := s.ChooseLock(t.Context(), listed, attempt), s.ChooseLock(t.Context(), listed[:3000], attempt)
			if many != LockGlobal || few != want {
				t.Errorf("attempt %d uses lock %d for many tables and %d for few", attempt, many, few)
			}
		}
	})
	t.Run("released sessions are reused, and keep no locks or settings", func(t *testing.T) {
		from.Exec(t, "CREATE DATABASE r; CREATE TABLE r.a (id INT); CREATE TABLE r.b (id INT) ENGINE = MyISAM")
		both := []check.Table{{Database: "r", Name: "a", Engine: "InnoDB"}, {Database: "r", Name: "b", Engine: "MyISAM"}}
		sessions := map[string]bool{}
		for n := range 10 {
			snapshot, err := s.Snapshot(t.Context(), both, Lock(n%3), 1)
			must(t, err)
			for _, table := range both {
				row, err := tables.QueryRow(t.Context(), snapshot.Reader(table), "SELECT CONNECTION_ID(), COUNT(*) FROM "+table.String())
				must(t, err)
				if sessions[row[0]] = true; row[1] != fmt.Sprint(n) {
					t.Errorf("snapshot %d shows %s rows in %s", n, row[1], table)
				}
			}
			snapshot.Release(t.Context())
			snapshot.Close()
			from.Exec(t, "SET lock_wait_timeout = 1; LOCK TABLES r.a WRITE; LOCK TABLES r.b WRITE; UNLOCK TABLES")
			from.Exec(t, "INSERT INTO r.a VALUES ()")
			from.Exec(t, "INSERT INTO r.b VALUES ()")
		}
		patient := from.Value(t, "SELECT COUNT(*) FROM performance_schema.variables_by_thread WHERE VARIABLE_NAME = 'lock_wait_timeout' AND VARIABLE_VALUE = '300'")
		if len(sessions) > 5 || patient != "0" {
			t.Errorf("the snapshots used %d sessions, of which %s would wait long for a lock", len(sessions), patient)
		}
	})
	t.Run("an attempt also ends on the server", func(t *testing.T) {
		busy := listed[:10]
		for _, table := range busy {
			from.Exec(t, "CREATE DATABASE IF NOT EXISTS d; CREATE TABLE "+table.String()+" (id INT)")
		}
		for i, table := range busy { // each wait is shorter than lock_wait_timeout
			conn, err := from.DB.Conn(t.Context())
			must(t, err)
			must(t, tables.Exec(t.Context(), conn, "BEGIN", "DELETE FROM "+table.String()))
			time.AfterFunc(time.Duration(i+1)*700*time.Millisecond, func() { tables.Discard(conn) })
		}
		if _, err := s.Snapshot(t.Context(), busy, LockRead, 1); !errors.Is(err, ErrBusy) {
			t.Fatalf("the snapshot gives %v", err)
		}
		if from.Value(t, "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'LOCK TABLES%' AND COMMAND <> 'Killed'") != "0" {
			t.Error("the server is still locking tables")
		}
	})
	t.Run("the remedy for a timeout permits locks by name", func(t *testing.T) {
		err := explainTimeout(context.DeadlineExceeded, listed, LockGlobal)
		if !errors.Is(err, ErrBusy) || !strings.Contains(err.Error(), "revoke RELOAD") {
			t.Errorf("the timeout gives %v", err)
		}
		from.Exec(t, "REVOKE RELOAD ON *.* FROM "+legacy.User)
		if s.ChooseLock(t.Context(), listed, 0) != LockRead || s.needsGlobalLock(t.Context(), listed) {
			t.Error("locks by name are still refused")
		}
	})
}
