// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestFollowingPrimary(t *testing.T) {
	w, o := followOutside(t)
	w.runScenarios([]scenario{
		{"it accepts no writes and no accounts", o.staysReadOnly},
		{"a member is removed while a commit waits", o.losesAMember},
		{"a switchover waits for the feed's commits", o.switchesOver},
		{"a killed primary's tail is applied once", o.failsOver},
		{"it accepts writes when following ends", o.ends},
	})
}

func TestFollowingPrimarySurvivesFaults(t *testing.T) {
	w, o := followOutside(t)
	w.runScenarios([]scenario{
		{"a restart keeps the filter", o.restarts},
		{"a blocked worker does not block the removal of a member", o.hasABlockedWorker},
		{"a transaction that fails is reported and not skipped", o.cannotApply},
		{"it is a clone donor", o.isCloned},
		{"it is demoted while a commit waits", o.isDemoted},
		{"old transactions are no lag", o.sendsOldTransactions},
		{"it accepts writes when following ends", o.ends},
	})
}

func (o *outside) staysReadOnly(w *world) {
	o.exec("CREATE USER IF NOT EXISTS " + naming.AccountManager + "@localhost; ALTER USER " + naming.AccountManager + "@localhost ACCOUNT LOCK")
	o.arrives()
	for _, client := range []*session{w.connect(w.ha.primary), w.admin(w.ha.primary)} {
		if err := client.try("INSERT INTO app.ledger VALUES (0)"); err == nil || !strings.Contains(err.Error(), "read-only") {
			w.t.Errorf("a write returned %v", err)
		}
	}
	if s := w.snapshot(w.ha.primary); s.GetMarker().GetOpen() || s.GetServer().GetReplicaEnabled() || s.GetGtid().GetReceived() != "" {
		w.t.Errorf("release 0.3.0 would open it, it acknowledges, or it counts the feed's relay log: %v", s)
	}
	order := w.primaryOrder()
	order.Open = true
	_, err := w.pool.SetRole(w.t.Context(), w.instances[w.ha.primary].key(), order)
	w.wantCode(err, "InvalidArgument")
}

// stall pauses members, and returns when a commit of the feed waits for them.
func (w *world) stall(members ...string) (resume func()) {
	w.t.Helper()
	var all []func()
	for _, name := range members {
		all = append(all, w.instances[name].pause())
	}
	w.await(w.ha.primary, "a commit waits", func(s *wire.Snapshot) bool { return s.GetServer().GetOldestWaitMilliseconds() > 500 })
	return func() {
		for _, one := range all {
			one()
		}
	}
}

// keepsRunning returns a function that checks that the primary's mysqld was not restarted.
func (w *world) keepsRunning() func() {
	name := w.ha.primary
	before := w.snapshot(name).GetServer().GetStartId()
	return func() {
		if w.snapshot(name).GetServer().GetStartId() != before {
			w.t.Errorf("the mysqld of %s was restarted", name)
		}
	}
}

func (o *outside) losesAMember(w *world) {
	defer w.keepsRunning()()
	lost := w.others()[0]
	resume := w.stall(lost)
	w.shrink(lost)
	o.arrives()
	resume()
	w.grow(lost)
	o.arrives()
}

func (o *outside) switchesOver(w *world) {
	defer w.keepsRunning()()
	old, resume := w.ha.primary, w.stall(w.others()[0])
	w.drain()
	if s := w.await(old, "it drains", w.applied); s.GetServer().GetClosed() || s.GetServer().GetWaitSessions() == 0 {
		w.t.Errorf("the commit no longer waits, or the primary is closed nevertheless: %v", s)
	}
	resume()
	w.awaitClosed()
	w.openAll()
	o.arrives()
	others := w.closeGently()
	w.promote(others[0], others[1])
	w.grow(old)
	o.arrives()
}

// rejoin lets a former primary join. The feed sends its tail again, but not its no-ops, which need a rewind or a clone.
func (o *outside) rejoin(name string) {
	w := o.w
	o.arrives()
	w.sendReplica(name)
	if s := w.await(name, "it has compared itself", func(s *wire.Snapshot) bool { return s.Errant != nil }); s.GetErrant() != "" {
		w.t.Logf("%s has %s; cannot rewind: %q", name, s.GetErrant(), s.GetCannotRewind())
		if s.GetCannotRewind() != "" {
			w.recloneFromPrimary(name)
		} else {
			w.must(w.rewind(name, s.GetErrant()))
		}
	}
	w.grow(name)
	o.arrives()
	if left := w.snapshot(name).GetServer().GetFeed(); left != nil {
		w.t.Errorf("%s still has the feed: %v", name, left)
	}
}

func (w *world) recloneFromPrimary(name string) {
	w.t.Helper()
	_, err := w.pool.Clone(w.t.Context(), w.instances[name].key(), w.cloneOrder(w.ha.primary, w.ha.incarnations[name]))
	w.must(err)
	w.await(name, "it has other data", func(s *wire.Snapshot) bool { return s.GetMarker().GetIncarnation() != w.ha.incarnations[name] })
	w.learn(name)
}

// replace elects another primary while the old one has a commit that no member has received.
func (o *outside) replace(meanwhile func(old string)) {
	w := o.w
	old, others := w.ha.primary, w.others()
	w.stopReceivers(others...)
	w.await(old, "a commit waits", func(s *wire.Snapshot) bool { return s.GetServer().GetOldestWaitMilliseconds() > 500 })
	meanwhile(old)
	if !held(w.snapshot(others[0])).Contains(held(w.snapshot(others[1]))) {
		others[0], others[1] = others[1], others[0]
	}
	w.promote(others[0], others[1])
	o.rejoin(old)
}

func (o *outside) failsOver(w *world) { o.replace(func(old string) { w.instances[old].killMysqld() }) }

func (o *outside) isDemoted(*world) { o.replace(func(string) {}) }

func (o *outside) restarts(w *world) {
	o.arrives()
	w.instances[w.ha.primary].killMysqld()
	w.await(w.ha.primary, "it waits for its role", func(s *wire.Snapshot) bool { return s.GetOffline() })
	w.openAll()
	o.staysReadOnly(w)
}

func (o *outside) hasABlockedWorker(w *world) {
	defer w.keepsRunning()()
	o.exec("CREATE TABLE locked (id INT PRIMARY KEY)")
	o.arrives()
	reader := w.admin(w.ha.primary)
	reader.db.SetMaxIdleConns(1) // keeps the lock
	reader.exec("LOCK TABLES app.locked READ")
	o.exec("INSERT INTO locked VALUES (1)")
	w.awaitBlockedWorker(w.ha.primary)
	lost := w.others()[0]
	w.shrink(lost)
	reader.exec("UNLOCK TABLES")
	w.grow(lost)
	o.arrives()
}

func (w *world) awaitBlockedWorker(name string) {
	w.t.Helper()
	admin := w.admin(name)
	w.eventually("a worker waits for the lock", func() bool {
		return admin.query("SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_STATE = 'Waiting for table metadata lock'") != ""
	})
}

func (o *outside) cannotApply(w *world) {
	o.exec("SET sql_log_bin = 0; CREATE TABLE missing (id INT PRIMARY KEY); SET sql_log_bin = 1; INSERT INTO missing VALUES (1)")
	s := w.await(w.ha.primary, "it reports the error", func(s *wire.Snapshot) bool { return s.GetServer().GetFeed().GetApplierError() != "" })
	if !s.GetReady() || !w.applied(s) || s.GetServer().GetApplierError() != "" {
		w.t.Errorf("the primary looks broken: %v", s)
	}
	for _, name := range append(w.others(), w.ha.primary) {
		w.eventually("the table is created before the manager closes the server again", func() bool {
			return w.inOneSession(name, "SET sql_log_bin = 0, transaction_read_only = 0", "SET GLOBAL super_read_only = 0",
				"CREATE TABLE app.missing (id INT PRIMARY KEY)") == nil
		})
	}
	o.arrives()
	if got := w.admin(w.others()[0]).query("TABLE app.missing"); got != "1" {
		w.t.Errorf("the table has %q", got)
	}
}

func (o *outside) sendsOldTransactions(w *world) {
	o.stopWrites()
	o.exec("CREATE TABLE old (id INT PRIMARY KEY)")
	o.arrives()
	member := w.others()[0]
	reader := w.admin(member)
	reader.db.SetMaxIdleConns(1) // keeps the lock
	reader.exec("LOCK TABLES app.old READ")
	o.exec("SET timestamp = UNIX_TIMESTAMP() - 86400; INSERT INTO old VALUES (1); SET timestamp = DEFAULT")
	w.awaitBlockedWorker(member)
	s := w.await(member, "it lags", func(s *wire.Snapshot) bool { return s.GetServer().GetLagMilliseconds() > 0 })
	if lag := s.GetServer().GetLagMilliseconds(); lag > 3_600_000 {
		w.t.Errorf("the lag is %d ms", lag)
	}
	reader.exec("UNLOCK TABLES")
}

func (o *outside) isCloned(w *world) {
	name := w.others()[0]
	w.shrink(name)
	w.recloneFromPrimary(name)
	o.rejoin(name)
}

func (o *outside) ends(w *world) {
	o.stopWrites()
	o.arrives()
	if got, want := w.admin(w.ha.primary).query("CHECKSUM TABLE app.ledger"), o.query("CHECKSUM TABLE app.ledger"); got != want {
		w.t.Errorf("the checksum is %s, and %s outside", got, want)
	}
	w.feed = ""
	w.openAll()
	if s := w.await(w.ha.primary, "it accepts writes", (*wire.Snapshot).AcceptsWrites); s.GetServer().GetFeed() != nil {
		w.t.Errorf("it still has the feed: %v", s)
	}
	w.connect(w.ha.primary).exec("INSERT INTO ledger VALUES (0)")
	w.equal()
}
