// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// WaitingError tells what must happen before the role is in effect; it is not a failure.
type WaitingError struct{ For string }

// Error returns the sentence.
func (w WaitingError) Error() string { return w.For }

func waitf(format string, args ...any) error { return WaitingError{For: fmt.Sprintf(format, args...)} }

// PendingError tells what must happen before a primary has opened, or closed, whose list and count are in effect already.
type PendingError struct{ For string }

// Error returns the sentence.
func (n PendingError) Error() string { return n.For }

// ErrStuck tells that mysqld does not do what it must, and only ending its process helps (M5).
var ErrStuck = errors.New("mysqld is stuck")

// RestoredError tells that the source has numbers which this instance has given out, and that it lacks: its volume was restored from an older copy. Under
// the server_uuid of then it would never get them, since a server drops events that seem to be its own; and once it led it would give out the same numbers again.
type RestoredError struct {
	UUID string // the newest server_uuid of this incarnation that the source has heard of
}

// Error returns the sentence.
func (e RestoredError) Error() string {
	return "the source has transactions of this instance that it lacks itself: its volume was restored from an older copy"
}

// Answer is what another instance says of itself.
type Answer struct {
	ClusterUID  string
	Incarnation string
	// Primary tells that it was ordered to be primary.
	Primary bool
	// Held is everything it has, or is about to commit; known is false while it cannot tell.
	Held  gtid.Set
	Known bool
	// Executed is what it has committed; all of that is in its binlog, or was.
	Executed gtid.Set
	// RelayLogSuspect tells that it may lack the end of what it had received itself.
	RelayLogSuspect bool
	// SourceUUID is the server_uuid its receiver is connected to.
	SourceUUID string
	// Locked are the replication accounts that nobody can log in with there.
	Locked []string
}

// Asker asks another instance, live.
type Asker interface {
	Ask(ctx context.Context, instance string) (Answer, error)
}

// Engine brings one mysqld process into its role.
type Engine struct {
	DB *mysql.Server
	// StopReceiver stops the receiver and returns once it is off, or mysql.ErrTimeout.
	StopReceiver func(ctx context.Context, within time.Duration) error
	// AllInBinlog notes that all that was received is, before relay logs are removed. A new primary that was killed meanwhile waited for them for ever.
	AllInBinlog func()
	// CommitNoOp has a transaction sent that changes nothing, unless the one before is still under way. It waits for nothing.
	CommitNoOp func()
	Asker      Asker
	ClusterUID string
	// Incarnation is that of the datadir: its server_uuids begin with it.
	Incarnation string
	Memory      *Memory
	// LoginTimeout is how long statements about accounts are kept waiting for a member that may log in and does not.
	LoginTimeout time.Duration
	// Compared belongs to the order of a replica.
	Compared *Comparison
	Log      logr.Logger
}

func (e *Engine) primarySteps(want Primary) []func(*pass) error {
	return []func(*pass) error{
		func(p *pass) error { p.unlockForBackup(want); return nil },
		// Before the count falls: it releases commits that wait, and their writers would take them for acknowledged. And before the
		// rest is applied: whoever came to the new primary meanwhile would read without what the old one had acknowledged.
		func(p *pass) error { return p.closeFirst(want) },
		func(p *pass) error { return p.stopReplication() },
		func(p *pass) error { return p.admit(want) },
		func(p *pass) error { p.excludeNonMembers(want); return nil },
		func(p *pass) error { return p.resetReplicaLate(want) },
		func(p *pass) error { return p.readBarrier(want) },
		func(p *pass) error { return p.open(want) },
		func(p *pass) error { return p.drain(want) },
	}
}

func (e *Engine) replicaSteps(want Replica) []func(*pass) error {
	return []func(*pass) error{
		func(p *pass) error { p.unlockForBackup(Primary{}); return nil },
		func(p *pass) error { return p.detach(want) },
		func(p *pass) error { return p.stopServing() },
		func(p *pass) error { return p.lockAll() },
		func(p *pass) error { return p.unblockConnections() },
		func(p *pass) error { return p.unblockWrites() },
		func(p *pass) error { return p.apply(want) },
		func(p *pass) error { return p.replicate(want) },
		func(p *pass) error { return p.applierHealth(want) },
		func(p *pass) error { return p.goOnline() },
	}
}

// Primary makes it the primary, beginning with the given status. It returns the last status read, and nil once the role
// is in full effect, PendingError when only opening or closing is left, WaitingError while something else must happen first.
func (e *Engine) Primary(ctx context.Context, st mysql.Status, want Primary) (mysql.Status, error) {
	return e.run(ctx, st, e.primarySteps(want)) //nolint:contextcheck // the steps get it with the pass
}

// Replica makes it a replica; see Primary.
func (e *Engine) Replica(ctx context.Context, st mysql.Status, want Replica) (mysql.Status, error) {
	return e.run(ctx, st, e.replicaSteps(want))
}

func (e *Engine) run(ctx context.Context, st mysql.Status, steps []func(*pass) error) (mysql.Status, error) {
	p := &pass{Engine: e, ctx: ctx, st: st}
	for _, step := range steps {
		if err := step(p); err != nil {
			return e.Memory.reportedStatus(time.Now(), p.st), err
		}
	}
	return e.Memory.reportedStatus(time.Now(), p.st), nil
}

// pass is one walk through the steps.
type pass struct {
	*Engine
	ctx context.Context //nolint:containedctx // the life of one call
	st  mysql.Status
	// stalled says why the applier does not run, or what it holds up.
	stalled error
}

// refresh reads the status anew.
func (p *pass) refresh() error { return p.do(func(context.Context) error { return nil }) }

// do runs an act and reads the status anew, so that the next step decides from what is.
func (p *pass) do(act func(context.Context) error) error {
	if err := act(p.ctx); err != nil {
		return err
	}
	st, err := p.DB.Status(p.ctx)
	if err != nil {
		return err
	}
	p.st = st
	return nil
}
