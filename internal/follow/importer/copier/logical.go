// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"
	"uuid"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	defaultThreads = 4
	// spareSessions take the place of lost ones, because no session can join a snapshot later.
	spareSessions = 2
	// lockPause times the duration of a failed attempt passes before the next, so that the source's clients recover.
	lockPause, lockTimeout = 10, 2 * time.Minute
)

// copyLogically fills a new temporary server with the source's state at one point.
func (j *job) copyLogically(ctx context.Context) (origin imported.Origin, _ error) {
	j.begin(task.StageCreatingTables, 0)
	if err := j.startEmpty(ctx); err != nil {
		return origin, err
	}
	var point outside.Point
	err := watchDDL(ctx, j.source, func(ctx context.Context, w *ddlWatch) (err error) {
		point, err = j.copyContent(ctx, w)
		return err
	})
	if err != nil {
		return origin, err
	}
	origin = imported.Origin{SourceUUID: point.UUID, GTIDSet: point.Executed}
	if !j.facts.On("gtid_mode") {
		// The copy itself is number 1, so that an instance can tell the copies of two attempts apart.
		numbering := feed.Numbering{UUID: uuid.NewV4().String()}
		origin.NumberingUUID, origin.GTIDSet = numbering.UUID, numbering.UpTo(1)
		origin.Checkpoint = feed.Checkpoint{Position: point.Position, Number: 1}.String()
	}
	return origin, tables.Exec(ctx, j.server.DB, "ALTER INSTANCE ENABLE INNODB REDO_LOG",
		"SET GLOBAL gtid_purged = "+mysql.Quote(origin.GTIDSet.String()))
}

func (j *job) copyContent(ctx context.Context, w *ddlWatch) (point outside.Point, _ error) {
	s, err := readSchema(ctx, j.source)
	if err != nil {
		return point, err
	}
	locked, parts, err := j.divide(ctx, s)
	if err == nil {
		w.expect(slices.Concat(locked, parts))
		err = j.createTables(ctx, s)
	}
	if err != nil || len(j.findings.Blockers) > 0 {
		return point, err
	}
	snapshot, err := j.snapshot(ctx, s)
	if err != nil {
		return point, err
	}
	defer snapshot.Close()
	w.pin(snapshot.Point)
	var total int64
	for _, t := range s.listed {
		total += t.DataBytes
	}
	j.begin(task.StageCopying, total)
	if err := j.copyParts(ctx, w, []*sql.Conn{snapshot.Locked}, locked); err != nil {
		return point, err
	}
	if err := j.copyParts(ctx, w, snapshot.Sessions, parts); err != nil {
		return point, err
	}
	j.reviewLimits(j.limits.List())
	return snapshot.Point, errors.Join(j.analyze(ctx, s), j.createPrograms(ctx, s))
}

func (s *schema) limits() (all []tables.Limit) {
	for _, t := range s.tables {
		all = append(all, t.Limits...)
	}
	return all
}

func (j *job) reviewLimits(limits []tables.Limit) {
	j.review(outside.Differences(limits)...)
}

// analyze keeps the cluster from planning queries with the statistics of tables that were still empty.
func (j *job) analyze(ctx context.Context, s schema) error {
	for _, t := range s.tables {
		if err := tables.Exec(ctx, j.db, "ANALYZE TABLE "+t.Name.String()); err != nil {
			return fmt.Errorf("analyze table %s: %w", t.Name, err)
		}
	}
	return nil
}

func (j *job) snapshot(ctx context.Context, s schema) (*outside.Snapshot, error) {
	j.begin(task.StageLocking, 0)
	for attempt, began := 0, time.Now(); ; attempt++ {
		tried := time.Now()
		snapshot, err := j.source.Snapshot(ctx, s.listed, j.source.ChooseLock(ctx, s.listed, attempt), j.threads()+spareSessions)
		if err == nil && snapshot.PreparedXA {
			snapshot.Close()
			err = fmt.Errorf("%w: an XA transaction is prepared; commit it or roll it back", outside.ErrBusy)
		}
		if !errors.Is(err, outside.ErrBusy) || time.Since(began) > lockTimeout {
			return snapshot, err
		}
		j.Log.Info("The source could not be locked", "cause", err.Error())
		if !backoff.Sleep(ctx, max(time.Second, lockPause*time.Since(tried))) {
			return nil, context.Cause(ctx)
		}
	}
}
