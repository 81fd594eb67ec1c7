// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/drain"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// WaitingError describes what must happen before the role is in effect. It is not a failure.
type WaitingError struct{ For string }

// Error returns the message.
func (w WaitingError) Error() string { return w.For }

func waitf(format string, args ...any) error { return WaitingError{For: fmt.Sprintf(format, args...)} }

// PendingError describes what must happen before a primary opens or closes. Its member list and count are already in
// effect.
type PendingError struct{ For string }

// Error returns the message.
func (n PendingError) Error() string { return n.For }

// ErrStuck means that mysqld cannot complete a required step and must be killed (HA rule M5).
var ErrStuck = errors.New("mysqld is stuck")

// RestoredError means that the source has GTIDs which this instance generated but no longer has, so its volume was
// restored from an older copy. Under the old server_uuid it would never receive them, because a server drops events
// that appear to be its own. As primary it would then reuse those GTIDs.
type RestoredError struct {
	UUID string // the newest server_uuid of this incarnation that the source knows
}

// Error returns the message.
func (e RestoredError) Error() string {
	return "this instance lacks its own transactions that the source has: its volume was restored from an older copy"
}

// Answer is the state that another instance reports.
type Answer struct {
	ClusterUID  string
	Incarnation string
	// Epoch is that of its stored order.
	Epoch int64
	// Primary is true if it was ordered to be primary.
	Primary bool
	// Held is everything that it has or, as the primary, is about to commit. Known is false if it could not report that.
	Held  gtid.Set
	Known bool
	// Executed is what it has committed. All of it is or was in its binlog.
	Executed gtid.Set
	// RelayLogSuspect is true if it may itself lack its last received transactions.
	RelayLogSuspect bool
	// SourceUUID is the server_uuid that its receiver is connected to.
	SourceUUID string
	// Locked lists its locked replication accounts.
	Locked []string
}

// Asker queries the current state of another instance.
type Asker interface {
	Ask(ctx context.Context, instance string) (Answer, error)
}

// Engine moves one mysqld process into its role.
type Engine struct {
	DB *mysql.Server
	// StopReceiver stops the receiver and waits for it, or returns mysql.ErrTimeout.
	StopReceiver func(ctx context.Context, within time.Duration) error
	// AllInBinlog records that every received transaction is in the binlog. It is called before the relay logs are
	// removed; otherwise a new primary that is killed during the removal would wait for them forever.
	AllInBinlog func()
	// CommitNoOp commits a no-op transaction in the background, unless the previous one is still in flight.
	CommitNoOp func()
	Asker      Asker
	ClusterUID string
	// Incarnation identifies the datadir, and is the prefix of its server_uuids.
	Incarnation string
	Memory      *Memory
	// LoginTimeout is how long account-management statements are blocked while an admitted member has not logged in.
	LoginTimeout time.Duration
	// Compared is the comparison with the source of a replica's order.
	Compared *Comparison
	Log      logr.Logger
	// CannotApply, if not empty, is reported as the applier's error instead of starting it.
	CannotApply string
	// NoRoom is like CannotApply, but only for the feed and for a replica that has a source and does not acknowledge.
	NoRoom string
	// MostWorkers is the number of applier workers that fit into memory, or 0 if it is not limited.
	MostWorkers int64
	// Routers are the router pods, whose sessions are drained before the primary closes gracefully.
	Routers *drain.Routers
}

func (e *Engine) primarySteps(want Primary) []func(*pass) error {
	return []func(*pass) error{
		func(p *pass) error { p.unlockForBackup(want); return nil },
		// Close before the count falls, which releases waiting commits as if they were acknowledged. Also close before the
		// backlog is applied, or clients of the new primary could miss writes that the old one acknowledged.
		func(p *pass) error { return p.closeFirst(want) },
		func(p *pass) error { return p.keepOneChannel() },
		func(p *pass) error { return p.stopReplication() },
		func(p *pass) error { return p.admit(want) },
		func(p *pass) error { return p.limitShrink(want) },
		func(p *pass) error { p.excludeNonMembers(want); return nil },
		func(p *pass) error { return p.resetReplicaLate(want) },
		func(p *pass) error { return p.readBarrier(want) },
		func(p *pass) error { return p.endFeed(want) },
		func(p *pass) error { return p.open(want) },
		func(p *pass) error { return p.drain(want) },
	}
}

func (e *Engine) replicaSteps(want Replica) []func(*pass) error {
	return []func(*pass) error{
		func(p *pass) error { p.unlockForBackup(Primary{}); return nil },
		func(p *pass) error { return p.abandonFeed() },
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

// Primary moves mysqld toward the primary role, starting from the given status, and returns the last status read. The
// error is nil once the role is fully in effect, a PendingError if only opening or closing remains, and a WaitingError
// while something else must happen first.
func (e *Engine) Primary(ctx context.Context, st mysql.Status, want Primary) (mysql.Status, error) {
	return e.run(ctx, st, e.primarySteps(want)) //nolint:contextcheck // the steps get it with the pass
}

// Replica moves mysqld toward the replica role; see Primary.
func (e *Engine) Replica(ctx context.Context, st mysql.Status, want Replica) (mysql.Status, error) {
	st, err := e.run(ctx, st, e.replicaSteps(want))
	if want.Following && st.Channel.LagSeconds > 0 {
		var failed error
		if st.Channel.LagSeconds, failed = e.DB.LagBehindSource(ctx); failed != nil {
			st.Channel.LagSeconds = -1
		}
	}
	return st, err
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

// pass is one run through the steps.
type pass struct {
	*Engine
	ctx context.Context //nolint:containedctx // a pass lives for one call
	st  mysql.Status
	// stalled explains why the applier is not running, or what it is blocking.
	stalled error
}

// refresh rereads the status.
func (p *pass) refresh() error { return p.do(func(context.Context) error { return nil }) }

// do runs an action and rereads the status, so that the next step decides from the current state.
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
