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

// erAccessDenied and erAccountLocked are what a receiver gets whose password or lock is not right yet.
const (
	erAccessDenied  = 1045
	erAccountLocked = 3118
)

// detachTimeout bounds the stop of a receiver that an election waits for. What a server has received can be told without
// it, so it is ended when it does not stop in time (M5).
const detachTimeout = time.Second

// stopTimeout bounds it where nobody waits: it ends what is being written first (M5).
const stopTimeout = 10 * time.Second

// detach stops the receiver of a replica that is to follow nobody. It comes before everything else, since others wait for
// it; and what is told with it must have been read after the receiver was seen off, because it may have acknowledged
// something between the two (A8).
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

// stopReceiver stops the receiver, or says that the server is stuck.
func (p *pass) stopReceiver(within time.Duration) error {
	return stuckOnTimeout(p.StopReceiver(p.ctx, within))
}

// stopServing closes a former primary and switches its source side off: a replica's applier would wait for
// acknowledgements (F7). It does so only when no commit waits; releasing one would acknowledge it.
func (p *pass) stopServing() error {
	p.Memory.admitted, p.Memory.barrier, p.Memory.closed, p.Memory.serves = nil, nil, false, false
	if err := p.close(); err != nil || p.stalled != nil {
		return err
	}
	if p.Memory.opened || p.st.SourceEnabled { // one that was cut off has closed before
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

// close makes the server read-only. After accounts were set that may take as long as the applier's statement, and an election must not
// wait for it; but clients that could write meanwhile must be kept out first.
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
	return fmt.Errorf("%w: a commit waits for an acknowledgement, and only the end of the process frees it: %w", ErrStuck, err)
}

const applierBusy = "not read-only yet: the applier is at a statement that does not end"

// unblockWrites lets new sessions write again, as far as the server does. While accounts are locked it is not super_read_only, and nobody acknowledges any more:
// whoever may do everything was told that a write is kept which only this former primary had.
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

// lockAll locks every replication account: nobody follows a replica, and at a promotion no session can pre-date the
// unlocking (F9). After a start they are locked already, by the init file.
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

// apply keeps the applier running; it comes before the receiver, which may be re-pointed only then (A5d). An applier that does not run holds up
// no receiver: where each instance is needed, one that cannot apply still acknowledges, and no write would pass without it.
func (p *pass) apply(want Replica) error {
	switch {
	case !p.st.Channel.Configured:
		return nil
	case want.Donor && p.st.Channel.Applier:
		// A pass that was under way when the donor was lent may have started it again.
		return p.do(p.DB.StopApplier)
	case want.Donor:
		return nil
	}
	err := p.keepApplying()
	if waiting, ok := errors.AsType[WaitingError](err); ok {
		p.stalled = waiting
		return nil
	}
	return err
}

// applierHealth says what the applier keeps from being as it should. One that follows nobody is what it should be, whether or not it can apply.
func (p *pass) applierHealth(want Replica) error {
	if want.Source == "" {
		return nil
	}
	return p.stalled
}

// keepApplying starts the applier when it stands still, ever more seldom when that does not help: some errors pass (a
// lock, a full disk).
func (p *pass) keepApplying() error {
	c, a := p.st.Channel, &p.Memory.applier
	now := time.Now()
	switch {
	case c.Applier:
		a.running(now)
		return nil
	case c.ApplierError == "":
		p.Memory.applierStarted = now
		err := p.do(p.DB.StartApplier)
		p.Memory.backlog = p.st.Channel.Received // read after the start: what has come since the look before it may be what cannot be applied
		return err
	case a.failed(now, c.ApplierError):
		if err := p.do(p.DB.StartApplier); err != nil {
			return err
		}
	}
	return waitf("the applier stopped: %s", c.ApplierError)
}

// reportedStatus returns the status as others are to see it: an applier is not running only when its error stands, and then also
// at the moments when it is being tried again. Until an error is over nobody knows how far it is behind.
func (m *Memory) reportedStatus(now time.Time, st mysql.Status) mysql.Status {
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

// replicate points the receiver at the source and starts it, if the source has all that is here.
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

// awaitAdmission keeps a replica that catches up, and is to acknowledge, receiving as before until the source lets it in for that. It is
// told so in advance: from the moment when it is let in until it has come, every commit waits.
func (p *pass) awaitAdmission(want Replica) error {
	c := p.st.Channel
	if !want.Acking || p.st.ReplicaEnabled || c.Receiver != mysql.ReceiverConnected || c.SourceHost != want.Host {
		return nil
	}
	if err := p.Compared.Update(p.ctx, p.Asker, p.ClusterUID, p.st.Held()); err != nil {
		return err
	}
	if p.Compared.refuses(want.Account) {
		return waitf("catching up until %s lets this instance in as a member", want.Source)
	}
	return nil
}

// compareAgain looks now and then whether the source still has all that is here, and has passed over nothing. It goes on receiving meanwhile: others
// decide what is to become of it.
func (p *pass) compareAgain() {
	if !p.Compared.due(time.Now()) {
		return
	}
	if err := p.Compared.Update(p.ctx, quickAsker{p.Asker}, p.ClusterUID, p.st.Held()); err != nil {
		p.Log.V(1).Info("Comparing with the source", "err", err.Error())
	}
}

// receiverMayStart keeps a receiver that ended with an error as it is for a while, so that the error can be read: a start
// clears it. Where only a clone helps (the source has purged what is lacking) it is not started again at all.
func (p *pass) receiverMayStart(now time.Time) error {
	c, m := p.st.Channel, p.Memory
	switch {
	case m.repointed || c.ReceiverErrno == 0:
		return nil
	case c.NeedsClone():
		return waitf("the source has purged what this instance lacks: only a clone helps")
	case !m.receiver.failed(now, c.ReceiverError):
		return waitf("the receiver stopped: %s", c.ReceiverError)
	}
	return nil
}

// differs tells whether the receiver must be told anew, or be started again to acknowledge or not.
func (p *pass) differs(want Replica) bool {
	return p.pointsElsewhere(want) || p.st.ReplicaEnabled != want.Acking
}

// pointsElsewhere tells whether the receiver has another source or login than it should. A password alone is told again only when the
// source refuses the one that is stored, and nothing is lost by it: a manager that restarts must not disturb a receiver that is connected. A
// source that has just started refuses everybody for a moment.
func (p *pass) pointsElsewhere(want Replica) bool {
	c := p.st.Channel
	if !p.hasSource(want) || c.SourceUser != want.Account {
		return true
	}
	refused := c.ReceiverErrno == erAccessDenied || c.ReceiverErrno == erAccountLocked
	changed := want.Password != "" && p.Memory.configured != configKey(want) && (p.Memory.configured != "" || refused)
	return changed && !p.losesReceived()
}

func (p *pass) hasSource(want Replica) bool {
	c := p.st.Channel
	return c.Configured && c.SourceHost == want.Host && c.SourcePort == want.Port
}

func configKey(want Replica) string {
	return key(want.Host, strconv.Itoa(want.Port), want.Account, digest(want.Password))
}

// losesReceived tells whether pointing the receiver elsewhere would lose what was received: while the applier stands still, mysqld deletes the relay
// logs then, and an acknowledged write may be nowhere else (A5d). One that was started less than provenAfter ago counts as standing still until it has
// applied all that was there at its start: only that shows that it can apply. Without this exception commits waited a second for each replica that came back.
func (p *pass) losesReceived() bool {
	c := p.st.Channel
	proven := time.Since(p.Memory.applierStarted) >= provenAfter || p.st.Executed.Contains(p.Memory.backlog)
	stopped := !c.Applier || p.Memory.applier.failing() || !proven
	return c.Configured && stopped && !c.Received.Subtract(p.st.Executed).IsEmpty()
}

// errKeepsReceived is why a receiver is left as it is.
var errKeepsReceived = waitf("the receiver is not re-pointed while received transactions are not applied and the applier is stopped")

// repoint tells the receiver its source and login. Where that would lose what was received, one that has the right source goes on with the
// login that it has: it stopped first, and a replica that is needed for each write never came back. One that has another source is stopped all the
// same, and looks whether the new one has all that is here: only then do others know whether it may be cloned.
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
			CA: want.CA, Cert: want.Cert, Key: want.Key,
		}); err != nil {
			return err
		}
		p.Memory.configured, p.Memory.repointed, p.Memory.receiver = configKey(want), true, threadRetry{}
		if !first || want.Donor {
			return nil
		}
		// Now, while a new primary makes itself ready: after that clients wait for each step of its former one.
		return p.DB.StartApplier(ctx)
	})
}

// ensureReceiverStopped stops the receiver if it runs, and looks what has come until then.
func (p *pass) ensureReceiverStopped() error {
	if !p.st.Channel.Configured || p.st.Channel.Receiver == mysql.ReceiverOff {
		return nil
	}
	if err := p.stopReceiver(stopTimeout); err != nil {
		return err
	}
	return p.refresh()
}

// start starts the receiver, if the source has, or is about to commit, everything that is here.
func (p *pass) start(want Replica) error {
	if err := p.Compared.Update(p.ctx, p.Asker, p.ClusterUID, p.st.Held()); err != nil {
		return err
	}
	if errant, _ := p.Compared.Errant(); !errant.IsEmpty() {
		p.Log.V(1).Info("The source lacks transactions", "source", want.Source, "gtid", errant.String())
		return waitf("not following %s: this instance has transactions that it lacks", want.Source)
	}
	own := p.Compared.answer.Held.WithUUIDPrefix(p.Incarnation)
	if newest := own.Subtract(p.st.Held().Union(p.st.Owned)).NewestUUID(); newest >= p.st.ServerUUID {
		return RestoredError{UUID: newest}
	}
	if p.Compared.refuses(want.Account) {
		return waitf("the source %s does not let this instance in yet", want.Source)
	}
	before := p.st.Channel
	if err := p.do(p.DB.StartReceiver); err != nil {
		return err
	}
	p.Memory.repointed = false
	p.keepReceiverError(before)
	return nil
}

// keepReceiverError keeps an error to be read that the start has cleared, until it is known whether it helped.
func (p *pass) keepReceiverError(before mysql.Channel) {
	c := &p.st.Channel
	if c.ReceiverErrno == 0 && c.Receiver != mysql.ReceiverConnected && p.Memory.receiver.failing() {
		c.ReceiverErrno, c.ReceiverError = before.ReceiverErrno, before.ReceiverError
	}
}

// serviceUpdateDelay is for how long a Service may yet lead to a former primary.
const serviceUpdateDelay = 3 * time.Second

// goOnline lets clients read once the replica was attached (F8). Who wanted to write, and came before the way there had changed, would keep
// a read-only session for as long as the pool lives: all are sent away once more.
func (p *pass) goOnline() error {
	if !p.Memory.attached {
		return nil
	}
	if at := p.Memory.sweepAt; !at.IsZero() && time.Now().After(at) {
		if err := p.DB.KillClientSessions(p.ctx); err != nil {
			return err
		}
		p.Memory.sweepAt = time.Time{}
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
			return nil // whoever comes for XA COMMIT must not find this one: a replica cannot refuse it
		}
		p.Memory.demoted, p.Memory.sweepAt = false, time.Now().Add(serviceUpdateDelay)
	}
	return p.do(func(ctx context.Context) error { return p.DB.SetOffline(ctx, false) })
}

func stuckOnTimeout(err error) error {
	if errors.Is(err, mysql.ErrTimeout) {
		return fmt.Errorf("%w: %w", ErrStuck, err)
	}
	return err
}
