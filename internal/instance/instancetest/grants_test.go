// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// grantTablesAreWritten: a direct write to a grant table waits for a lost replica and blocks the manager's account
// statements. The replica must still be removed.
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
	w.rejoin("db-1")
	w.equal()
}

// lockWaitsForBlockedCommit: a user runs FLUSH TABLES WITH READ LOCK while a commit waits for a lost replica. That is
// a deadlock: the lock waits for the commit, the manager's account statements for the lock, and the commit for those
// statements.
func lockWaitsForBlockedCommit(w *world) {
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
		w.t.Error("the session with the lock was not killed")
	}
	if w.snapshot("db-0").GetServer().GetStartId() != start {
		w.t.Error("the primary was restarted")
	}
	w.rejoin("db-1")
	w.equal()
}

// grantTablesAreLocked: the import of a full dump locks mysql.user. The manager must still read the status and carry
// out orders.
func grantTablesAreLocked(w *world) {
	start := w.snapshot("db-0").GetServer().GetStartId()
	lock, err := w.admin("db-0").db.Conn(w.t.Context())
	w.must(err)
	defer func() { _ = lock.Close() }() // the server kills it
	_, err = lock.ExecContext(w.t.Context(), "LOCK TABLES mysql.user WRITE")
	w.must(err)
	w.instances["db-1"].kill()
	write := w.waiting("INSERT INTO ledger VALUES (4100001)")
	w.shrink("db-1")
	w.must(<-write)
	s := w.await("db-0", "it reports the killed session", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "was killed") })
	if s.GetServer().GetStartId() != start {
		w.t.Error("the primary was restarted")
	}
	w.rejoin("db-1")
	w.equal()
}

// anApplierWaitsForGrantTables: a monitoring session reads mysql.user on a replica and leaves its transaction open.
// The primary rebuilds that table, which blocks the replica's applier and, behind it, the manager's status query. An
// election would wait for as long as the transaction stays open.
func anApplierWaitsForGrantTables(w *world) {
	start := w.snapshot("db-1").GetServer().GetStartId()
	reader, err := w.admin("db-1").db.Conn(w.t.Context())
	w.must(err)
	defer func() { _ = reader.Close() }() // the server kills it
	for _, statement := range []string{"SET autocommit = 0", "SELECT 1 FROM mysql.user LIMIT 1"} {
		_, err = reader.ExecContext(w.t.Context(), statement)
		w.must(err)
	}
	w.admin("db-0").exec("OPTIMIZE TABLE mysql.user")
	w.eventually("the reader is killed", func() bool { _, err := reader.ExecContext(w.t.Context(), "DO 1"); return err != nil })
	w.equal()
	if w.snapshot("db-1").GetServer().GetStartId() != start {
		w.t.Error("the replica was restarted")
	}
}
