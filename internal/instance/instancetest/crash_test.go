// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// pause stops the instance's mysqld with SIGSTOP, so that it acknowledges nothing and keeps its connections.
func (n *node) pause() (resume func()) {
	n.w.t.Helper()
	pid := n.mysqldPID()
	n.w.must(syscall.Kill(pid, syscall.SIGSTOP))
	done := false
	resume = func() {
		if !done {
			done = true
			n.w.must(syscall.Kill(pid, syscall.SIGCONT))
		}
	}
	n.w.t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGCONT) })
	return resume
}

// waiting begins a statement on the primary that cannot be acknowledged, and returns once it waits.
func (w *world) waiting(statement string) <-chan error {
	w.t.Helper()
	c := w.connect(w.ha.primary)
	w.must(c.db.Ping())
	done := make(chan error, 1)
	go func() { done <- c.try(statement) }()
	w.awaitWaiting(statement, done)
	return done
}

// awaitWaiting waits until the server shows that the statement waits for an acknowledgement, directly or behind
// another commit. Only the first commit shows the semi-sync state, and that may be an earlier statement or the
// manager's no-op transaction.
func (w *world) awaitWaiting(statement string, done <-chan error) {
	w.t.Helper()
	server := w.admin(w.ha.primary)
	w.eventually("a commit waits", func() bool {
		select {
		case err := <-done:
			w.t.Fatalf("%s did not wait: %v", statement, err)
		default:
		}
		in := func(state string) string {
			return server.query("SELECT INFO FROM performance_schema.processlist WHERE STATE LIKE '" + state + "%'")
		}
		first := in("Waiting for semi-sync ACK")
		return strings.Contains(first, statement) || first != "" && strings.Contains(in("waiting for handler commit"), statement)
	})
}

// waitingGTID returns the GTIDs of the waiting statement and of the no-op transaction that the manager sends after it.
// It waits for both, so that later checks see the same set, and ignores snapshots that still show an earlier
// statement.
func (w *world) waitingGTID() gtid.Set {
	w.t.Helper()
	done := set(w.admin(w.ha.primary).query("SELECT @@GLOBAL.gtid_executed"))
	s := w.await(w.ha.primary, "it reports what waits", func(s *wire.Snapshot) bool {
		owned := set(s.GetGtid().GetOwned())
		return owned.Count() == 2 && owned.Intersect(done).IsEmpty()
	})
	return set(s.GetGtid().GetOwned())
}

// waitingAccount starts a CREATE USER and returns once it waits for an acknowledgement. Logins are blocked from then
// on, so only the manager, with its open connections, can observe it.
func (w *world) waitingAccount(name string) <-chan error {
	w.t.Helper()
	c := w.admin(w.ha.primary)
	w.await(w.ha.primary, "nothing waits yet", func(s *wire.Snapshot) bool { return s.GetServer().GetWaitSessions() == 0 })
	done := make(chan error, 1)
	go func() { done <- c.try("CREATE USER " + name + "@'%' IDENTIFIED BY 'x'") }()
	w.await(w.ha.primary, "the statement waits", func(s *wire.Snapshot) bool {
		return s.GetServer().GetWaitSessions() > 0 && s.GetGtid().GetOwned() != ""
	})
	return done
}

// crash kills the mysqld of an instance, and returns a function that waits until it runs again.
func (w *world) crash(name string) (returned func()) {
	w.t.Helper()
	before := w.snapshot(name).GetServer().GetStartId()
	w.instances[name].killMysqld()
	return func() {
		w.t.Helper()
		w.await(name, "it runs again", func(s *wire.Snapshot) bool {
			return s.GetState() == wire.State_STATE_RUNNING && s.GetServer() != nil && s.GetServer().GetStartId() != before
		})
	}
}

func replicaCrashes(w *world) {
	l := w.write()
	l.progress(20)
	returned := w.crash("db-2")
	w.shrink("db-2")
	l.progress(20)
	returned()
	w.grow("db-2")
	l.progress(20)
	l.end()
	w.t.Logf("%d rows acknowledged, longest pause %s", l.count(), l.gap.Round(time.Millisecond))
	w.equal()
	for _, name := range w.ha.inSync {
		l.verify(name)
	}
}

func primaryCrashes(w *world) {
	uuid := w.snapshot("db-0").GetServer().GetServerUuid()
	resume := w.instances["db-2"].pause()
	result := w.waiting("INSERT INTO ledger VALUES (2000001)")
	w.instances["db-0"].killMysqld()
	if err := <-result; err == nil {
		w.t.Error("a commit returned success without an acknowledgement")
	}
	w.await("db-0", "it is offline and reports its set", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_OFFLINE && s.GetOffline() && s.GetGtid() != nil
	})
	w.sendPrimary()
	s := w.await("db-0", "it waits for its members", func(s *wire.Snapshot) bool {
		return w.applied(s) && strings.Contains(s.GetWhy(), "db-2")
	})
	if s.GetServer().GetOpen() || s.GetReady() || !s.GetServer().GetOfflineMode() || !s.GetServer().GetSuperReadOnly() {
		w.t.Errorf("it is not closed: %v", s.GetServer())
	}
	if s.GetServer().GetServerUuid() != uuid {
		w.t.Error("it took a new server_uuid although it knows every GTID of its binlog (F13)")
	}
	resume()
	w.await("db-0", "it is open", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.connect("db-0").exec("INSERT INTO ledger VALUES (2000002)")
	w.equal()
	if got := w.admin("db-2").query("SELECT COUNT(*) FROM app.ledger WHERE id > 2000000"); got != "2" {
		w.t.Errorf("db-2 has %s of 2 rows", got)
	}
}

// An account-management statement waits for a disconnected replica. That blocks all logins, including the replica's,
// and only killing mysqld ends it (HA rule B1).
func blockedLogins(w *world) {
	w.instances["db-2"].pause()
	result := w.waitingAccount("blocked")
	start := w.snapshot("db-0").GetServer().GetStartId()
	w.instances["db-2"].killMysqld()
	if err := <-result; err == nil {
		w.t.Error("a statement returned success without an acknowledgement")
	}
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && s.GetServer().GetStartId() != start
	})
	if !w.instances["db-0"].logged("all logins are blocked") {
		w.t.Error("it was not killed for the blocked logins")
	}
	w.equal()
}

// blockedLoginsOfAnAbsentMember: while the member is down, killing mysqld would not help and would end the remaining
// reads. It is killed only once the member is back to log in.
func blockedLoginsOfAnAbsentMember(w *world) {
	n := w.instances["db-2"]
	n.pause()
	result := w.waitingAccount("absent")
	start := w.snapshot("db-0").GetServer().GetStartId()
	n.kill()
	s := w.await("db-0", "it reports what is missing", func(s *wire.Snapshot) bool {
		return strings.Contains(s.GetWhy(), "logins are blocked") && strings.Contains(s.GetWhy(), "db-2 is not responding")
	})
	if s.GetServer().GetStartId() != start {
		w.t.Error("it was killed although the member could not come back")
	}
	n.start()
	if err := <-result; err == nil {
		w.t.Error("a statement returned success without an acknowledgement")
	}
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && s.GetServer().GetStartId() != start
	})
	w.equal()
}

// removeBehindAccountStatement removes db-1 while an account-management statement waits for it. That statement blocks
// the manager's own account statements and all logins (HA rule B1). Killing the primary for it would block writes for
// about five seconds.
func (w *world) removeBehindAccountStatement(result <-chan error, goOn func() (stop func())) {
	w.t.Helper()
	defer goOn()()
	// A barrier GTID that the same snapshot does not hold counts as rolled back, and the other members need not have it.
	passedOver := w.ever("db-0", func(s *wire.Snapshot) bool {
		return !set(s.GetGtid().GetExecuted()).Union(set(s.GetGtid().GetOwned())).Contains(set(s.GetServer().GetBarrier()))
	})
	start := w.snapshot("db-0").GetServer().GetStartId()
	most := w.admin("db-2").query("SELECT @@max_connections")
	w.shrink("db-1")
	if passedOver() {
		w.t.Error("a commit that had begun meanwhile could be released by the acknowledgement of db-1")
	}
	if err := <-result; err != nil {
		w.t.Errorf("db-2 has the statement, and it fails: %v", err)
	}
	if w.snapshot("db-0").GetServer().GetStartId() != start {
		w.t.Error("mysqld was killed for it")
	}
	w.eventually("max_connections is restored", func() bool { return w.admin("db-0").query("SELECT @@max_connections") == most })
	if got := w.admin("db-0").query("SELECT account_locked FROM mysql.user WHERE User = 'keelson_repl_1'"); got != "Y" {
		w.t.Errorf("db-1 can log in to acknowledge: locked is %q", got)
	}
}

// periodicCommits opens many sessions in advance. The returned function commits one row per session, one after
// another, until it is stopped. Each commit may wait.
func (w *world) periodicCommits(from int) (begin func() (stop func())) {
	w.t.Helper()
	everything := w.administrator("db-0") // accounts with only schema privileges would block too
	sessions := make([]*session, 50)
	for n := range sessions {
		sessions[n] = &session{w: w, db: w.open("db-0", everything)}
		w.must(sessions[n].db.Ping())
	}
	return func() func() {
		var all sync.WaitGroup
		over := make(chan struct{})
		all.Go(func() {
			tick := time.NewTicker(10 * time.Millisecond)
			defer tick.Stop()
			for n, c := range sessions {
				select {
				case <-over:
					return
				case <-tick.C:
				}
				all.Go(func() {
					if err := c.try(fmt.Sprintf("INSERT INTO app.ledger VALUES (%d)", from+n)); err != nil {
						w.t.Errorf("a row was not committed: %v", err)
					}
				})
			}
		})
		return func() { close(over); all.Wait() }
	}
}

// shrinkBehindAnAccountStatement: the replica hangs and stays connected.
func shrinkBehindAnAccountStatement(w *world) {
	goOn := w.periodicCommits(7_000_000)
	resume := w.instances["db-1"].pause()
	w.removeBehindAccountStatement(w.waitingAccount("behind"), goOn)
	resume()
	w.grow("db-1")
	w.equal()
}

// startAgain starts an instance that was killed, and returns once it accepts orders.
func (w *world) startAgain(name string) {
	w.t.Helper()
	before := w.snapshot(name).GetManagerId()
	w.instances[name].start()
	w.await(name, "it is back", func(s *wire.Snapshot) bool { return s.GetManagerId() != before })
}

// rejoin starts an instance that was killed and removed, and adds it to the in-sync set again.
func (w *world) rejoin(name string) {
	w.t.Helper()
	w.startAgain(name)
	w.grow(name)
}

// shrinkWhileLoginsBlocked: the replica is down and disconnected.
func shrinkWhileLoginsBlocked(w *world) {
	goOn := w.periodicCommits(8_000_000)
	w.instances["db-1"].kill()
	c := w.admin("db-0")
	result := make(chan error, 1)
	go func() { result <- c.try("CREATE USER gone@'%' IDENTIFIED BY 'x'") }()
	w.await("db-0", "the statement waits, and the replica has gone", func(s *wire.Snapshot) bool {
		return s.GetServer().GetWaitSessions() > 0 && s.GetServer().GetClients() == 1
	})
	w.removeBehindAccountStatement(result, goOn)
	w.rejoin("db-1")
	w.equal()
}

// accountsChangeWhileAMemberJoins: a CREATE USER that starts after the primary waits for the member, but before the
// member has logged in, would block that login and get the primary killed. If a statement takes over a second, the
// member is admitted without the lock, so the test retries on a busy machine.
func accountsChangeWhileAMemberJoins(w *world) {
	for range 3 {
		w.skipLogs()
		w.shrink("db-1")
		start := w.snapshot("db-0").GetServer().GetStartId()
		stop := w.changeAccounts()
		w.grow("db-1")
		err := stop()
		again := w.snapshot("db-0").GetServer().GetStartId() != start
		w.await("db-0", "it is open", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
		w.equal()
		if w.instances["db-0"].logged("Admitting a member without blocking account-management statements") {
			continue
		}
		if again || err != nil {
			w.t.Errorf("the primary was restarted: %t; accounts change: %v", again, err)
		}
		return
	}
	w.t.Error("the primary never blocks account changes while it admits a member")
}

// changeAccounts repeatedly creates and drops an account on the primary until that fails or stop is called. stop
// returns the error.
func (w *world) changeAccounts() (stop func() error) {
	w.t.Helper()
	c, over, result := w.admin("db-0"), make(chan struct{}), make(chan error, 1)
	go func() {
		for {
			select {
			case <-over:
				result <- nil
				return
			default:
			}
			if err := errors.Join(c.try("CREATE USER IF NOT EXISTS joins@'%' IDENTIFIED BY 'x'"), c.try("DROP USER IF EXISTS joins@'%'")); err != nil {
				result <- err
				return
			}
		}
	}()
	return func() error { close(over); return <-result }
}

// membersChangeDuringABackup: a backup holds its lock for hours and blocks account-management statements. That must
// not be mistaken for a statement that waits for its acknowledgement, which gets the primary killed.
func membersChangeDuringABackup(w *world) {
	start := w.snapshot("db-0").GetServer().GetStartId()
	w.admin("db-0").exec("GRANT BACKUP_ADMIN ON *.* TO " + owner + "@'%'")
	w.connect("db-0").exec("LOCK INSTANCE FOR BACKUP") // its session stays open
	w.instances["db-1"].kill()
	write := w.waiting("INSERT INTO ledger VALUES (4000001)")
	w.shrink("db-1")
	w.must(<-write)
	s := w.await("db-0", "it reports the killed session", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "locked the instance for a backup") })
	if s.GetServer().GetStartId() != start {
		w.t.Error("the primary was restarted")
	}
	w.rejoin("db-1")
	w.equal()
}

// A statement without an InnoDB transaction waits for its ACK, the binlog is rotated, and the server crashes. It
// forgets the GTID and would generate it again (HA rule A2).
func forgottenGTID(w *world) {
	resume := w.instances["db-2"].pause()
	result := w.waiting("ANALYZE TABLE ledger")
	forgotten := w.waitingGTID()
	w.admin("db-0").exec("FLUSH BINARY LOGS")
	before, start := w.snapshot("db-0").GetServer().GetServerUuid(), w.snapshot("db-0").GetServer().GetStartId()
	w.instances["db-0"].killMysqld()
	<-result
	resume()
	// Its members confirm the role, so no order is needed.
	s := w.await("db-0", "it is open again", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && s.GetServer().GetStartId() != start
	})
	if s.GetServer().GetServerUuid() == before {
		w.t.Error("it kept its server_uuid although it had forgotten a GTID")
	}
	if !set(s.GetGtid().GetExecuted()).Contains(forgotten) {
		w.t.Errorf("executed %s lacks the statement's %s", s.GetGtid().GetExecuted(), forgotten)
	}
	w.connect("db-0").exec("INSERT INTO ledger VALUES (3000001)")
	w.equal()
	if got := w.admin("db-1").query("SELECT COUNT(*) FROM app.ledger WHERE id = 3000001"); got != "1" {
		w.t.Errorf("db-1 has %s of 1 row", got)
	}
}

// holeInAReplica: a commit without an XID waits for its acknowledgement, the binlog is rotated, and a replica
// reconnects at that moment. It never receives that commit but acknowledges it with the next one, and could be
// promoted without its rows.
func holeInAReplica(w *world) {
	w.must(w.inOneSession("db-0", "XA START 'x'", "INSERT INTO app.ledger VALUES (3100001)", "XA END 'x'", "XA PREPARE 'x'"))
	resume := w.instances["db-2"].pause()
	result := w.waiting("XA COMMIT 'x'")
	never := w.waitingGTID()
	w.admin("db-0").exec("FLUSH BINARY LOGS")
	w.instances["db-2"].killMysqld()
	resume()
	w.must(<-result)
	w.await("db-2", "it reports that it needs a clone", func(s *wire.Snapshot) bool {
		return s.GetServer().GetNeedsClone() && strings.Contains(s.GetServer().GetReceiverError(), never.String())
	})
	w.shrink("db-2")
	w.replace("db-2")
	w.grow("db-2")
	w.equal()
}

func primaryResumes(w *world) {
	l := w.write()
	l.progress(5)
	w.instances["db-0"].kill()
	w.instances["db-0"].start() // and no order is sent
	w.await("db-0", "it has opened without an order", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	l.progress(5)
	l.end()
	w.equal()
	l.verify("db-1")
}

// memberIsNotPartlyAdmitted: a container stops after it has stored a new member but before it has updated that
// member's account. It resumes without an order, and the account still belongs to the previous incarnation.
func memberIsNotPartlyAdmitted(w *world) {
	const account = "keelson_repl_1"
	w.must(w.inOneSession("db-0", "SET SESSION sql_log_bin = 0", "ALTER USER "+account+` ATTRIBUTE '{"incarnation": "before"}'`))
	w.instances["db-0"].kill()
	w.instances["db-0"].start() // and no order is sent
	w.await("db-0", "all but that one are there", func(s *wire.Snapshot) bool {
		return s.GetWhy() == "not open yet: db-1 is not connected to this server"
	})
	if locked := w.admin("db-0").query("SELECT account_locked FROM mysql.user WHERE User = '" + account + "'"); locked != "Y" {
		w.t.Error("the account was unlocked as it was")
	}
	w.sendRoles()
	w.await("db-0", "it is open", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.equal()
}

// logsAreMarked: the GTIDs before a rotation are stored, so that a scan can start at the new file.
func logsAreMarked(w *world) {
	server := w.admin("db-0")
	server.exec("FLUSH BINARY LOGS")
	file, _, _ := strings.Cut(server.query("SHOW BINARY LOG STATUS"), "\t")
	w.eventually("the file is marked", func() bool {
		mark := w.instances["db-0"].stored().Logs
		return mark != nil && mark.File == file
	})
}

// After a container is killed, another process in the new container may have the PID in mysqld's socket lock file.
// mysqld must still start.
func TestStaleSocketLockDoesNotBlockStart(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	n := w.instances["db-0"]
	n.kill()
	w.must(os.WriteFile(n.setup.Paths.Socket()+".lock", []byte(strconv.Itoa(os.Getpid())+"\n"), 0o600))
	n.start()
	w.await("db-0", "it is back", func(*wire.Snapshot) bool { return true })
	w.sendRoles()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
}

// A primary that was the only member is lost, and the user promotes another instance. If the old primary returns while
// no operator runs, it has no member to ask, but must not open beside the new one.
func TestSoleMemberChecksPeersBeforeResuming(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.shrink("db-1")
	w.instances["db-0"].kill()
	w.cas(func(h *ha) { h.epoch++ })
	w.sendReplica("db-1")
	w.instances["db-0"].start()
	w.await("db-0", "it names the peer with newer state", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_OFFLINE && strings.Contains(s.GetWhy(), "db-1 reports a later epoch")
	})
}

// A cluster that is created over a retained volume may refuse its data.
func TestSoleMemberOfAnEarlierClusterWaitsForTheOperator(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	n.setup.Timeouts.Operator = time.Nanosecond
	w.build(1)
	restart := func() *wire.Snapshot {
		before := w.snapshot("db-0").GetManagerId()
		n.kill()
		n.start()
		return w.await("db-0", "it has decided whether to start", func(s *wire.Snapshot) bool {
			return s.GetManagerId() != before && (s.GetReady() || strings.Contains(s.GetWhy(), "waiting for the operator to confirm"))
		})
	}
	n.setup.OwnerUID = "recreated"
	if restart().GetReady() {
		t.Fatal("it has opened without an order")
	}
	w.openAll()
	if !restart().GetReady() {
		t.Error("it does not resume a role that the present cluster has ordered")
	}
}

func TestPrimaryStaysOfflineIfPeerHasNewerOrder(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.instances["db-0"].kill()
	w.cas(func(h *ha) { h.epoch++ })
	w.sendReplica("db-1") // of the same primary, in the next epoch
	w.instances["db-0"].start()
	w.await("db-0", "it names the peer with newer state", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_OFFLINE && strings.Contains(s.GetWhy(), "db-1 has a newer command")
	})
	w.instances["db-1"].kill()
	w.await("db-0", "it misses db-1", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_OFFLINE && strings.Contains(s.GetWhy(), "db-1 is not responding")
	})
	w.sendPrimary()
	w.await("db-0", "an order starts it", func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_RUNNING })
}

func TestInterruptedCloneLeavesAnEmptyInstance(t *testing.T) {
	w := newWorld(t, 2)
	w.bootstrap()
	n := w.instances["db-1"]
	n.start()
	w.awaitEmpty("db-1")
	_, err := w.pool.Clone(t.Context(), n.key(), w.cloneOrder("db-0", ""))
	w.must(err)
	w.eventually("the clone is under way", func() bool {
		_, err := os.Stat(n.setup.Paths.Incoming())
		return err == nil
	})
	n.kill()
	n.start()
	s := w.await("db-1", "it is empty again", inState(wire.State_STATE_EMPTY))
	if s.GetReady() || s.GetMarker().GetInitialized() || s.GetMarker().GetEpoch() != w.ha.epoch {
		t.Errorf("after an interrupted clone: ready %v, marker %v", s.GetReady(), s.GetMarker())
	}
	_, err = w.pool.SetRole(t.Context(), n.key(), w.replicaOrder())
	w.wantCode(err, "FailedPrecondition")
	w.clone("db-1")
	w.grow("db-1")
}

// An instance whose volume is restored from an older copy needs a new server_uuid. Otherwise it would drop its own
// later transactions as a replica, and generate the same GTIDs again as the primary.
func TestRestoredInstanceGetsNewUUID(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	n, copied := w.instances["db-0"], t.TempDir()
	n.kill()
	w.must(os.CopyFS(copied, os.DirFS(n.setup.Paths.Data)))
	n.start()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.connect("db-0").exec("INSERT INTO ledger VALUES (1)")
	before := w.snapshot("db-0").GetServer().GetServerUuid()
	w.changePrimary()
	w.shrink("db-0")
	n.kill()
	w.must(os.RemoveAll(n.setup.Paths.Data))
	w.must(os.CopyFS(n.setup.Paths.Data, os.DirFS(copied)))
	n.start()
	w.await("db-0", "it is there", func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_OFFLINE })
	w.sendReplica("db-0")
	w.await("db-0", "it replicates under another server_uuid", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.GetServer().GetServerUuid() != before && s.GetServer().GetReceiver() == wire.ReceiverState_RECEIVER_STATE_CONNECTED
	})
	w.grow("db-0")
	w.changePrimary()
	w.connect("db-0").exec("INSERT INTO ledger VALUES (2)")
	w.equal()
}
