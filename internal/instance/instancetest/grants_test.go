// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// grantTablesAreWritten: somebody writes to a grant table as to any other, which waits for a replica that has gone. What the manager has to say about accounts
// waited behind it, so that the replica was never left out.
func grantTablesAreWritten(w *world) {
	w.instances["db-1"].kill()
	c := w.admin("db-0")
	done := make(chan error, 1)
	const statement = "INSERT INTO mysql.db (Host, Db, User) VALUES ('%', 'nothing', 'nobody')"
	go func() { done <- c.try(statement) }()
	w.awaitWaiting(statement, done)
	w.shrink("db-1")
	<-done // the primary may have to be killed for it
	w.await("db-0", "it is open", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.comeBack("db-1")
	w.equal()
}

// aBackupBeginsTooLate: a person wants to freeze the primary while a commit waits for a replica that has gone. The lock waits for the commit, what the manager has to say
// about accounts for the lock, and the commit for that.
func aBackupBeginsTooLate(w *world) {
	start := w.snapshot("db-0").GetServer().GetStartId()
	w.instances["db-1"].kill()
	write := w.waiting("INSERT INTO ledger VALUES (4200001)")
	frozen := make(chan error, 1)
	dba := w.admin("db-0")
	go func() { frozen <- dba.try("FLUSH TABLES WITH READ LOCK") }()
	w.eventually("the lock waits", func() bool {
		return w.admin("db-0").query("SELECT COUNT(*) FROM performance_schema.metadata_locks WHERE OBJECT_TYPE = 'GLOBAL' AND LOCK_STATUS = 'PENDING'") != "0"
	})
	w.shrink("db-1")
	w.must(<-write)
	if err := <-frozen; err == nil {
		w.t.Error("the session with the lock was not ended")
	}
	if w.snapshot("db-0").GetServer().GetStartId() != start {
		w.t.Error("the primary was started again")
	}
	w.comeBack("db-1")
	w.equal()
}

// grantTablesAreLocked: somebody loads a dump of everything, and its session locks mysql.user. The manager could not tell how the server was, took the last it
// knew for the present, and carried out no order.
func grantTablesAreLocked(w *world) {
	start := w.snapshot("db-0").GetServer().GetStartId()
	lock, err := w.admin("db-0").db.Conn(w.t.Context())
	w.must(err)
	defer func() { _ = lock.Close() }() // its server ends it
	_, err = lock.ExecContext(w.t.Context(), "LOCK TABLES mysql.user WRITE")
	w.must(err)
	w.instances["db-1"].kill()
	write := w.waiting("INSERT INTO ledger VALUES (4100001)")
	w.shrink("db-1")
	w.must(<-write)
	s := w.await("db-0", "it tells what it has ended", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "was killed") })
	if s.GetServer().GetStartId() != start {
		w.t.Error("the primary was started again")
	}
	w.comeBack("db-1")
	w.equal()
}

// anApplierWaitsForGrantTables: monitoring reads mysql.user on a replica, and leaves its transaction open. The primary rebuilds that table, which the replica cannot apply
// then; and behind that its manager could not tell how the server was, and carried out no order. An election waited for it, for hours.
func anApplierWaitsForGrantTables(w *world) {
	start := w.snapshot("db-1").GetServer().GetStartId()
	reader, err := w.admin("db-1").db.Conn(w.t.Context())
	w.must(err)
	defer func() { _ = reader.Close() }() // its server ends it
	for _, statement := range []string{"SET autocommit = 0", "SELECT 1 FROM mysql.user LIMIT 1"} {
		_, err = reader.ExecContext(w.t.Context(), statement)
		w.must(err)
	}
	w.admin("db-0").exec("OPTIMIZE TABLE mysql.user")
	w.eventually("the reader is ended", func() bool { _, err := reader.ExecContext(w.t.Context(), "DO 1"); return err != nil })
	w.equal()
	if w.snapshot("db-1").GetServer().GetStartId() != start {
		w.t.Error("the replica was started again")
	}
}
