// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// errLoginsBlocked: while a statement about accounts waits for a replica that has lost its connection nobody can log in, the replica
// neither, and whatever else is said about accounts waits behind it (B1).
var errLoginsBlocked = fmt.Errorf("%w: a statement about accounts waits behind a commit, and nobody can log in to acknowledge it", ErrStuck)

// changeAccounts runs statements about accounts, and says what they waited for in vain. Clients may be waiting for them: so it does not
// wait until they time out when that is certain to come. inVain tells whether the commits that wait now do so in vain.
func (p *pass) changeAccounts(stalled func(mysql.Status) bool, change func(context.Context) error) error {
	ctx, abort := context.WithCancelCause(p.ctx)
	var watch sync.WaitGroup
	watch.Go(func() { p.watchLogins(ctx.Done(), abort, stalled) })
	err := change(ctx)
	abort(nil)
	watch.Wait()
	switch {
	case err == nil:
		return nil
	case errors.Is(context.Cause(ctx), errLoginsBlocked):
		return errLoginsBlocked
	case errors.Is(err, mysql.ErrTimeout):
		return p.diagnoseTimeout(err)
	}
	return err
}

// lockForBackup keeps statements about accounts waiting from before commits wait for one more member until that has logged in. One that had
// begun in between waited for the member too, and kept it from logging in: the primary had to be killed (B1). It does without where a
// change of a table does not end.
func (p *pass) lockForBackup() {
	m := p.Memory
	if !m.opened || m.backupLock != nil {
		return
	}
	lock, err := p.DB.LockForBackup(p.ctx)
	if err != nil {
		p.Log.V(1).Info("Letting a member in while accounts may change", "err", err.Error())
		return
	}
	m.backupLock, m.lockedSince = lock, time.Now()
}

// unlockForBackup lets accounts change again once every member has come, or does not. One in which a statement failed is of no use: each
// further attempt would fail in it while commits wait.
func (p *pass) unlockForBackup(want Primary) {
	m := p.Memory
	if m.backupLock == nil || !m.backupLock.Broken() && p.st.Clients < want.WaitFor && time.Since(m.lockedSince) < p.LoginTimeout {
		return
	}
	m.backupLock.Release(p.ctx)
	m.backupLock = nil
}

// DropBackupLock lets accounts change again on a server that ends, or has ended.
func (m *Memory) DropBackupLock() {
	m.backupLock.Drop()
	m.backupLock = nil
}

// blockerPollInterval is between two looks for such a statement. It must be there at both: one that is done in a moment is there at one.
const blockerPollInterval = 100 * time.Millisecond

// ackerMissing tells that commits wait for a replica that must log in to acknowledge them.
func ackerMissing(st mysql.Status) bool { return st.Clients < st.WaitFor }

func (p *pass) watchLogins(over <-chan struct{}, abort context.CancelCauseFunc, stalled func(mysql.Status) bool) {
	tick := time.NewTicker(blockerPollInterval)
	defer tick.Stop()
	var before uint64
	for {
		select {
		case <-over:
			return
		case <-tick.C:
		}
		now := p.loginBlocker(stalled)
		if now != 0 && now == before {
			abort(errLoginsBlocked)
			return
		}
		before = now
	}
}

// loginBlocker returns the session that keeps everybody from logging in while commits wait in vain; 0 when there is none, or nobody can tell.
func (p *pass) loginBlocker(stalled func(mysql.Status) bool) (session uint64) {
	st, err := p.DB.Status(p.ctx)
	if err != nil || st.WaitSessions == 0 || !stalled(st) {
		return 0
	}
	session, err = p.DB.AccountStatementSession(p.ctx)
	if err != nil {
		return 0
	}
	return session
}

// diagnoseTimeout says what a statement about accounts waited for until it timed out. Behind a commit that waits for its acknowledgement only the
// end of the process helps, or that it waits for fewer (B1); otherwise a backup may be in the way, and is ended.
func (p *pass) diagnoseTimeout(err error) error {
	session, sessionErr := p.DB.AccountStatementSession(p.ctx)
	st, statusErr := p.DB.Status(p.ctx)
	if sessionErr != nil || statusErr != nil {
		return errors.Join(err, sessionErr, statusErr)
	}
	if session != 0 && st.WaitSessions > 0 {
		return fmt.Errorf("%w: %w", errLoginsBlocked, err)
	}
	return errors.Join(err, p.killLockHolders(AdviceBackUpReplica))
}

func (p *pass) killLockHolders(advice string) error {
	return p.Memory.KillLockHolders(p.ctx, p.DB, p.Log, advice)
}

// AdviceBackUpReplica is advice for whoever locks an instance that clients wait for.
const AdviceBackUpReplica = "take backups from a replica that is in sync"

// stuckLockTimeout is for how long a commit may wait while accounts are locked for it. One is waited for again and again while a dump is loaded.
const stuckLockTimeout = 3 * time.Second

// KillLockHolders ends the sessions that keep accounts from being read or changed: a backup may hold its lock for hours, while clients wait for a member to be let
// in or left out, or for a new primary. It is ErrStuck when one waits for its acknowledgement, which may need just that. advice is for the owners of backups.
func (m *Memory) KillLockHolders(ctx context.Context, db *mysql.Server, log logr.Logger, advice string) error {
	found, err := db.KillLockHolders(ctx)
	for _, one := range found {
		what, instead := "the instance, as backups do", advice
		if one.Accounts {
			what, instead = "tables of accounts", "use statements like CREATE USER, and load a dump without the database mysql"
		}
		switch {
		case one.Waits >= stuckLockTimeout:
			return fmt.Errorf("%w: a session that has locked %s waits for an acknowledgement, and no member can be let in or left out", ErrStuck, what)
		case one.Waits == 0:
			log.Info("Ended a session that had locked "+what+": clients waited for it", "account", one.User, "host", one.Host)
			m.Note(fmt.Sprintf("a session of %s at %s had locked %s, and was ended: clients waited for it; %s", one.User, one.Host, what, instead))
		}
	}
	return err
}
