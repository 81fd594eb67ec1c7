// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// primaryTimeout is how long the cluster may have no primary that accepts the loader.
	primaryTimeout = 10 * time.Minute
	reconnectPause = time.Second
	// maxInterruptions keeps a copy that makes the primary fail from being repeated forever. A table that is
	// copied for the first time resets the count.
	maxInterruptions = 10
)

// Primary is the open primary of a cluster.
type Primary struct {
	// Target has the sessions of naming.AccountLoader.
	tables.Target

	Name string
	// Recoveries identifies the last crash recovery of each instance that answers, or has "" if there was none.
	Recoveries func(context.Context) map[string]string
	// Throttle delays a transaction while replicas lag.
	Throttle func(context.Context)
	// UsedBytes returns the size of the primary's tablespaces.
	UsedBytes func(context.Context) (int64, error)
	// Watch runs beside the work until its context ends. It returns an error once another instance is the primary, because
	// the connections to a lost node would otherwise hang.
	Watch func(context.Context) error
	// Close closes the pools.
	Close func()

	// advanced is true once the work has done something that a repetition keeps.
	advanced bool
}

// onPrimary repeats work on the current primary until it succeeds or a repetition cannot help.
func (r Restore) onPrimary(ctx context.Context, work func(context.Context, *Primary) error) error {
	for interruptions := 1; ; interruptions++ {
		p, err := r.awaitPrimary(ctx)
		if err != nil {
			return err
		}
		err = classify(p.run(ctx, work))
		if err == nil || task.IsPermanent(err) || ctx.Err() != nil {
			return err
		}
		if p.advanced {
			interruptions = 1
		}
		if interruptions == maxInterruptions {
			return fmt.Errorf("interrupted %d times: %w", interruptions, err)
		}
		r.Log.Error(err, "The work on the primary was interrupted; continuing on the current primary")
	}
}

func (p *Primary) run(ctx context.Context, work func(context.Context, *Primary) error) error {
	defer p.Close()
	return watched(ctx, func(ctx context.Context) error { return work(ctx, p) }, p.Watch)
}

// watched runs work, and interrupts it with the error of watch.
func watched(ctx context.Context, work, watch func(context.Context) error) error {
	ctx, stop := context.WithCancelCause(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		stop(watch(ctx))
	}()
	err := work(ctx)
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	stop(nil)
	<-done
	return err
}

func (r Restore) awaitPrimary(ctx context.Context) (*Primary, error) {
	deadline := time.Now().Add(primaryTimeout)
	for {
		p, err := r.Connect(ctx)
		if err == nil {
			if err = p.checkWritable(ctx); err == nil {
				return p, nil
			}
			p.Close()
		}
		if err = classify(err); task.IsPermanent(err) {
			return nil, err
		}
		if time.Now().After(deadline) {
			return nil, fmt.Errorf("no primary has accepted writes for %s: %w", primaryTimeout, err)
		}
		if !backoff.Sleep(ctx, reconnectPause) {
			return nil, context.Cause(ctx)
		}
	}
}

func (p *Primary) checkWritable(ctx context.Context) error {
	const accessDenied, timeout = 1045, 10 * time.Second
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var readOnly bool
	err := p.DB.QueryRowContext(ctx, "SELECT @@read_only OR @@transaction_read_only").Scan(&readOnly)
	switch {
	case tables.IsError(err, accessDenied):
		return refuse("the primary refuses the account %s; if it was dropped or changed, restart the instances "+
			"(kubectl mysql restart), and try again: %w", naming.AccountLoader, err)
	case err == nil && readOnly:
		return errors.New("the primary is read-only")
	}
	return err
}

// classify marks an answer of the server as permanent, unless it comes from a change of roles, a lock or the load.
func classify(err error) error {
	if _, tooLarge := errors.AsType[tables.TooLargeError](err); tooLarge {
		return task.Permanent(err)
	}
	if _, answered := errors.AsType[*mysql.MySQLError](err); !answered || tables.IsLockConflict(err) {
		return err
	}
	if tables.IsError(err,
		1040, 1203, 1226, // too many connections
		1053, 1152, 1158, 1159, 1160, 1161, 1317, 3169, 4031, // shutdown, or the session has ended
		1180, 3100, // the commit was interrupted
		3024,                   // max_execution_time, before the session has been set up
		1290, 1792, 1836, 3032, // read-only, or offline
		3118, // an account is locked while the instance changes its role
	) || isOutOfMemory(err) {
		return err
	}
	return task.Permanent(err)
}
