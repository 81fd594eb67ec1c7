// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/undo"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// A statement is tried lockAttempts times. Clients that queued behind it run during lockPause.
	lockAttempts, lockPause = 3, 3 * time.Second
	// A busy table can have overlapping transactions for a while, so those attempts are repeated after roundPause.
	lockRounds, roundPause = 6, 15 * time.Second
	// revertTimeout fits in the grace period of a pod that is being deleted.
	revertTimeout = 20 * time.Second
	// revertAttempts span about a quarter of an hour.
	revertAttempts = 75
)

// Creation creates one index in a cluster.
type Creation struct {
	task.Indexes
	Instances map[string]*sql.DB
	// Connect returns the current primary, whose sessions wait one second for a metadata lock.
	Connect func(context.Context) (*undo.Primary, error)
	// Building is called before the first change.
	Building func()
	// Wait lets time pass.
	Wait func(context.Context, time.Duration) error
}

// Run observes the queries before and after it creates the index. An error says whether the index exists.
func (c Creation) Run(ctx context.Context) (*task.IndexesResult, error) {
	x := *c.Create
	before, err := c.observe(ctx)
	if err == nil {
		err = c.check(ctx, before)
	}
	if err != nil {
		return nil, fmt.Errorf("the index was not created: %w", err)
	}
	c.Building()
	if err := c.alterBusyTable(ctx, x.CreateInvisible(), c.MaxBuildTime, c.awaitStart); err != nil {
		return nil, c.explain(err)
	}
	var after map[key]query
	if err = c.reveal(ctx); err == nil {
		after, err = c.observe(ctx)
	}
	if err != nil {
		// An index that stayed would never be tried again.
		if failure := c.revert(ctx, x.Drop()); failure != nil {
			return nil, fmt.Errorf("the index could not be verified (%w), and %w", err, failure)
		}
		return nil, fmt.Errorf("the index was dropped, because it could not be verified: %w", err)
	}
	result := &task.IndexesResult{}
	if result.Outcome, result.Message = judge(x, before, after); result.Outcome != task.IndexReverted {
		return result, nil
	}
	if err := c.revert(ctx, x.On().Alter(x.Name, invisible)); err != nil {
		return nil, fmt.Errorf("%s, but %w", result.Message, err)
	}
	result.Message += ". The index is invisible; to remove it, run " + x.Drop()
	return result, nil
}

// reveal makes the index visible once no transaction is older than it. Such a one would fail with error 1412.
func (c Creation) reveal(ctx context.Context) error {
	for _, step := range []func() error{
		func() error { return c.awaitIndex(ctx, "NO") },
		func() error { return c.Wait(ctx, time.Second) }, // InnoDB caches its list of transactions for a moment
		func() error { return c.awaitTransactions(ctx, "> 0", longPolls) },
		func() error { return c.awaitQuiet(ctx) },
		func() error {
			return c.alterBusyTable(ctx, c.Create.On().Alter(c.Create.Name, visible), revertTimeout, c.awaitQuiet)
		},
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return c.awaitIndex(ctx, "YES")
}

// revert outlasts slow queries and a change of the primary. After the context has ended, it makes one attempt.
func (c Creation) revert(ctx context.Context, statement string) error {
	for attempt := 1; ; attempt++ {
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), revertTimeout)
		err := c.alter(limited, statement, revertTimeout)
		cancel()
		if err == nil || mysql.ErrorNumber(err) == errCannotDrop || mysql.ErrorNumber(err) == errNoKey {
			return nil
		}
		if attempt == revertAttempts || c.Wait(ctx, lockPause) != nil {
			return fmt.Errorf("it could not be reverted (%w); run %s", err, statement)
		}
	}
}

func (c Creation) explain(err error) error {
	switch mysql.ErrorNumber(err) {
	case 0:
		return fmt.Errorf("%w. If the index exists, it is invisible, and is tried again only after %s", err, c.Create.Drop())
	case errInterrupted:
		return fmt.Errorf("the index was not created within maxBuildTime, %s", c.MaxBuildTime)
	case errLockWaitTimeout:
		return errors.New("the index was not created, because a long transaction used the table")
	}
	// The server's text can quote a row that a client wrote during the build.
	return fmt.Errorf("the index was not created: MySQL error %d", mysql.ErrorNumber(err))
}

func (c Creation) observe(ctx context.Context) (map[key]query, error) {
	first, err := ReadWorkload(ctx, c.Instances)
	if err != nil {
		return nil, err
	}
	if err := c.Wait(ctx, c.Period); err != nil {
		return nil, err
	}
	last, err := ReadWorkload(ctx, c.Instances)
	return last.since(first), err
}

// check repeats on the primary what may have changed since the copy was made.
func (c Creation) check(ctx context.Context, before map[key]query) error {
	// The build sorts the keys in temporary files.
	const copiesDuringBuild = 3
	x := *c.Create
	if target(x, before).calls == 0 {
		return fmt.Errorf("query %s did not run within %s, so the effect could not be verified", x.Digest, c.Period)
	}
	primary, err := c.Connect(ctx)
	if err != nil {
		return err
	}
	defer primary.Close()
	t, err := readTable(ctx, primary.DB, x.On())
	if err != nil {
		return err
	}
	if now, ok := t.candidate(x.Columns); !ok || now.Name != x.Name || now.Obstacle != "" {
		return errors.New(cmp.Or(now.Obstacle, "the table has changed, or already has such an index"))
	}
	if copiesDuringBuild*x.Bytes > c.RoomBytes {
		return errors.New("the volumes have too little room; increase spec.storage.size")
	}
	return c.awaitStart(ctx)
}

// awaitStart waits until the build may begin.
func (c Creation) awaitStart(ctx context.Context) error {
	err := c.awaitQuiet(ctx)
	if !c.NotAfter.IsZero() && time.Now().After(c.NotAfter) {
		return errors.New("the Job was delayed, and the maintenance window may have closed")
	}
	return err
}

// alterBusyTable repeats alter while the table's lock cannot be had, as long as await permits another round.
func (c Creation) alterBusyTable(ctx context.Context, statement string, limit time.Duration, await func(context.Context) error) error {
	for round := 1; ; round++ {
		err := c.alter(ctx, statement, limit)
		if mysql.ErrorNumber(err) != errLockWaitTimeout || round == lockRounds || c.Wait(ctx, roundPause) != nil || await(ctx) != nil {
			return err
		}
	}
}

func (c Creation) alter(ctx context.Context, statement string, limit time.Duration) error {
	primary, err := c.Connect(ctx)
	if err != nil {
		return err
	}
	defer primary.Close()
	conn, err := primary.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // the result is known
	for attempt := 1; ; attempt++ {
		err := execWithin(ctx, primary.DB, conn, statement, limit)
		if mysql.ErrorNumber(err) != errLockWaitTimeout || attempt == lockAttempts || c.Wait(ctx, lockPause) != nil {
			return err
		}
	}
}
