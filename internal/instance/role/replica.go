// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// erAccessDenied and erAccountLocked are the receiver's errors while its account is not set up yet.
const (
	erAccessDenied  = 1045
	erAccountLocked = 3118
)

// detachTimeout bounds stopping a receiver while an election waits. An offline scan can provide the received set, so
// mysqld is killed if the receiver does not stop in time (HA rule M5).
const detachTimeout = time.Second

// stopTimeout bounds stopping a receiver in other cases. It first finishes the current write (HA rule M5).
const stopTimeout = 10 * time.Second

// detach stops the receiver of a replica that has no source. It comes first, because an election waits for it. The GTID
// sets are reread after the receiver is seen stopped, because it may have acknowledged more in between (HA rule A8).
func (p *pass) detach(want Replica) error {
	off := p.st.Channel.Receiver != mysql.ReceiverConnecting && p.st.Channel.Receiver != mysql.ReceiverConnected
	if want.Source != "" || off && p.Memory.detached {
		p.Memory.detached = p.Memory.detached && want.Source == ""
		return nil
	}
	if !off {
		if err := p.stopReceiver(detachTimeout); err != nil {
			return err
		}
	}
	p.Memory.detached = true
	return p.refresh()
}

// stopReceiver stops the receiver, and returns ErrStuck on a timeout.
func (p *pass) stopReceiver(within time.Duration) error {
	return stuckOnTimeout(p.StopReceiver(p.ctx, within))
}

// stopServing closes a former primary and disables the semi-sync source side, on which a replica's applier would wait
// (HA rule F7). It does so only while no commit waits, because releasing one would report it as successful.
func (p *pass) stopServing() error {
	p.Memory.admitted, p.Memory.barrier, p.Memory.closed, p.Memory.serves = nil, nil, false, false
	defer p.Memory.endDrain()
	if err := p.close(); err != nil || p.stalled != nil {
		return err
	}
	if p.Memory.opened || p.st.SourceEnabled { // a partitioned primary has already closed
		if err := errors.Join(p.blockWrites(), p.do(p.disconnectClients)); err != nil {
			return err
		}
		p.Memory.opened, p.Memory.attached = false, false
	}
	if !p.st.SourceEnabled {
		return nil
	}
	if p.st.WaitSessions > 0 {
		return fmt.Errorf("%w: %d commits wait for an acknowledgement", ErrStuck, p.st.WaitSessions)
	}
	return p.do(p.setCount(0))
}

// close makes the server read-only. After an account change this can take as long as the applier's current statement.
// An election must not wait for that, provided that read_only already keeps clients from writing.
func (p *pass) close() error {
	if p.st.SuperReadOnly {
		return nil
	}
	err := p.do(p.DB.SetReadOnly)
	switch applies := !p.Memory.opened && !p.st.SourceEnabled; {
	case !errors.Is(err, mysql.ErrTimeout):
		return err
	case applies && p.st.ReadOnly:
		p.stalled = waitf(applierBusy)
		return nil
	case applies:
		return waitf(applierBusy)
	}
	return fmt.Errorf("%w: a commit waits for an acknowledgement and can only be released by killing mysqld: %w", ErrStuck, err)
}

const applierBusy = "not read-only yet: the applier is running a long statement"

// unblockWrites makes new sessions writable again, subject to the server's read-only mode. The block is needed while
// accounts are being locked, which lifts super_read_only when no replica acknowledges any more. A privileged client
// could otherwise commit a write that only this former primary has.
func (p *pass) unblockWrites() error {
	if !p.Memory.writesBlocked {
		return nil
	}
	if err := p.DB.SetNewSessionsWritable(p.ctx, true); err != nil {
		return err
	}
	p.Memory.writesBlocked = false
	return nil
}

// lockAll locks every replication account. Nothing may replicate from a replica, and at a promotion no session can then
// predate the unlocking (HA rule F9). After a restart, the init file has already locked them.
func (p *pass) lockAll() error {
	var unlocked []string
	for _, a := range p.st.Accounts {
		if !a.Locked {
			unlocked = append(unlocked, a.Name)
		}
	}
	if len(unlocked) == 0 {
		return p.evict()
	}
	p.Memory.mustEvict(unlocked)
	if err := p.changeAccounts(ackerMissing, func(ctx context.Context) error { return p.DB.LockAccounts(ctx, unlocked) }); err != nil {
		return err
	}
	if err := p.refresh(); err != nil {
		return err
	}
	return p.evict()
}

// apply keeps the applier running. It precedes the receiver step, because the source may only be changed while the
// applier runs (HA rule A5d). A stopped applier does not block the receiver: a replica that cannot apply still
// acknowledges, and if every instance is required, no write would succeed without it.
func (p *pass) apply(want Replica) error {
	switch {
	case !p.st.Channel.Configured:
		return nil
	case want.Donor && p.st.Channel.Applier:
		// A pass that was running when the donor began its work may have restarted the applier.
		return p.do(p.DB.StopApplier)
	case want.Donor:
		return nil
	}
	err := p.keepApplying(p.whyNotApply(want))
	if waiting, ok := errors.AsType[WaitingError](err); ok {
		p.stalled = waiting
		return nil
	}
	return err
}

// whyNotApply returns why a stopped applier must not be started, or "".
func (e *Engine) whyNotApply(want Replica) string {
	if e.CannotApply != "" || want.Acking || want.Source == "" {
		return e.CannotApply
	}
	return e.NoRoom
}

// applierHealth returns the applier's problem, if any. A replica without a source is in its role even if it cannot
// apply.
func (p *pass) applierHealth(want Replica) error {
	if want.Source == "" {
		return nil
	}
	return p.stalled
}

// withinMemory makes start, which starts an applier, use only the workers that fit. Each allocates its queue at once.
func (e *Engine) withinMemory(start func(context.Context) error) func(context.Context) error {
	if e.MostWorkers == 0 {
		return start
	}
	return func(ctx context.Context) error {
		fewer, err := e.DB.WithWorkers(ctx, e.MostWorkers, start)
		if fewer && err == nil {
			e.Log.Info("Started the applier with fewer workers, because the tables are many; raise the memory limit", "workers", e.MostWorkers)
		}
		return err
	}
}

// keepApplying restarts a stopped applier, with backoff after errors. Some errors are transient, such as a lock timeout
// or a full disk.
func (p *pass) keepApplying(whyNot string) error {
	c, a := p.st.Channel, &p.Memory.applier
	now := time.Now()
	switch {
	case c.Applier:
		a.running(now)
		return nil
	case whyNot != "":
		a.failed(now, whyNot)
		return waitf("the applier stopped: %s", whyNot)
	case c.ApplierError == "":
		p.Memory.applierStarted = now
		err := p.do(p.withinMemory(p.DB.StartApplier))
		// Read this after the start: a transaction that arrived just before may be the one that fails.
		p.Memory.backlog = p.st.Channel.Received
		return err
	case a.failed(now, c.ApplierError):
		if err := p.do(p.withinMemory(p.DB.StartApplier)); err != nil {
			return err
		}
	}
	return waitf("the applier stopped: %s", c.ApplierError)
}

// reportedStatus returns the status to publish. The applier is reported as stopped only once its error has persisted,
// and then also while it is being retried. Its lag is unknown until the error has cleared.
func (m *Memory) reportedStatus(now time.Time, st mysql.Status) mysql.Status {
	if m.feedRetry.failing() && st.Feed.ApplierError == "" { // a restart clears the error
		st.Feed.ApplierError = m.feedRetry.text
	}
	a := &m.applier
	if !a.failing() {
		return st
	}
	st.Channel.Applier, st.Channel.ApplierError, st.Channel.LagSeconds = true, "", -1
	if a.broken(now) {
		st.Channel.Applier, st.Channel.ApplierError = false, a.text
	}
	return st
}

// replicate points the receiver at the source and starts it, if the source has every local transaction.
func (p *pass) replicate(want Replica) error {
	if want.Source == "" {
		return nil
	}
	if err := p.awaitAdmission(want); err != nil {
		return err
	}
	if p.differs(want) {
		if err := p.repoint(want); err != nil {
			return err
		}
	}
	if p.st.Channel.Receiver == mysql.ReceiverOff {
		if err := p.receiverMayStart(time.Now()); err != nil {
			return err
		}
		if err := p.start(want); err != nil {
			return err
		}
	}
	if p.st.Channel.Receiver == mysql.ReceiverConnected {
		p.Memory.attached = true
		p.Memory.receiver.running(time.Now())
		p.compareAgain()
	}
	return nil
}

// awaitAdmission keeps a catching-up replica on its current connection until the source unlocks its member account. The
// replica gets its order in advance, because every commit waits from its admission until it connects.
func (p *pass) awaitAdmission(want Replica) error {
	c := p.st.Channel
	if !want.Acking || p.st.ReplicaEnabled || c.Receiver != mysql.ReceiverConnected || c.SourceHost != want.Host {
		return nil
	}
	if err := p.Compared.Update(p.ctx, p.Asker, p.ClusterUID, p.st.Held()); err != nil {
		return err
	}
	if p.Compared.refuses(want.Account) {
		return waitf("catching up until %s admits this instance as a member", want.Source)
	}
	return nil
}

// compareAgain periodically checks that the source still has every local transaction and has skipped none. The receiver
// keeps running; the operator decides what to do.
func (p *pass) compareAgain() {
	if !p.Compared.due(time.Now()) {
		return
	}
	if err := p.Compared.Update(p.ctx, quickAsker{p.Asker}, p.ClusterUID, p.st.Held()); err != nil {
		p.Log.V(1).Info("Failed to compare with the source", "err", err.Error())
	}
}

// receiverMayStart delays restarting a failed receiver, because a start clears the error before it can be read. If the
// source has purged the missing transactions, the receiver is not restarted at all.
func (p *pass) receiverMayStart(now time.Time) error {
	c, m := p.st.Channel, p.Memory
	switch {
	case m.repointed || c.ReceiverErrno == 0:
		return nil
	case c.NeedsClone():
		return waitf("the source has purged binlogs that this instance needs; it must be re-cloned")
	case !m.receiver.failed(now, c.ReceiverError):
		return waitf("the receiver stopped: %s", c.ReceiverError)
	}
	return nil
}

// differs reports whether the receiver must be reconfigured, or restarted to enable or disable acknowledgements.
func (p *pass) differs(want Replica) bool {
	return p.pointsElsewhere(want) || p.st.ReplicaEnabled != want.Acking
}

// pointsElsewhere reports whether the receiver has the wrong source or login. After a manager restart, a password alone
// is set again only if the source rejects the stored one, so that a connected receiver is not disturbed. It is never
// set if that would lose received transactions, because a source that has just started briefly rejects every login.
func (p *pass) pointsElsewhere(want Replica) bool {
	c := p.st.Channel
	if !p.hasSource(want) || c.SourceUser != want.Account {
		return true
	}
	refused := c.ReceiverErrno == erAccessDenied || c.ReceiverErrno == erAccountLocked
	changed := want.Password != "" && p.Memory.configured != configKey(want) && (p.Memory.configured != "" || refused)
	return (changed || p.verifiesDifferently(want)) && !p.losesReceived()
}

// verifiesDifferently reports whether the check of the source's host name must be switched on or off. Switching it on
// can wait for the end of a donor lease.
func (p *pass) verifiesDifferently(want Replica) bool {
	return p.st.Channel.AnyHostName != want.AnyHostName && (want.AnyHostName || !want.Donor)
}

func (p *pass) hasSource(want Replica) bool {
	c := p.st.Channel
	return c.Configured && c.SourceHost == want.Host && c.SourcePort == want.Port
}

func configKey(want Replica) string {
	return key(want.Host, strconv.Itoa(want.Port), want.Account, digest(want.Password))
}

// losesReceived reports whether reconfiguring the receiver would lose received transactions. If the applier is stopped,
// mysqld deletes the relay logs, which may hold the only copy of an acknowledged write (HA rule A5d).
//
// An applier that was started less than provenAfter ago counts as stopped, unless it has applied its initial backlog,
// which proves that it works. Without that exception, commits would wait a second for each returning replica.
func (p *pass) losesReceived() bool {
	c := p.st.Channel
	proven := time.Since(p.Memory.applierStarted) >= provenAfter || p.st.Executed.Contains(p.Memory.backlog)
	stopped := !c.Applier || p.Memory.applier.failing() || !proven
	return c.Configured && stopped && !c.Received.Subtract(p.st.Executed).IsEmpty()
}

// errKeepsReceived explains why the receiver is not reconfigured.
var errKeepsReceived = waitf("the source cannot be changed while the applier is stopped and received transactions are not applied")

// repoint configures the receiver's source and login. If that would lose received transactions, a receiver with the
// right source keeps running with its current login; once stopped, a replica that every write needs could not return. A
// receiver with the wrong source is stopped anyway, and the instance compares itself with the new source, so that the
// operator knows whether it may be re-cloned.
func (p *pass) repoint(want Replica) error {
	if p.hasSource(want) && p.pointsElsewhere(want) && p.losesReceived() {
		p.compareAgain()
		return errKeepsReceived
	}
	if err := p.ensureReceiverStopped(); err != nil {
		return err
	}
	if !p.pointsElsewhere(want) {
		return p.do(func(ctx context.Context) error { return p.DB.SetAcknowledging(ctx, want.Acking) })
	}
	if p.losesReceived() {
		p.compareAgain()
		return errKeepsReceived
	}
	first := !p.st.Channel.Configured
	return p.do(func(ctx context.Context) error {
		if err := p.DB.SetAcknowledging(ctx, want.Acking); err != nil {
			return err
		}
		if err := p.DB.ConfigureSource(ctx, mysql.Source{
			Host: want.Host, Port: want.Port, User: want.Account, Password: want.Password, First: first,
			CA: want.CA, Cert: want.Cert, Key: want.Key, AnyHostName: want.AnyHostName,
		}); err != nil {
			return err
		}
		p.Memory.configured, p.Memory.repointed, p.Memory.receiver = configKey(want), true, threadRetry{}
		if !first || want.Donor {
			return nil
		}
		// Start the applier now, while the new primary prepares. Afterward, clients wait for each step of the former primary.
		return p.withinMemory(p.DB.StartApplier)(ctx)
	})
}

// ensureReceiverStopped stops a running receiver and rereads the received set.
func (p *pass) ensureReceiverStopped() error {
	if !p.st.Channel.Configured || p.st.Channel.Receiver == mysql.ReceiverOff {
		return nil
	}
	if err := p.stopReceiver(stopTimeout); err != nil {
		return err
	}
	return p.refresh()
}

// start starts the receiver if the source has, or is about to commit, every local transaction.
func (p *pass) start(want Replica) error {
	if err := p.Compared.Update(p.ctx, p.Asker, p.ClusterUID, p.st.Held()); err != nil {
		return err
	}
	if errant, _ := p.Compared.Errant(); !errant.IsEmpty() {
		p.Log.V(1).Info("The source lacks transactions", "source", want.Source, "gtid", errant.String())
		return waitf("not replicating from %s: this instance has errant transactions", want.Source)
	}
	own := p.Compared.answer.Held.WithUUIDPrefix(p.Incarnation)
	if newest := own.Subtract(p.st.Held().Union(p.st.Owned)).NewestUUID(); newest >= p.st.ServerUUID {
		return RestoredError{UUID: newest}
	}
	if p.Compared.refuses(want.Account) {
		return waitf("the source %s has not admitted this instance yet", want.Source)
	}
	before := p.st.Channel
	if err := p.do(p.DB.StartReceiver); err != nil {
		return err
	}
	p.Memory.repointed = false
	p.keepReceiverError(before)
	return nil
}

// keepReceiverError keeps reporting an error that the restart cleared, until it is known whether the restart helped.
func (p *pass) keepReceiverError(before mysql.Channel) {
	c := &p.st.Channel
	if c.ReceiverErrno == 0 && c.Receiver != mysql.ReceiverConnected && p.Memory.receiver.failing() {
		c.ReceiverErrno, c.ReceiverError = before.ReceiverErrno, before.ReceiverError
	}
}

// serviceUpdateDelay is how long a Service may keep routing to a former primary.
const serviceUpdateDelay = 3 * time.Second

// goOnline accepts read clients once the replica has connected to its source (HA rule F8). A writer that reaches a
// former primary before the Service is updated would keep a read-only session for the life of its pool, so all clients
// are disconnected once more after serviceUpdateDelay.
func (p *pass) goOnline() error {
	if !p.Memory.attached {
		return nil
	}
	if err := p.sweep(); err != nil {
		return err
	}
	if !p.st.Offline {
		return nil
	}
	if p.Memory.demoted {
		prepared, err := p.DB.HasPreparedXA(p.ctx)
		if err != nil {
			return err
		}
		if prepared && time.Since(p.Memory.demotedAt) < serviceUpdateDelay {
			return nil // stay offline: a replica cannot reject an XA COMMIT that is still routed here
		}
	}
	if p.Memory.demoted || p.Memory.wasPrimary {
		p.Memory.demoted, p.Memory.wasPrimary, p.Memory.sweepAt = false, false, time.Now().Add(serviceUpdateDelay)
	}
	return p.do(func(ctx context.Context) error { return p.DB.SetOffline(ctx, false) })
}

// sweep disconnects the clients that reached a former primary before the Service had changed.
func (p *pass) sweep() error {
	if at := p.Memory.sweepAt; !at.IsZero() && time.Now().After(at) {
		if err := p.DB.KillClientSessions(p.ctx); err != nil {
			return err
		}
		p.Memory.sweepAt = time.Time{}
	}
	return nil
}

func stuckOnTimeout(err error) error {
	if errors.Is(err, mysql.ErrTimeout) {
		return fmt.Errorf("%w: %w", ErrStuck, err)
	}
	return err
}
