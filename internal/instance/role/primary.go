// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// admit brings the list and the count into effect. A count that rises comes before the list, one that falls after it:
// at no moment may fewer acknowledge than the larger of the old and the new rule asks.
func (p *pass) admit(want Primary) error {
	before := p.Memory.ackCount
	p.noticeAckCountChange()
	if fellBack := p.st.SourceEnabled && !p.st.SourceStatus; fellBack && want.WaitFor > 0 {
		// It has given up waiting, and would begin again only when the members have caught up. No commit waits that this could release.
		if err := p.do(p.setCount(0)); err != nil {
			return err
		}
	}
	if countRises(p.st, want.WaitFor) && !p.drained(want) {
		// Only for somebody new: where a person had lowered the count, clients were told of writes that had no copy while a long change of a table held it up.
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

// lowerCount lets commits wait for fewer, when they are to.
func (p *pass) lowerCount(want Primary) error {
	if !countFalls(p.st, want.WaitFor) {
		return nil
	}
	if err := p.do(p.setCount(want.WaitFor)); err != nil {
		return err
	}
	p.Log.Info("Commits wait for fewer replicas", "replicas", want.WaitFor)
	if !p.Memory.ConnectionsBlocked() {
		return nil
	}
	p.Memory.block.since = time.Now()
	return p.admitList(want) // accounts can be locked now
}

// drained tells that a primary has closed gently and somebody knows: another may have been chosen already. It needs no acknowledgements
// then, unless something is to be written: statements about accounts take super_read_only away, and a person with the rights of one could
// commit meanwhile.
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
		p.Memory.ackCount = 0 // until it is done
		if err := p.DB.WaitForAcks(ctx, count); err != nil {
			return err
		}
		p.Memory.ackCount = count
		return nil
	}
}

// admitList unlocks the members' accounts and locks all others, then ends what the others have open. The account for
// catching up is unlocked on every primary; it never acknowledges. Where accounts cannot be locked, nobody at all can connect meanwhile.
func (p *pass) admitList(want Primary) error {
	logins, lock, changed := p.diffAccounts(want)
	if !changed {
		return errors.Join(p.evict(), p.unblockConnections())
	}
	err := p.updateAccounts(want, logins, lock)
	if err != nil && (p.Memory.ConnectionsBlocked() || errors.Is(err, errLoginsBlocked) && len(logins) == 0 && removesMember(want)) {
		return p.blockConnections(want, err) // nil: the list is in force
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

// updateAccounts has the accounts of members as they must be, and those of all others locked.
func (p *pass) updateAccounts(want Primary, logins []mysql.Login, lock []string) error {
	m := p.Memory
	if out := slices.Concat(lock, m.stale(want)); len(out) > 0 {
		m.mustEvict(out)
	}
	if m.ConnectionsBlocked() && p.loginBlocker(ackerMissing) != 0 {
		return errLoginsBlocked // each try would cost a connection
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

// diffAccounts returns what must be told to mysqld; changed is false when it was told already.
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
		// Only what is new is told: commits wait for a shrink, and each statement about an account is a write.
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

// hasCredentials tells that a member's account can be let in: its password came with an order to this process, or the account was set for this
// very incarnation. A container may end between the order and that, and the primary resume without an operator: what is stored is then an
// account without rights, or the password of the incarnation before, which would acknowledge what it does not keep (F4). It stays locked
// until an order brings the password.
func hasCredentials(peer Peer, stored mysql.Account) bool {
	return peer.Password != "" || stored.Incarnation != "" && stored.Incarnation == peer.Incarnation
}

// isAdmitted tells that mysqld has a member's account as it must be now.
func (p *pass) isAdmitted(peer Peer, stored map[string]mysql.Account) bool {
	account, there := stored[peer.Account]
	return there && !account.Locked && p.Memory.knows(peer)
}

func (m *Memory) knows(peer Peer) bool {
	known, ok := m.admitted[peer.Account]
	password := digest(peer.Password)
	return ok && known.incarnation == peer.Incarnation && (password == "" || password == known.password)
}

// stale returns the accounts of members that were admitted with other credentials: whoever is logged in with those
// is another incarnation.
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

// loginGrace is for logins under way, which may be those of a member that is being locked out: a client's is done by then. Commits of
// others may wait meanwhile.
const loginGrace = 200 * time.Millisecond

const (
	// evictPollInterval is between two looks, and evictTimeout bounds one pass.
	evictPollInterval = 2 * time.Millisecond
	evictTimeout      = 2 * loginGrace
	// dumpGrace is until something is sent to those who are still there: the dump for a replica that is gone ends only then, and where all
	// clients wait for its acknowledgement nobody else writes. They waited for a second.
	dumpGrace = 50 * time.Millisecond
)

// evict ends what accounts have open that were locked out, in this pass or in one before which did not get so far.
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

// untilGone ends sessions again and again until none is left.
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
	return waitf("sessions of accounts that were locked out are still there")
}

// excludeNonMembers excludes replicas that acknowledge and are no members: another cluster that follows this one with its semi-sync plugin on, or an
// instance that was left out and is still there. The server counts whoever acknowledges, and a member would lack what clients were told is kept (A6).
func (p *pass) excludeNonMembers(want Primary) {
	var members []string
	here := 0
	for _, peer := range want.Peers {
		members = append(members, peer.Account)
		if p.hasDumpThread(peer.Account) {
			here++
		}
	}
	if want.WaitFor == 0 || want.Drain || p.st.Clients <= here {
		return
	}
	excluded, err := p.DB.ExcludeSemiSyncNonMembers(p.ctx, members)
	if err != nil {
		p.Log.Error(err, "Excluding replicas that acknowledge and are no members")
	}
	for _, one := range excluded {
		p.Log.Info("Excluded a replica that acknowledges and is no member", "account", one.User, "host", one.Host)
		if !one.Own {
			p.Memory.Note(whyExcluded(one))
		}
	}
}

// whyExcluded tells a person what became of the replica's account, and how it may be used again.
func whyExcluded(one mysql.Excluded) string {
	became, undo := "has lost REPLICATION SLAVE", "grant it again"
	if one.Locked {
		became, undo = "is locked on this instance", "unlock it"
	}
	return fmt.Sprintf("a replica at %s acknowledged writes and is no member, so its account %s %s: "+
		"switch rpl_semi_sync_replica_enabled off there, then %s", one.Host, one.User, became, undo)
}

// readBarrier reads what was in flight or done under an earlier list, once for each list and count (A3).
func (p *pass) readBarrier(want Primary) error {
	list := listKey(want)
	if b := p.Memory.barrier; b != nil && p.Memory.listed == list {
		// What is neither owned nor executed any more was rolled back, and no member will ever have it (M3).
		left := b.Intersect(p.st.Executed.Union(p.st.Owned))
		p.Memory.barrier = &left
		return nil
	}
	// The status is told beside it. One that was older lacked a commit that had begun meanwhile, which passed for rolled back: it was released by the
	// acknowledgement of whoever was left out.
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
	if want.Open || want.Drain {
		return nil
	}
	return p.closeToClients()
}

// drain closes gently: whoever waits for an acknowledgement gets it, and only then the server is closed. It comes last,
// since the list may have to shrink for that.
func (p *pass) drain(want Primary) error {
	if want.Open {
		return nil
	}
	if !p.st.SuperReadOnly {
		err := p.do(p.DB.SetReadOnly)
		if errors.Is(err, mysql.ErrTimeout) {
			return PendingError{For: "not closed yet: a write does not end"}
		}
		if err != nil {
			return err
		}
	}
	known := p.drained(want)
	if err := p.confirmClosed(); err != nil || !known || !p.st.SourceEnabled {
		return err
	}
	if err := p.disconnectBeforeHandover(); err != nil {
		return err
	}
	// A replica does not wait for acknowledgements. Told now, while the replicas are connected, the server is done when the first of them
	// leaves for the new primary; told later it takes up to a second, since its thread that listens to them looks up that seldom.
	return p.do(p.setCount(0))
}

// blockUnreplicatedWrites keeps clients from writing to a closed primary that waits for nobody, while accounts are changed: the server is not super_read_only then, and
// whoever may do everything was told that a write is kept which is here alone.
func (p *pass) blockUnreplicatedWrites(want Primary) error {
	if !p.st.SuperReadOnly || want.WaitFor > 0 {
		return nil
	}
	return p.blockWrites()
}

// blockWrites sends clients away, and keeps those who come from writing; see unblockWrites. It is noted first, since it may be done in part.
func (p *pass) blockWrites() error {
	p.Memory.writesBlocked, p.Memory.demoted, p.Memory.demotedAt = true, true, time.Now()
	return p.DB.BlockClientWrites(p.ctx)
}

// disconnectBeforeHandover ends their sessions before commits wait for nobody any more. XA COMMIT heeds no read-only mode: a transaction manager was told that all is
// done, and on the new primary the transaction stayed prepared.
func (p *pass) disconnectBeforeHandover() error {
	if err := errors.Join(p.blockWrites(), p.do(p.disconnectClients)); err != nil {
		return err
	}
	return p.confirmClosed()
}

// confirmClosed notes that nothing can be committed any more. The sets that are told with it are read after that was seen: a
// commit could have come between the two within one look.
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
	if err := p.unblockWrites(); err != nil {
		return err
	}
	if !p.Memory.opened {
		if err := p.everyMemberHolds(want); err != nil {
			return err
		}
	}
	p.noticeClosed()
	if err := p.openForWrites(want); err != nil {
		return err
	}
	p.Memory.opened, p.Memory.serves, p.Memory.closed = true, true, false
	return nil
}

// openForWrites lets clients in, and lets them write.
func (p *pass) openForWrites(want Primary) error {
	switch {
	case p.st.AcceptsWrites():
		return nil
	case want.WaitFor > 0 && !p.st.SourceStatus:
		// A server that cannot start the thread for it says that it is done all the same.
		return PendingError{For: "not open yet: commits would not wait for acknowledgements"}
	case p.Memory.demoted || !p.Memory.sweepAt.IsZero(): // it leads again, and who came meanwhile may not be able to write: see unblockWrites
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

// closeToClients closes an open primary. A commit that waits for an acknowledgement keeps it from closing, and nothing
// but the end of the process ends that wait without acknowledging it (B6).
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

// disconnectClients lets nobody in and ends who is there: whoever came to write must go and look for the primary, and a pool that
// keeps its session would get refusals for ever. Offline mode alone leaves those in who hold CONNECTION_ADMIN.
func (p *pass) disconnectClients(ctx context.Context) error {
	if err := p.DB.SetOffline(ctx, true); err != nil {
		return err
	}
	return p.DB.KillClientSessions(ctx)
}

// everyMemberHolds is the condition to open (B3, C11): each member says itself that it has our executed set and that
// its receiver is connected to this server, and we see it connected. The server is closed, so its set stands still.
func (p *pass) everyMemberHolds(want Primary) error {
	var missing []string
	for _, peer := range want.Peers {
		if why := p.memberLacks(peer); why != "" {
			missing = append(missing, peer.Name+" "+why)
		}
	}
	if len(missing) > 0 {
		slices.Sort(missing)
		return PendingError{For: "not open yet: " + strings.Join(missing, "; ")}
	}
	if want.WaitFor > 0 && (!p.st.SourceStatus || p.st.Clients < want.WaitFor) {
		return PendingError{For: fmt.Sprintf("not open yet: %d members must acknowledge and %d do", want.WaitFor, p.st.Clients)}
	}
	return nil
}

func (p *pass) memberLacks(peer Peer) string {
	a, err := p.Asker.Ask(p.ctx, peer.Name)
	switch {
	case err != nil:
		return "does not answer"
	case a.ClusterUID != p.ClusterUID:
		return "belongs to another cluster"
	case a.Incarnation != peer.Incarnation:
		return "is another incarnation"
	case !a.Known:
		return "cannot tell its set"
	case !a.Held.Contains(p.st.Executed):
		// The set changes with each look, and what is told is kept in the cluster's status.
		p.Log.V(1).Info("A member lacks transactions", "member", peer.Name, "gtid", p.st.Executed.Subtract(a.Held).String())
		return "lacks transactions"
	case a.SourceUUID != p.st.ServerUUID || !p.hasDumpThread(peer.Account):
		return "is not connected to this server"
	}
	return ""
}

func (p *pass) hasDumpThread(account string) bool {
	return slices.ContainsFunc(p.st.DumpThreads, func(d mysql.Session) bool { return d.User == account })
}
