// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"crypto/rand"
	"sync/atomic"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

var attachments = task.Object{Database: "mail", Table: "attachments", AsTable: "restored"}

// storeAttachments inserts rows as an application does: with one session and a prepared statement.
func storeAttachments(t *testing.T, s *mysqld.Server) {
	t.Helper()
	s.Query(t, "CREATE DATABASE mail; CREATE TABLE mail.attachments (id INT PRIMARY KEY, body LONGBLOB)")
	insert, err := open(t, s, "root", "").PrepareContext(t.Context(), "INSERT INTO mail.attachments VALUES (?, ?)")
	must(t, err)
	defer func() { _ = insert.Close() }()
	for id, size := range []int{10 << 20, 15 << 20, 12 << 20, 14 << 20, 100, 700 << 10, 11 << 20} {
		body := make([]byte, size)
		_, _ = rand.Read(body)
		_, err = insert.ExecContext(t.Context(), id, body)
		must(t, err)
	}
}

func TestRestoreOfLargeRowsSparesThePrimary(t *testing.T) {
	t.Parallel()
	start := func() *mysqld.Server {
		return startServer(t, "--innodb-doublewrite=OFF", "--innodb-buffer-pool-size=16M", "--innodb-log-buffer-size=4M")
	}
	e := &env{source: start(), target: start()}
	sourceBefore, targetBefore := e.source.ResidentMiB(t), e.target.ResidentMiB(t)
	storeAttachments(t, e.source)
	application := e.source.ResidentMiB(t) - sourceBefore
	e.restore(t, attachments)
	restore := e.target.ResidentMiB(t) - targetBefore
	t.Logf("the peak memory of mysqld grew by %d MiB for the application, and by %d MiB for the restore", application, restore)
	if restore > application*5/4 {
		t.Error("the restore needs more memory than the application")
	}
	e.comparesByDigest(t)
	e.stopsAtMemoryLimit(t)
	e.stopsAfterTwoCrashes(t)
}

// comparesByDigest checks the comparison of an import, which has the server hash large values.
func (e *env) comparesByDigest(t *testing.T) {
	t.Helper()
	sum := func(s *mysqld.Server, name string) tables.Checksum {
		db := open(t, s, "root", "")
		table, err := tables.Describe(t.Context(), db, tables.Name{Database: "mail", Table: name})
		must(t, err)
		var read int64
		result, err := tables.Copier{Progress: func(n int64) { read += n }}.SumLive(t.Context(), db, table, "TRUE")
		must(t, err)
		sent, err := tables.QueryRow(t.Context(), db, "SELECT VARIABLE_VALUE > 2e6 FROM performance_schema.session_status WHERE VARIABLE_NAME = 'Bytes_sent'")
		must(t, err)
		if sent[0] != "0" || read < 60<<20 {
			t.Errorf("large values were sent: %s; the progress is %d bytes", sent[0], read)
		}
		return result
	}
	want := sum(e.source, "attachments")
	if !sum(e.target, "restored").SameValues(want) {
		t.Error("equal tables differ")
	}
	e.target.Query(t, "UPDATE mail.restored SET body = INSERT(body, 9000000, 8, 'replaced') WHERE id = 0")
	if sum(e.target, "restored").SameValues(want) {
		t.Error("a changed value was not noticed")
	}
	e.target.Query(t, "DROP TABLE mail.restored")
}

func (e *env) stopsAtMemoryLimit(t *testing.T) {
	t.Helper()
	e.target.Query(t, "SET GLOBAL global_connection_memory_tracking = ON, GLOBAL connection_memory_limit = 4194304")
	e.failsUnpublished(t, "raise spec.resources.limits.memory", attachments)
	e.target.Query(t, "SET GLOBAL connection_memory_limit = DEFAULT")
}

func (e *env) stopsAfterTwoCrashes(t *testing.T) {
	t.Helper()
	var kills atomic.Int32
	r := e.attempt(t, 1, attachments)
	connect, down := r.Connect, false
	e.throttle = func() {
		if down = kills.Add(1) <= maxCrashes+1; down {
			e.target.Kill(t)
		}
	}
	r.Connect = func(ctx context.Context) (*Primary, error) {
		if down {
			e.target, down = e.target.StartAgain(t), false //nolint:contextcheck // it uses the test's
		}
		return connect(ctx)
	}
	if _, err := e.run(t, r); !task.IsPermanent(err) || kills.Load() != maxCrashes || e.cleanUp(t) {
		t.Errorf("got %v after %d crashes", err, kills.Load())
	}
}

func TestCrashesCountEachReplicaOnce(t *testing.T) {
	c := crashes{primaries: []string{"a"}}
	for _, recovered := range []map[string]string{{"a": "1", "b": ""}, {"a": "", "b": "2"}, {}, {"b": "3", "c": "4"}} {
		must(t, c.observe(recovered))
	}
	if err := c.observe(map[string]string{"c": "5"}); !task.IsPermanent(err) {
		t.Errorf("got %v after two replicas have crashed", err)
	}
}

func TestLockedAccountIsWaitedFor(t *testing.T) {
	if task.IsPermanent(classify(&mysql.MySQLError{Number: 3118})) {
		t.Error("the error is permanent")
	}
}

func TestCopyStopsWhenOnePrimaryInterruptsItTwice(t *testing.T) {
	var c crashes
	interrupted := &mysql.MySQLError{Number: 1317}
	for i, primary := range []string{"db-0", "db-1", "db-1"} {
		if stops := c.isInterruptedAgain(primary, interrupted); stops != (i == 2) {
			t.Errorf("interruption %d stops the copy: %t", i+1, stops)
		}
	}
}
