// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/drain"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// admit applies the member list and the acknowledgement count. A count is raised before the list changes and lowered
// after, so that commits always wait for at least as many replicas as the stricter of the old and new rule requires.
func (p *pass) admit(want Primary) error {
	before := p.Memory.ackCount
	p.noticeAckCountChange()
	if fellBack := p.st.SourceEnabled && !p.st.SourceStatus; fellBack && want.WaitFor > 0 {
		// mysqld has fallen back to asynchronous replication, and would resume waiting only after the members catch up. No
		// commit is waiting, so resetting the count releases none.
		if err := p.do(p.setCount(0)); err != nil {
			return err
		}
	}
	if countRises(p.st, want.WaitFor) && !p.drained(want) {
		// Take the lock only for a new member. If a user lowered the count, long-running DDL could delay the lock, and
		// clients would get unreplicated writes acknowledged meanwhile.
		if want.WaitFor > before {
			p.lockForBackup()
		}
		if err := p.do(p.setCount(want.WaitFor)); err != nil {
			return err
		}
	}
	if err := p.admitList(want); err != nil {
		return err
	}
	return p.lowerCount(want)
}

// lowerCount lowers the acknowledgement count if the order requires it.
func (p *pass) lowerCount(want Primary) error {
	if !countFalls(p.st, want.WaitFor) {
		return nil
	}
	if err := p.do(p.setCount(want.WaitFor)); err != nil {
		return err
	}
	p.Log.Info("Lowered the acknowledgement count", "replicas", want.WaitFor)
	if !p.Memory.ConnectionsBlocked() {
		return nil
	}
	p.Memory.block.since = time.Now()
	return p.admitList(want) // accounts can be locked now
}

// drained reports whether the primary has closed gracefully and reported it, so that a successor may already be chosen.
// It then needs no acknowledgements, unless accounts must change: that lifts super_read_only briefly, and a privileged
// user could commit meanwhile.
func (p *pass) drained(want Primary) bool {
	_, _, changed := p.diffAccounts(want)
	return want.Drain && p.Memory.closed && p.st.SuperReadOnly && !changed
}

func countRises(st mysql.Status, count int) bool {
	return count > 0 && (!st.SourceEnabled || count > st.WaitFor)
}

func countFalls(st mysql.Status, count int) bool {
	return st.SourceEnabled && (count == 0 || count < st.WaitFor)
}

func (p *pass) setCount(count int) func(context.Context) error {
	return func(ctx context.Context) error {
		p.Memory.ackCount = 0 // unknown until the statement succeeds
		if err := p.DB.WaitForAcks(ctx, count); err != nil {
			return err
		}
		p.Memory.ackCount = count
		return nil
	}
}

// admitList unlocks the members' accounts, locks all other replication accounts and kills their sessions. The catch-up
// account is unlocked on every primary; it never acknowledges. If accounts cannot be locked, all new connections are
// blocked instead.
func (p *pass) admitList(want Primary) error {
	logins, lock, changed := p.diffAccounts(want)
	if !changed {
		return errors.Join(p.evict(), p.unblockConnections())
	}
	err := p.updateAccounts(want, logins, lock)
	if err != nil && (p.Memory.ConnectionsBlocked() || errors.Is(err, errLoginsBlocked) && len(logins) == 0 && removesMember(want)) {
		return p.blockConnections(want, err) // nil means that the list is in effect
	}
	if err != nil {
		return err
	}
	p.Memory.remember(want)
	if err := errors.Join(p.evict(), p.unblockConnections()); err != nil {
		return err
	}
	return p.refresh()
}

// updateAccounts sets up the members' accounts and locks all others.
func (p *pass) updateAccounts(want Primary, logins []mysql.Login, lock []string) error {
	m := p.Memory
	if out := slices.Concat(lock, m.stale(want)); len(out) > 0 {
		m.mustEvict(out)
	}
	if m.ConnectionsBlocked() && p.loginBlocker(ackerMissing).Exists() {
		return errLoginsBlocked // each attempt would break a pool connection
	}
	m.barrier = nil
	if err := p.blockUnreplicatedWrites(want); err != nil {
		return err
	}
	stalled := ackerMissing
	if removesMember(want) {
		stalled = waitsForRemovedMember
	}
	return p.changeAccounts(stalled, func(ctx context.Context) error {
		return p.DB.AdmitMembers(ctx, m.backupLock, logins, lock, []string{naming.AccountCatchup})
	})
}

// diffAccounts returns the account changes that mysqld needs. changed is false if there are none.
func (p *pass) diffAccounts(want Primary) (logins []mysql.Login, lock []string, changed bool) {
	listed, stored := map[string]bool{naming.AccountCatchup: true}, map[string]mysql.Account{}
	for _, a := range p.st.Accounts {
		stored[a.Name] = a
	}
	changed = p.Memory.admitted == nil || stored[naming.AccountCatchup].Locked
	for _, peer := range want.Peers {
		if !hasCredentials(peer, stored[peer.Account]) {
			continue
		}
		listed[peer.Account] = true
		// Send only changes: commits wait during a shrink, and each account-management statement is a write.
		if !p.isAdmitted(peer, stored) {
			logins = append(logins, mysql.Login{Name: peer.Account, Incarnation: peer.Incarnation, Subject: peer.Subject, Password: peer.Password})
		}
	}
	for name, a := range stored {
		if !listed[name] && !a.Locked {
			lock = append(lock, name)
		}
	}
	slices.Sort(lock)
	return logins, lock, changed || len(logins) > 0 || len(lock) > 0
}

// hasCredentials reports whether a member's account can be unlocked: either this process received its password, or the
// account was set up for this incarnation. The container can exit between storing an order and setting up the account,
// and then resume without an operator. The account would have no privileges, or the password of the previous
// incarnation, which could acknowledge writes that it does not keep (HA rule F4). It stays locked until an order
// provides the password.
func hasCredentials(peer Peer, stored mysql.Account) bool {
	return peer.Password != "" || stored.Incarnation != "" && stored.Incarnation == peer.Incarnation
}

// isAdmitted reports whether a member's account is already unlocked and up to date.
func (p *pass) isAdmitted(peer Peer, stored map[string]mysql.Account) bool {
	account, there := stored[peer.Account]
	return there && !account.Locked && p.Memory.knows(peer)
}

func (m *Memory) knows(peer Peer) bool {
	known, ok := m.admitted[peer.Account]
	password := digest(peer.Password)
	return ok && known.incarnation == peer.Incarnation && (password == "" || password == known.password)
}

// stale returns the accounts of members that were admitted with different credentials. Their existing sessions belong
// to another incarnation.
func (m *Memory) stale(want Primary) []string {
	var out []string
	for _, peer := range want.Peers {
		if _, before := m.admitted[peer.Account]; before && !m.knows(peer) {
			out = append(out, peer.Account)
		}
	}
	return out
}

func (m *Memory) remember(want Primary) {
	old := m.admitted
	m.admitted = map[string]login{}
	for _, peer := range want.Peers {
		l := login{incarnation: peer.Incarnation, password: digest(peer.Password)}
		if before, ok := old[peer.Account]; ok && l.password == "" && before.incarnation == l.incarnation {
			l.password = before.password
		}
		m.admitted[peer.Account] = l
	}
}

// loginGrace is how long pending logins get before they are killed. One may belong to an evicted member, and a client's
// login is finished by then. Commits may wait meanwhile.
const loginGrace = 200 * time.Millisecond

const (
	// evictPollInterval is the time between two checks for remaining sessions, and evictTimeout bounds one pass.
	evictPollInterval = 2 * time.Millisecond
	evictTimeout      = 2 * loginGrace
	// dumpGrace is the time before a no-op transaction is committed. The binlog dump thread of a lost replica exits only
	// when it has something to send, and if all clients wait for that replica, nothing is written for a second.
	dumpGrace = 50 * time.Millisecond
)

// evict kills the sessions of accounts that were locked in this pass or in an earlier, interrupted one.
func (p *pass) evict() error {
	out := p.Memory.toEvict
	if out == nil {
		return nil
	}
	if out.last == 0 {
		last, err := p.DB.LastConnectionID(p.ctx)
		if err != nil {
			return err
		}
		out.last, out.since = last, time.Now()
	}
	err := p.untilGone(func(ctx context.Context) (gone bool, err error) {
		found, err := p.DB.Evict(ctx, mysql.Eviction{Accounts: out.accounts, Last: out.last, Logins: time.Since(out.since) > loginGrace})
		return !found, err
	})
	if err == nil {
		p.Memory.toEvict = nil
	}
	return err
}

// untilGone kills sessions repeatedly until none is left.
func (p *pass) untilGone(end func(context.Context) (gone bool, err error)) error {
	again := time.NewTicker(evictPollInterval)
	defer again.Stop()
	for began, sentNoOp := time.Now(), false; time.Since(began) < evictTimeout; <-again.C {
		if waiting := p.st.WaitSessions > 0 && p.Memory.MayCommit(p.st); waiting && !sentNoOp && time.Since(began) > dumpGrace {
			p.CommitNoOp()
			sentNoOp = true
		}
		if gone, err := end(p.ctx); err != nil || gone {
			return err
		}
	}
	return waitf("waiting for the sessions of locked replication accounts to close")
}

// excludeNonMembers excludes semi-sync replicas that are not members, such as another cluster that replicates from this
// one with the plugin enabled, or a removed instance that is still connected. mysqld counts any acknowledgement, so a
// member could otherwise lack an acknowledged write (HA rule A6).
func (p *pass) excludeNonMembers(want Primary) {
	var members []string
	here := 0
	for _, peer := range want.Peers {
		members = append(members, peer.Account)
		if p.hasDumpThread(peer.Account) {
			here++
		}
	}
	if want.WaitFor == 0 || want.Drain && !p.Memory.draining.Running() || p.st.Clients <= here {
		return
	}
	excluded, err := p.DB.ExcludeSemiSyncNonMembers(p.ctx, members)
	if err != nil {
		p.Log.Error(err, "Failed to exclude semi-sync replicas that are not members")
	}
	for _, one := range excluded {
		p.Log.Info("Excluded a semi-sync replica that is not a member", "account", one.User, "host", one.Host)
		if !one.Own {
			p.Memory.Note(whyExcluded(one))
		}
	}
}

// whyExcluded explains to the user what happened to the replica's account and how to restore it.
func whyExcluded(one mysql.Excluded) string {
	became, undo := "lost the REPLICATION SLAVE privilege", "grant it again, or change the spec of its MySQLUser"
	if one.Locked {
		became, undo = "was locked on this instance", "unlock it"
	}
	return fmt.Sprintf("a replica at %s acknowledged writes but is not a member, so its account %s %s: "+
		"disable rpl_semi_sync_replica_enabled on that replica, then %s", one.Host, one.User, became, undo)
}

// readBarrier records the transactions that were committed or in flight under the previous list, once for each list and
// count (HA rule A3).
func (p *pass) readBarrier(want Primary) error {
	list := listKey(want)
	if b := p.Memory.barrier; b != nil && p.Memory.listed == list {
		// A transaction that is neither owned nor executed was rolled back, so no member will ever have it (HA rule M3).
		left := b.Intersect(p.st.Executed.Union(p.st.Owned))
		p.Memory.barrier = &left
		return nil
	}
	// Refresh the status, which is published with the barrier. An older status could lack a commit that began meanwhile.
	// That commit would count as rolled back, although only the removed member may have acknowledged it.
	if err := p.refresh(); err != nil {
		return err
	}
	barrier := p.st.Executed.Union(p.st.Owned)
	p.Memory.barrier, p.Memory.listed = &barrier, list
	return nil
}

func listKey(want Primary) string {
	parts := []string{strconv.Itoa(want.WaitFor)}
	for _, peer := range want.Peers {
		parts = append(parts, peer.Name, peer.Incarnation)
	}
	return key(parts...)
}

func (p *pass) closeFirst(want Primary) error {
	p.Memory.serves = p.Memory.serves && want.Open
	if !want.Drain {
		p.Memory.endDrain()
	}
	if want.Open || want.Drain {
		return nil
	}
	if err := p.abandonFeed(); err != nil {
		return err
	}
	return p.closeToClients()
}

// drain closes the primary gracefully: waiting commits get their acknowledgements first. It is the last step, because
// the list may have to shrink before they do.
func (p *pass) drain(want Primary) error {
	if want.Open {
		return nil
	}
	if err := p.refuseWrites(); err != nil {
		return err
	}
	known := p.drained(want)
	if err := p.confirmClosed(); err != nil || !known || !p.st.SourceEnabled {
		return err
	}
	if err := p.disconnectBeforeHandover(); err != nil {
		return err
	}
	// Disable the semi-sync source side now, while the replicas are connected, so that it finishes when the first one
	// disconnects. Later it would take up to a second, the polling interval of mysqld's ACK receiver thread.
	return p.do(p.setCount(0))
}

// refuseWrites sets super_read_only once the router's sessions are drained.
func (p *pass) refuseWrites() error {
	if p.st.SuperReadOnly {
		return nil
	}
	if p.Memory.draining == nil {
		p.Memory.draining = drain.Start(p.ctx, p.DB, p.Routers, p.Log)
	}
	if p.Memory.draining.Running() {
		return PendingError{For: "not closed yet: the router's sessions are finishing their transactions"}
	}
	err := p.do(p.DB.DrainWrites)
	if errors.Is(err, mysql.ErrTimeout) {
		return PendingError{For: "not closed yet: a write is still running"}
	}
	return err
}

// blockUnreplicatedWrites blocks client writes on a closed primary that waits for no replica, before accounts are
// changed. That lifts super_read_only briefly, and a privileged client could commit a write that only this server has.
func (p *pass) blockUnreplicatedWrites(want Primary) error {
	if p.Memory.follows {
		return p.allowAccountChanges()
	}
	if !p.st.SuperReadOnly || want.WaitFor > 0 {
		return nil
	}
	return p.blockWrites()
}

// blockWrites kills client sessions and makes new ones read-only; see unblockWrites. The flags are set first, because
// the call can fail halfway.
func (p *pass) blockWrites() error {
	p.Memory.writesBlocked, p.Memory.demoted, p.Memory.demotedAt = true, true, time.Now()
	return p.DB.BlockClientWrites(p.ctx)
}

// disconnectBeforeHandover kills client sessions before semi-sync is disabled. XA COMMIT ignores read-only mode, so a
// transaction manager could see a commit succeed that is still only prepared on the new primary.
func (p *pass) disconnectBeforeHandover() error {
	if err := errors.Join(p.blockWrites(), p.do(p.disconnectClients)); err != nil {
		return err
	}
	return p.confirmClosed()
}

// confirmClosed records that nothing more can be committed. It rereads the GTID sets after observing that, because a
// commit could fall between the two within a single status read.
func (p *pass) confirmClosed() error {
	is := func() bool { return p.st.SuperReadOnly && p.st.WaitSessions == 0 }
	if is() && !p.Memory.closed {
		if err := p.refresh(); err != nil {
			return err
		}
	}
	if p.Memory.closed = is(); !p.Memory.closed {
		return PendingError{For: fmt.Sprintf("not closed yet: %d commits wait for an acknowledgement", p.st.WaitSessions)}
	}
	return nil
}

func (p *pass) open(want Primary) error {
	if !want.Open {
		return nil
	}
	if want.Feed.Host != "" {
		return p.follow(want)
	}
	if err := p.unblockWrites(); err != nil {
		return err
	}
	if err := p.mayOpen(want); err != nil {
		return err
	}
	p.noticeClosed()
	if err := p.openForWrites(want); err != nil {
		return err
	}
	p.Memory.opened, p.Memory.serves, p.Memory.closed = true, true, false
	return nil
}

// openForWrites accepts client connections and writes.
func (p *pass) openForWrites(want Primary) error {
	switch {
	case p.st.AcceptsWrites():
		return nil
	case want.WaitFor > 0 && !p.st.SourceStatus:
		// Enabling semi-sync reports success even if mysqld cannot start the thread for it.
		return PendingError{For: "not open yet: commits would not wait for acknowledgements"}
	// The instance is primary again. Sessions that were opened meanwhile may be read-only; see unblockWrites.
	case p.Memory.demoted || !p.Memory.sweepAt.IsZero():
		if err := p.DB.KillClientAndPendingSessions(p.ctx); err != nil {
			return err
		}
		p.Memory.demoted, p.Memory.sweepAt = false, time.Time{}
	}
	if err := p.do(p.DB.OpenForWrites); err != nil {
		return err
	}
	p.Log.Info("Opened for writes")
	return nil
}

// closeToClients closes an open primary. A commit that waits for an acknowledgement prevents that, and only killing
// mysqld stops the wait without reporting success (HA rule B6).
func (p *pass) closeToClients() error {
	p.Memory.opened = false
	if !p.st.SuperReadOnly {
		if err := p.do(p.DB.SetReadOnly); err != nil {
			return fmt.Errorf("close to clients: %w", stuckOnTimeout(err))
		}
	}
	if p.st.Offline {
		return nil
	}
	p.Log.Info("Closing to clients")
	return p.do(p.disconnectClients)
}

// disconnectClients rejects new clients and kills existing sessions, so that writers reconnect to the primary. A pool
// that kept its session would get read-only errors forever. offline_mode alone spares sessions with CONNECTION_ADMIN.
func (p *pass) disconnectClients(ctx context.Context) error {
	if err := p.DB.SetOffline(ctx, true); err != nil {
		return err
	}
	return p.DB.KillClientSessions(ctx)
}
