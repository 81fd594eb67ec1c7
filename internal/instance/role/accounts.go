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

// errLoginsBlocked reports a deadlock. While an account-management statement waits for a disconnected replica, all
// logins are blocked, including that replica's, and so are all other account-management statements (HA rule B1).
var errLoginsBlocked = fmt.Errorf("%w: an account-management statement waits for a commit, and no replica can log in to acknowledge it", ErrStuck)

// changeAccounts runs account-management statements and diagnoses a timeout. Because clients may be waiting, it aborts
// early when a timeout is certain. stalled reports whether the waiting commits cannot be acknowledged.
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

// lockForBackup blocks account-management statements from just before the acknowledgement count rises until the new
// member has logged in. A statement that started in between would wait for that member and block its login, and mysqld
// would have to be killed (HA rule B1). If long-running DDL prevents the lock, the member is admitted without it.
func (p *pass) lockForBackup() {
	m := p.Memory
	if !m.opened || m.backupLock != nil {
		return
	}
	lock, err := p.DB.LockForBackup(p.ctx)
	if err != nil {
		p.Log.V(1).Info("Admitting a member without blocking account-management statements", "err", err.Error())
		return
	}
	m.backupLock, m.lockedSince = lock, time.Now()
}

// unlockForBackup releases the lock once every member has logged in or the timeout has passed. It also releases a
// broken lock session, in which every further attempt would fail while commits wait.
func (p *pass) unlockForBackup(want Primary) {
	m := p.Memory
	if m.backupLock == nil || !m.backupLock.Broken() && p.st.Clients < want.WaitFor && time.Since(m.lockedSince) < p.LoginTimeout {
		return
	}
	m.backupLock.Release(p.ctx)
	m.backupLock = nil
}

// DropBackupLock closes the lock session of a server that is stopping or has exited.
func (m *Memory) DropBackupLock() {
	m.backupLock.Drop()
	m.backupLock = nil
}

// blockerPollInterval is the time between two checks for a statement that blocks logins. The statement must appear in
// both, so that a short one is ignored.
const blockerPollInterval = 100 * time.Millisecond

// ackerMissing reports whether fewer semi-sync replicas are connected than commits wait for.
func ackerMissing(st mysql.Status) bool { return st.Clients < st.WaitFor }

func (p *pass) watchLogins(over <-chan struct{}, abort context.CancelCauseFunc, stalled func(mysql.Status) bool) {
	tick := time.NewTicker(blockerPollInterval)
	defer tick.Stop()
	var before mysql.AccountStatement
	for {
		select {
		case <-over:
			return
		case <-tick.C:
		}
		now := p.loginBlocker(stalled)
		if now.Exists() && now == before {
			abort(errLoginsBlocked)
			return
		}
		before = now
	}
}

// loginBlocker returns the statement that blocks all logins while commits are stalled. It returns none if a query
// fails.
func (p *pass) loginBlocker(stalled func(mysql.Status) bool) (none mysql.AccountStatement) {
	st, err := p.DB.Status(p.ctx)
	if err != nil || st.WaitSessions == 0 || !stalled(st) {
		return none
	}
	found, err := p.DB.RunningAccountStatement(p.ctx)
	if err != nil {
		return none
	}
	return found
}

// diagnoseTimeout determines why an account-management statement timed out. If it is queued behind a commit that waits
// for an acknowledgement, only killing mysqld or lowering the count helps (HA rule B1). Otherwise a backup may hold a
// lock, and its session is killed.
func (p *pass) diagnoseTimeout(err error) error {
	waits := p.DB.AccountStatementWaits(p.ctx)
	st, statusErr := p.DB.Status(p.ctx)
	if statusErr != nil {
		return errors.Join(err, statusErr)
	}
	if waits && st.WaitSessions > 0 {
		return fmt.Errorf("%w: %w", errLoginsBlocked, err)
	}
	return errors.Join(err, p.killLockHolders(AdviceBackUpReplica))
}

func (p *pass) killLockHolders(advice string) error {
	return p.Memory.KillLockHolders(p.ctx, p.DB, p.Log, advice)
}

// AdviceBackUpReplica is the advice for a user whose lock on an instance made clients wait.
const AdviceBackUpReplica = "take backups from an in-sync replica"

// stuckLockTimeout is how long a commit may wait while it holds a lock on the grant tables. Short waits are normal
// while a logical dump is imported.
const stuckLockTimeout = 3 * time.Second

// KillLockHolders kills the sessions whose locks prevent reading or changing accounts. A backup may hold its lock for
// hours while clients wait for a membership change or a new primary. It returns ErrStuck if such a session waits for an
// acknowledgement, which may depend on that very change. advice is shown to the owners of backups.
func (m *Memory) KillLockHolders(ctx context.Context, db *mysql.Server, log logr.Logger, advice string) error {
	found, err := db.KillLockHolders(ctx)
	for _, one := range found {
		what, instead := "the instance for a backup", advice
		if one.Accounts {
			what, instead = "the grant tables", "use statements such as CREATE USER, and import dumps without the mysql schema"
		}
		switch {
		case one.Waits >= stuckLockTimeout:
			return fmt.Errorf("%w: a session that locked %s waits for an acknowledgement, so no member can be added or removed", ErrStuck, what)
		case one.Waits == 0:
			log.Info("Killed a session that locked "+what+": it blocked clients", "account", one.User, "host", one.Host)
			m.Note(fmt.Sprintf("a session of %s at %s locked %s and was killed because it blocked clients; %s", one.User, one.Host, what, instead))
		}
	}
	return err
}
