// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"
	"time"
)

// closesDespiteRowLockWait: a statement waits for a row whose transaction cannot finish while the primary closes.
func closesDespiteRowLockWait(w *world) {
	const insert = "INSERT INTO ledger VALUES (1000010)"
	holder, err := w.connect(w.ha.primary).db.BeginTx(w.t.Context(), nil)
	w.must(err)
	defer func() { _ = holder.Rollback() }() // its session may be gone
	_, err = holder.ExecContext(w.t.Context(), insert)
	w.must(err)
	waiter, admin, result := w.connect(w.ha.primary), w.admin(w.ha.primary), make(chan error, 1)
	go func() { result <- waiter.try(insert) }()
	w.eventually("the statement waits", func() bool { return admin.query("SELECT COUNT(*) FROM performance_schema.data_lock_waits") != "0" })
	w.drain()
	if err := <-result; err == nil || !strings.Contains(err.Error(), "1317") {
		w.t.Errorf("the waiting statement ended with %v, want an interruption", err)
	}
	w.awaitClosed()
	w.openAll()
	w.equal()
}

// killDoesNotReleaseACommit: a statement that the manager interrupts may have reached its commit in the meantime.
func killDoesNotReleaseACommit(w *world) {
	resume, admin := w.instances[w.others()[0]].pause(), w.admin(w.ha.primary)
	result := w.waiting("INSERT INTO ledger VALUES (1000011)")
	admin.exec("KILL QUERY " + admin.query("SELECT ID FROM performance_schema.processlist WHERE INFO LIKE 'INSERT%1000011)'"))
	select {
	case err := <-result:
		w.t.Fatalf("the commit returned without an acknowledgement: %v", err)
	case <-time.After(time.Second):
	}
	resume()
	<-result
	w.equal()
}
