// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/task"
	"github.com/keelson-dev/mysql-operator/internal/backup/undo"
)

const (
	// A statement is tried lockAttempts times. Clients that queued behind it run during lockPause.
	lockAttempts, lockPause = 3, 3 * time.Second
	// revertTimeout fits in the grace period of a pod that is being deleted.
	revertTimeout = 20 * time.Second
)

// Creation creates one index in a cluster.
type Creation struct {
	task.Indexes
	Instances map[string]*sql.DB
	// Connect returns the current primary, whose sessions wait one second for a metadata lock.
	Connect func(context.Context) (*undo.Primary, error)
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
	if err := c.alter(ctx, x.Create(), c.MaxBuildTime); err != nil {
		return nil, c.explain(err)
	}
	result := &task.IndexesResult{}
	// Until a replica has built the index, its queries say nothing about it.
	settled := c.Wait(ctx, min(c.MaxBuildTime, gain*time.Duration(x.BuildSeconds)*time.Second))
	after, err := c.observe(ctx)
	if result.Outcome, result.Message = judge(x, before, after); settled != nil || err != nil {
		result.Outcome, result.Message = task.IndexReverted, "the verification was interrupted"
	}
	if result.Outcome != task.IndexReverted {
		return result, nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), revertTimeout)
	defer cancel()
	if err := c.alter(ctx, x.On().Alter(x.Name, invisible), revertTimeout); err != nil {
		return nil, fmt.Errorf("%s, but the index is still visible (%w); run %s", result.Message, err, x.On().Alter(x.Name, invisible))
	}
	result.Message += ". The index is invisible; to remove it, run " + x.Drop()
	return result, nil
}

func (c Creation) explain(err error) error {
	switch serverCode(err) {
	case 0:
		return fmt.Errorf("the index may exist, and is not verified; check SHOW INDEX FROM %s: %w", c.Create.On(), err)
	case errInterrupted:
		return fmt.Errorf("the index was not created within maxBuildTime, %s", c.MaxBuildTime)
	case errLockWaitTimeout:
		return errors.New("the index was not created, because a long transaction used the table")
	}
	// The server's text can quote a row that a client wrote during the build.
	return fmt.Errorf("the index was not created: MySQL error %d", serverCode(err))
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
	const usablePercent, copiesDuringBuild = 85, 3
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
	used, err := primary.UsedBytes(ctx)
	if err == nil && used+copiesDuringBuild*x.Bytes > c.CapacityBytes/100*usablePercent {
		return errors.New("the volumes have too little room; increase spec.storage.size")
	}
	return err
}

func (c Creation) alter(ctx context.Context, statement string, limit time.Duration) error {
	primary, err := c.Connect(ctx)
	if err != nil {
		return err
	}
	defer primary.Close()
	conn, err := primary.DB.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // the result is known
	for attempt := 1; ; attempt++ {
		err := execWithin(ctx, primary.DB, conn, statement, limit)
		if serverCode(err) != errLockWaitTimeout || attempt == lockAttempts || c.Wait(ctx, lockPause) != nil {
			return err
		}
	}
}
