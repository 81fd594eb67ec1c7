// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// order sends a role and waits until it is stored.
func (w *world) order(name string, o *wire.RoleOrder) {
	w.t.Helper()
	_, err := w.pool.SetRole(w.t.Context(), w.instances[name].key(), o)
	w.must(err)
}

// stopReceivers stops the members' receivers in a new epoch and waits for their answers (CAS 0 of an election).
func (w *world) stopReceivers(names ...string) {
	w.t.Helper()
	w.cas(func(h *ha) { h.epoch++ })
	for _, name := range names {
		w.order(name, &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_REPLICA, InSync: w.members(w.ha.inSync), MinInSync: 1})
	}
	for _, name := range names {
		w.await(name, "its receiver is stopped and reports its sets", func(s *wire.Snapshot) bool { return w.applied(s) && s.GetGtid() != nil })
	}
}

// promote makes another instance the primary, with the given replicas, and opens it (CAS 1 and 2).
func (w *world) promote(name string, replicas ...string) {
	w.t.Helper()
	list := append([]string{name}, replicas...)
	w.cas(func(h *ha) {
		h.epoch++
		h.primary, h.list, h.waitFor, h.open = name, list, len(replicas), false
	})
	w.sendPrimary()
	p := w.await(name, "it is primary and closed", w.applied)
	for _, replica := range replicas {
		w.sendMember(replica)
	}
	for _, replica := range replicas {
		w.await(replica, "it holds what the primary has", func(s *wire.Snapshot) bool {
			return w.applied(s) && s.GetServer().GetReplicaStatus() && held(s).Contains(set(p.GetServer().GetBarrier()))
		})
	}
	w.cas(func(h *ha) { h.inSync = list })
	w.openAll()
}

// awaitErrant waits until the instance reports errant transactions.
func (w *world) awaitErrant(name string) *wire.Snapshot {
	w.t.Helper()
	return w.await(name, "it reports what its source lacks", func(s *wire.Snapshot) bool { return s.GetErrant() != "" })
}

func (w *world) rewind(name, discard string) error {
	_, err := w.pool.Rewind(w.t.Context(), w.instances[name].key(), &wire.RewindOrder{Order: w.header(), Discard: discard})
	return err
}

// TestFailover takes one cluster through several primary changes.
func TestFailover(t *testing.T) {
	runWithOperator(t, append([]scenario{
		{"the old primary is rewound and rejoins", oldPrimaryIsRewound},
		{"a former primary that was killed while it started is not rewound", killedWhileItStarted},
		{"what the winner received is kept", tailThatTheWinnerHas},
		{"a rewound transaction returns with an absent member", rewoundTransactionReturns},
		{"a rewound transaction can be received again", rewoundTransactionIsReceivedAgain},
		{"a running primary is fenced while a commit waits", fencedWhileACommitWaits},
		{"a running primary is demoted while a commit waits", deposedWhileACommitWaits},
		{"a busy replica is not reported as errant", noFalseAlarm},
		{"a switchover loses nothing and needs no rewind", switchover},
		{"a privileged application writes during a switchover", privilegedWriterDuringSwitchover},
		{"a privileged application writes while the former primary is fenced", privilegedWriterDuringFence},
		{"an XA transaction is committed after the primary has closed", committedInTwoPhases},
		{"a user shuts mysqld down while a commit waits", shutDownByHand},
		{"a terminating primary serves until the switchover", stoppingPrimaryServesUntilSwitchover},
		{"a drain kills no waiting commit and can be reverted", drainIsGentle},
		{"a member is removed while the primary closes", shrinkWhileItCloses},
		{"the primary closes despite a row lock wait", closesDespiteRowLockWait},
		{"KILL does not release a commit", killDoesNotReleaseACommit},
		{"a hung member still answers an election", hungMemberAnswers},
		{"a member whose source vanished answers without being killed", sourceVanished},
		{"a member with a busy disk answers without being killed", busyDisk},
	}, drainScenarios...))
}

// TestFailoverRecoversAllInstances runs the remaining failover scenarios on its own servers, in parallel with
// TestFailover.
func TestFailoverRecoversAllInstances(t *testing.T) {
	runWithOperator(t, []scenario{
		{"a winner with a partial transaction is promoted at once", partialTransaction},
		{"a donor changes its source without losing acknowledged writes", donorChangesSource},
		{"a former primary that has crashed disconnects early clients", crashDuringSwitchover},
		{"a committed tail cannot be rewound", committedTail},
		{"a committed tail is detected after the rewind", committedAfterAll},
		{"a replica that ran FLUSH changes its source", flushedReplicaChangesSource},
		{"a direct write to a replica is reported", writtenReplica},
		{"a replica that cannot apply, and has more than the new primary, is cloned", brokenReplicaHasMore},
	})
}

// others returns the members other than the primary, sorted.
func (w *world) others() []string {
	out := without(w.ha.inSync, w.ha.primary)
	slices.Sort(out)
	return out
}

func (w *world) drain() {
	w.t.Helper()
	w.cas(func(h *ha) { h.open = false })
	o := w.primaryOrder()
	o.Drain = true
	w.order(w.ha.primary, o)
}

func (w *world) awaitClosed() *wire.Snapshot {
	w.t.Helper()
	return w.await(w.ha.primary, "nothing can be committed any more", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.GetMarker().GetDrain() && s.GetServer().GetClosed()
	})
}

func switchover(w *world) {
	l := w.write()
	l.progress(20)
	old := w.ha.primary
	uuid := w.snapshot(old).GetServer().GetServerUuid()
	sessions := w.openPooled(old)
	w.switchOver(l)
	w.sendReplica(old)
	w.await(old, "it replicates, and lets clients in", func(s *wire.Snapshot) bool {
		return s.GetMarker().GetRole() == wire.Role_ROLE_REPLICA && w.applied(s) && s.GetReady()
	})
	stray := w.connectEarly(old)
	w.grow(old)
	l.end()
	w.t.Logf("%d rows acknowledged, longest pause %s", l.count(), l.gap)
	w.equal()
	l.verify(old)
	w.awaitDisconnected(old, stray)
	if left := w.admin(old).query("SELECT USER FROM performance_schema.processlist WHERE ID IN (" + sessions + ")"); left != "" {
		w.t.Errorf("sessions of clients outlived the change of the primary; their pools would never look for the new one: %s", left)
	}
	if w.snapshot(old).GetServer().GetServerUuid() != uuid {
		w.t.Error("a planned change gave the old primary a new server_uuid")
	}
}

func crashDuringSwitchover(w *world) {
	old, others := w.ha.primary, w.closeGently()
	w.instances[old].killMysqld()
	w.promote(others[0], others[1])
	w.sendReplica(old)
	stray := w.connectEarly(old)
	w.grow(old)
	w.awaitDisconnected(old, stray)
	w.equal()
}

func (w *world) awaitDisconnected(name, id string) {
	w.t.Helper()
	w.eventually("a client that connected before the Service changed is disconnected", func() bool {
		return w.admin(name).query("SELECT COUNT(*) FROM performance_schema.processlist WHERE ID = "+id) == "0"
	})
}

// connectEarly logs in as soon as the instance accepts clients, keeps the session open, and returns its ID.
func (w *world) connectEarly(name string) (id string) {
	w.t.Helper()
	db := w.open(name, w.owner())
	w.eventually(name+" lets clients in", func() bool {
		conn, err := db.Conn(w.t.Context())
		if err != nil {
			return false
		}
		w.t.Cleanup(func() { _ = conn.Close() })
		return conn.QueryRowContext(w.t.Context(), "SELECT CONNECTION_ID()").Scan(&id) == nil
	})
	return id
}

// openPooled opens sessions like a connection pool and returns their IDs: one of the owner, and one of an
// administrator, which offline_mode spares.
func (w *world) openPooled(name string) (ids string) {
	w.t.Helper()
	var all []string
	for _, l := range []login{w.owner(), w.administrator(name)} {
		db := w.open(name, l)
		conn, err := db.Conn(w.t.Context())
		w.must(err)
		w.t.Cleanup(func() { _ = conn.Close() })
		var id string
		w.must(conn.QueryRowContext(w.t.Context(), "SELECT CONNECTION_ID()").Scan(&id))
		all = append(all, id)
	}
	return strings.Join(all, ", ")
}

// administrator creates an account with all privileges on the primary.
func (w *world) administrator(name string) login {
	w.t.Helper()
	w.admin(name).exec("CREATE USER IF NOT EXISTS dba@'%' IDENTIFIED BY 'dba'")
	w.admin(name).exec("GRANT ALL ON *.* TO dba@'%'")
	dba := w.owner()
	dba.user, dba.password = "dba", "dba"
	return dba
}

// closeGently drains the primary and returns the other members once they have all its transactions.
func (w *world) closeGently() (others []string) {
	w.t.Helper()
	w.drain()
	all := held(w.awaitClosed())
	for _, name := range w.others() {
		w.await(name, "it has all that the old primary has", func(s *wire.Snapshot) bool { return held(s).Contains(all) })
	}
	return w.others()
}

// switchOver promotes another member and points the client at it.
func (w *world) switchOver(l *ledger) {
	w.t.Helper()
	others := w.closeGently()
	w.promote(others[0], others[1])
	l.follow(others[0])
	l.progress(20)
}

// stoppingPrimaryServesUntilSwitchover: a pod deletion or node drain costs clients no more than a switchover.
func stoppingPrimaryServesUntilSwitchover(w *world) {
	l := w.write()
	l.progress(20)
	old := w.ha.primary
	n := w.instances[old]
	n.terminate()
	w.await(old, "it reports that it must stop, and serves", func(s *wire.Snapshot) bool {
		return s.GetStopRequested() && s.GetState() == wire.State_STATE_RUNNING && s.GetReady() && s.GetServer().GetOpen()
	})
	l.progress(200)
	if refused := l.failures(); refused > 0 {
		w.t.Errorf("%d writes were refused before another took over", refused)
	}
	w.switchOver(l)
	w.release(old)
	if r := n.stored(); !r.Clean {
		w.t.Errorf("the stop was not clean: %+v", r)
	}
	n.start()
	w.await(old, "it is back", func(*wire.Snapshot) bool { return true })
	w.grow(old)
	l.end()
	w.t.Logf("%d rows acknowledged, longest pause %s", l.count(), l.gap)
	w.equal()
	l.verify(old)
}

// drainIsGentle: a waiting commit succeeds once the member resumes, and mysqld is not restarted.
func drainIsGentle(w *world) {
	start := w.snapshot(w.ha.primary).GetServer().GetStartId()
	resume := w.instances[w.others()[0]].pause()
	result := w.waiting("INSERT INTO ledger VALUES (1000001)")
	w.drain()
	s := w.await(w.ha.primary, "the order is in effect and the commit waits", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.GetServer().GetOldestWaitMilliseconds() > 0
	})
	if s.GetServer().GetClosed() {
		w.t.Errorf("it reports that it is closed while a commit waits: %v", s.GetServer())
	}
	resume()
	w.must(<-result)
	w.awaitClosed()
	if err := w.connect(w.ha.primary).try("INSERT INTO ledger VALUES (1000002)"); err == nil {
		w.t.Error("a closed primary took a write")
	}
	w.openAll()
	w.connect(w.ha.primary).exec("INSERT INTO ledger VALUES (1000003)")
	w.equal()
	if w.snapshot(w.ha.primary).GetServer().GetStartId() != start {
		w.t.Error("mysqld was restarted")
	}
}

// shrinkWhileItCloses: the commit that keeps the primary from closing waits for a member that is lost.
func shrinkWhileItCloses(w *world) {
	lost := w.others()[0]
	resume := w.instances[lost].pause()
	result := w.waiting("INSERT INTO ledger VALUES (1000004)")
	w.drain()
	w.cas(func(h *ha) { h.inSync = without(h.inSync, lost) })
	w.ha.list = without(w.ha.list, lost)
	for _, waitFor := range []int{w.ha.waitFor, len(w.ha.list) - 1} {
		w.ha.waitFor = waitFor
		o := w.primaryOrder()
		o.Drain = true
		w.order(w.ha.primary, o)
		w.await(w.ha.primary, "the shorter list is in effect", func(s *wire.Snapshot) bool {
			return w.applied(s) && s.GetServer().GetBarrier() != ""
		})
	}
	w.must(<-result)
	w.awaitClosed()
	resume()
	w.openAll()
	w.grow(lost)
	w.equal()
}

// hungMemberAnswers: its mysqld does not stop the receiver, but the election needs its GTID set (HA rule M5).
func hungMemberAnswers(w *world) {
	others := w.others()
	w.instances[others[0]].pause()
	w.stopReceivers(others...)
	if s := w.snapshot(others[0]); s.GetState() != wire.State_STATE_OFFLINE || !s.GetOffline() {
		w.t.Errorf("the member that hung says %v", s)
	}
	w.abortElection()
}

// abortElection ends an election without a change: the primary of record gets its role in the new epoch.
func (w *world) abortElection() {
	w.t.Helper()
	w.cas(func(*ha) {})
	w.sendRoles()
	w.openAll()
	w.equal()
}

// sourceVanished: the receivers are connecting to an unresponsive node, and the server needs two seconds to stop them.
func sourceVanished(w *world) {
	others := w.others()
	starts := map[string]string{}
	resume := w.instances[w.ha.primary].pause()
	for _, name := range others {
		s := w.await(name, "its receiver is lost", func(s *wire.Snapshot) bool {
			return s.GetServer().GetReceiver() == wire.ReceiverState_RECEIVER_STATE_CONNECTING
		})
		starts[name] = s.GetServer().GetStartId()
	}
	w.stopReceivers(others...)
	ended := 0
	for _, name := range others {
		if s := w.snapshot(name); s.GetServer().GetStartId() != starts[name] {
			ended++ // tolerated once: its disk may have been slow
		}
	}
	if ended == len(others) {
		w.t.Error("every mysqld was killed because its receiver did not stop in time")
	}
	resume()
	w.abortElection()
}

// partialTransaction: the primary fails while it sends a large transaction. The winner's applier has begun it, and a
// plain STOP REPLICA would wait a minute for the rest.
func partialTransaction(w *world) {
	old, others := w.ha.primary, w.others()
	result := w.sendLarge(others[0])
	w.instances[old].killMysqld()
	if err := <-result; err == nil {
		w.t.Error("a commit returned success without an acknowledgement")
	}
	w.stopReceivers(others...)
	broken := w.ever(others[0], func(s *wire.Snapshot) bool {
		return s.GetMarker().GetRole() == wire.Role_ROLE_PRIMARY && s.GetServer().GetApplierError() != ""
	})
	w.promote(others[0], others[1])
	if broken() {
		w.t.Error("the new primary reported the killed applier as an error: it would count as broken and be replaced at once")
	}
	for _, name := range others {
		if log := strings.ReplaceAll(w.instances[name].logText(), "mysqld is stuck: stop receiver", "its disk is slow"); strings.Contains(log, "mysqld is stuck") {
			w.t.Errorf("%s: mysqld was killed because its applier did not stop in time", name)
		}
	}
	w.sendReplica(old)
	w.must(w.rewind(old, w.awaitErrant(old).GetErrant()))
	w.grow(old)
	w.equal()
}

// donorChangesSource: the primary fails while a member is a clone donor with a stopped applier. Changing its source
// then would lose writes that it acknowledged, but the new primary cannot open without it.
func donorChangesSource(w *world) {
	old, others := w.ha.primary, w.others()
	w.startDonating(w.t.Context(), others[1], others[0])
	w.connect(old).exec("INSERT INTO ledger VALUES (1000020)")
	w.instances[old].killMysqld()
	w.stopReceivers(others...)
	w.promote(others[0], others[1])
	w.equal()
	w.sendReplica(old)
	s := w.await(old, "it has compared itself with the new primary", func(s *wire.Snapshot) bool { return s.Errant != nil })
	if errant := s.GetErrant(); errant != "" { // the manager's no-op transaction after the row
		w.must(w.rewind(old, errant))
	}
	w.grow(old)
	w.equal()
}

// sendLarge commits a large transaction on the primary and returns while an instance is receiving it.
func (w *world) sendLarge(to string) (result <-chan error) {
	w.t.Helper()
	server := w.connect(w.ha.primary)
	server.exec("CREATE TABLE IF NOT EXISTS large (id INT PRIMARY KEY AUTO_INCREMENT, v LONGBLOB)")
	w.equal()
	done := make(chan error, 1)
	go func() {
		done <- server.try(`INSERT INTO large (v) WITH RECURSIVE s(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 60) SELECT REPEAT('x', 4000000) FROM s`)
	}()
	w.eventually(to+" receives it", func() bool {
		return w.admin(to).query("SELECT QUEUEING_TRANSACTION FROM performance_schema.replication_connection_status") != ""
	})
	return done
}

// crashWaiting kills the primary's mysqld while the statement waits for the given members, which never receive it. All
// other members do.
func (w *world) crashWaiting(statement string, nonReceivers ...string) {
	w.t.Helper()
	for _, name := range nonReceivers {
		w.instances[name].pause()
	}
	result := w.waiting(statement)
	sent := w.waitingGTID()
	for _, name := range w.others() {
		if !slices.Contains(nonReceivers, name) {
			w.await(name, "it has received what waits", func(s *wire.Snapshot) bool { return held(s).Contains(sent) })
		}
	}
	w.instances[w.ha.primary].killMysqld()
	if err := <-result; err == nil {
		w.t.Error("a commit returned success without an acknowledgement")
	}
	for _, name := range nonReceivers {
		w.instances[name].killMysqld() // drops the data in its sockets
	}
}

func oldPrimaryIsRewound(w *world) {
	w.crashWaiting("INSERT INTO ledger VALUES (1)", "db-1", "db-2")
	w.stopReceivers("db-1", "db-2")
	s := w.await("db-0", "it waits and reports its set", func(s *wire.Snapshot) bool { return s.GetOffline() })
	uuid, _, _ := strings.Cut(s.GetGtid().GetExecuted(), ":")
	w.promote("db-1", "db-2")
	w.connect("db-1").exec("INSERT INTO ledger VALUES (2)")

	w.sendReplica("db-0")
	s = w.awaitErrant("db-0")
	if s.GetState() != wire.State_STATE_OFFLINE || s.GetServer() != nil || s.GetCannotRewind() != "" || set(s.GetErrant()).Count() != 2 {
		w.t.Fatalf("the former primary says %v", s)
	}
	w.wantCode(w.rewind("db-0", uuid+":1-99"), "FailedPrecondition")
	w.wantCode(w.rewind("db-0", ""), "InvalidArgument")
	w.must(w.rewind("db-0", s.GetErrant()))
	w.grow("db-0")
	w.equal()
	if got := w.snapshot("db-0").GetServer().GetServerUuid(); got == uuid {
		w.t.Error("it kept its server_uuid after a rewind, so the removed GTIDs would be generated again (HA rule A1)")
	}
	saved, err := filepath.Glob(filepath.Join(w.instances["db-0"].setup.Paths.LostAndFound(), "*.binlog"))
	w.must(err)
	if len(saved) != 1 {
		w.t.Fatalf("what was cut is in %v", saved)
	}
	var text strings.Builder
	if err := mysqld.Binlog(w.t, saved[0], &text); err != nil || !strings.Contains(text.String(), "`app`.`ledger`") {
		w.t.Errorf("what was cut cannot be read: %v\n%s", err, &text)
	}
	w.must(os.RemoveAll(saved[0]))
}

// fencedWhileACommitWaits: its reported set includes the waiting commit.
func fencedWhileACommitWaits(w *world) {
	w.depose(func(old string, others []string) {
		w.order(old, &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_FENCED})
		s := w.await(old, "it is fenced and reports its set", func(s *wire.Snapshot) bool {
			return w.applied(s) && s.GetState() == wire.State_STATE_FENCED && s.GetOffline()
		})
		if held(w.snapshot(others[0])).Contains(held(s)) {
			w.t.Errorf("it does not tell what waited: %v", s.GetGtid())
		}
	})
}

// deposedWhileACommitWaits: the old primary was only unreachable, and is demoted directly.
func deposedWhileACommitWaits(w *world) { w.depose(func(string, []string) {}) }

// depose promotes another member while a commit waits on the running old primary. A clean shutdown would commit a
// transaction that no replica has (HA rule B6).
func (w *world) depose(before func(old string, others []string)) {
	w.t.Helper()
	old, others := w.ha.primary, w.others()
	for _, name := range others {
		w.instances[name].pause()
	}
	result := w.waiting("INSERT INTO ledger VALUES (4)")
	for _, name := range others {
		w.instances[name].killMysqld()
	}
	w.stopReceivers(others...)
	before(old, others)
	w.promote(others[0], others[1])
	w.sendReplica(old)
	s := w.awaitErrant(old)
	if err := <-result; err == nil {
		w.t.Error("a commit returned success without an acknowledgement")
	}
	w.must(w.rewind(old, s.GetErrant()))
	w.grow(old)
	w.equal()
}

func tailThatTheWinnerHas(w *world) {
	others := without(w.ha.inSync, w.ha.primary)
	slices.Sort(others)
	old := w.ha.primary
	w.crashWaiting("INSERT INTO ledger VALUES (3)", others[1])
	w.stopReceivers(others...)
	if a, b := held(w.snapshot(others[0])), held(w.snapshot(others[1])); !a.Contains(b) || b.Contains(a) {
		w.t.Fatalf("%s has %s and %s has %s", others[0], a, others[1], b)
	}
	w.promote(others[0], others[1])
	w.sendReplica(old)
	w.await(old, "it replicates, since its source has all that it has", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.Errant != nil && s.GetErrant() == "" && s.GetServer().GetReceiver() == wire.ReceiverState_RECEIVER_STATE_CONNECTED
	})
	w.grow(old)
	w.equal()
	if got := w.admin(old).query("SELECT COUNT(*) FROM app.ledger WHERE id = 3"); got != "1" {
		w.t.Errorf("%s has %s of 1 row", old, got)
	}
}

// committedTail: an election fails, and the old primary restarts, which commits its waiting transactions.
func committedTail(w *world) {
	old, others := w.ha.primary, w.others()
	w.crashWaiting("INSERT INTO ledger VALUES (1000010)", others...)
	w.stopReceivers(others...)
	w.ha.open = false
	w.sendPrimary()
	w.await(old, "it runs again", func(s *wire.Snapshot) bool { return w.applied(s) && s.GetServer() != nil })
	w.cas(func(h *ha) { h.epoch++ })
	w.order(old, &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_FENCED})
	w.await(old, "it is fenced and reports its set", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.GetState() == wire.State_STATE_FENCED && s.GetOffline()
	})
	w.stopReceivers(others...)
	w.promote(others[0], others[1])
	w.sendReplica(old)
	s := w.awaitErrant(old)
	if s.GetCannotRewind() == "" {
		w.t.Errorf("it offers to rewind committed transactions: %v", s)
	}
	w.wantCode(w.rewind(old, s.GetErrant()), "FailedPrecondition")
	w.replace(old)
	w.wantSaved(old, s.GetErrant())
	saved := w.instances[old].setup.Paths.LostAndFound()
	w.await(old, "it names the saved file", func(s *wire.Snapshot) bool { return strings.Contains(s.GetOnlyCopy(), saved) })
	w.must(os.RemoveAll(saved))
	w.await(old, "it notices the deletion", func(s *wire.Snapshot) bool { return s.GetOnlyCopy() == "" })
	w.grow(old)
	w.equal()
}

// wantSaved checks that the instance saved its discarded transactions in files that mysqlbinlog can read.
func (w *world) wantSaved(name, errant string) {
	w.t.Helper()
	files, err := filepath.Glob(filepath.Join(w.instances[name].setup.Paths.LostAndFound(), "*"))
	w.must(err)
	for _, file := range files {
		if err := mysqld.Binlog(w.t, file, io.Discard); err != nil { // one may be hundreds of megabytes
			w.t.Error(err)
		}
	}
	index := filepath.Join(w.t.TempDir(), "index")
	w.must(os.WriteFile(index, []byte(strings.Join(files, "\n")), 0o600))
	saved, err := binlog.ScanRelay(index) // the saved files are not contiguous
	w.must(err)
	if !saved.Found.Contains(set(errant)) {
		w.t.Errorf("%s discarded %s and saved %q, in %v", name, errant, saved.Found, files)
	}
}

// committedAfterAll: the binlog does not show whether the engine has committed its last transaction. This one waited
// for no replica (HA rule C2).
func committedAfterAll(w *world) {
	old, others := w.ha.primary, w.others()
	for _, name := range others {
		w.shrink(name)
	}
	w.connect(old).exec("INSERT INTO ledger VALUES (1000012)")
	w.admin(old).exec("FLUSH LOCAL ENGINE LOGS") // makes sure that the commit is in the redo log
	w.instances[old].killMysqld()
	w.stopReceivers(others...)
	w.promote(others[0], others[1])
	w.sendReplica(old)
	w.must(w.rewind(old, w.awaitErrant(old).GetErrant()))
	w.await(old, "it has found what was cut in its tables", func(s *wire.Snapshot) bool {
		return s.GetErrant() != "" && s.GetCannotRewind() != "" && s.GetServer() != nil && !s.GetReady()
	})
	w.replace(old)
	w.grow(old)
	w.equal()
}

func writtenReplica(w *world) {
	name := w.others()[0]
	w.eventually("a direct write succeeds", func() bool {
		return w.inOneSession(name, "FLUSH STATUS", "SET GLOBAL super_read_only = 0", "INSERT INTO app.ledger VALUES (1000011)") == nil
	})
	s := w.awaitErrant(name)
	if s.GetCannotRewind() == "" || !set(s.GetGtid().GetExecuted()).Contains(set(s.GetErrant())) {
		w.t.Errorf("it reports %v", s)
	}
	w.shrink(name)
	w.replace(name)
	w.wantSaved(name, s.GetErrant())
	w.grow(name)
	w.equal()
}
