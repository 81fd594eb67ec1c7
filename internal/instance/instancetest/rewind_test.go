// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// rewindWhileMemberIsDown leaves a transaction on the primary and on one member, and kills both. The other member is
// promoted, and the former primary is rewound and rejoins without the transaction.
func (w *world) rewindWhileMemberIsDown(statement string) (leads, away string, cut gtid.Set) {
	w.t.Helper()
	old, others := w.ha.primary, w.others()
	leads, away = others[0], others[1]
	before := w.snapshot(old).GetServer()
	w.instances[leads].pause()
	result := w.waiting(statement)
	cut = w.waitingGTID()
	w.await(away, "it has received what waits", func(s *wire.Snapshot) bool { return held(s).Contains(cut) })
	w.instances[away].kill()
	w.instances[old].killMysqld()
	if err := <-result; err == nil {
		w.t.Error("a commit returned success although one member lacks it")
	}
	w.instances[leads].killMysqld() // drops the data in its sockets
	w.stopReceivers(leads)
	w.promote(leads)
	w.sendReplica(old)
	w.must(w.rewind(old, w.awaitErrant(old).GetErrant()))
	w.grow(old)
	after := w.snapshot(old).GetServer()
	if after.GetServerUuid() == before.GetServerUuid() || after.GetServerId() == before.GetServerId() {
		w.t.Errorf("a rewind must change both server_uuid and server_id (HA rule F6); they were %s and %d, and are %s and %d",
			before.GetServerUuid(), before.GetServerId(), after.GetServerUuid(), after.GetServerId())
	}
	return leads, away, cut
}

// rewoundTransactionReturns: the former primary is promoted again and writes, and then the absent member returns. If
// the new transaction had the GTID of the rewound one, that member would skip it: equal sets, different data, and no
// error (HA rule A1).
func rewoundTransactionReturns(w *world) {
	old := w.ha.primary
	replica, away, cut := w.rewindWhileMemberIsDown("INSERT INTO ledger VALUES (1000050)")
	w.closeGently()
	w.promote(old, replica)
	w.connect(old).exec("INSERT INTO ledger VALUES (1000051)")
	w.startAgain(away)
	w.sendReplica(away)
	s := w.await(away, "it has compared itself with the primary", func(s *wire.Snapshot) bool { return s.Errant != nil })
	errant := set(s.GetErrant()) // may include the primary's no-op transaction
	if !errant.Contains(cut) {
		w.t.Fatalf("it has the rewound %s, but reports %q as errant", cut, errant)
	}
	w.consistently(away, "it neither follows nor serves", func(s *wire.Snapshot) bool {
		return !s.GetReady() && s.GetServer().GetReceiver() == wire.ReceiverState_RECEIVER_STATE_OFF
	})
	w.replace(away)
	w.wantSaved(away, errant.String())
	w.grow(away)
	w.equal()
}

// rewoundTransactionIsReceivedAgain: the new primary is lost, and the user promotes the absent member. A receiver
// drops events with its own server_id, so with the old one the former primary would never get the rewound transaction
// back (HA rule F6).
func rewoundTransactionIsReceivedAgain(w *world) {
	old := w.ha.primary
	lost, away, _ := w.rewindWhileMemberIsDown("INSERT INTO ledger VALUES (1000052)")
	w.instances[lost].kill()
	w.startAgain(away)
	w.stopReceivers(away, old)
	w.promote(away, old)
	w.equal()
	w.rejoin(lost)
	w.equal()
}

// killedWhileItStarted: crash recovery commits the binlog tail before it starts a new file. If a server that was
// killed in between were rewound, the row would stay in its tables while its GTIDs equal the others'.
func killedWhileItStarted(w *world) {
	old, others := w.ha.primary, w.others()
	w.crashWaiting("INSERT INTO ledger VALUES (1200001)", others...)
	w.await(old, "it waits and reports its set", func(s *wire.Snapshot) bool { return s.GetOffline() })
	w.sendPrimary()
	w.await(old, "its mysqld starts", func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_STARTING })
	w.instances[old].kill()
	w.stopReceivers(others...)
	w.promote(others[0], others[1])
	w.instances[old].start()
	w.await(old, "it is there", func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_OFFLINE })
	w.sendReplica(old)
	s := w.awaitErrant(old)
	if s.GetCannotRewind() == "" {
		w.t.Error("it offers to be rewound")
	}
	w.wantCode(w.rewind(old, s.GetErrant()), "FailedPrecondition")
	w.replace(old)
	w.grow(old)
	w.equal()
}
