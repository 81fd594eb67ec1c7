// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"fmt"
	"math"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// Restore is one attempt of a table restore.
type Restore struct {
	Task task.Tables
	// Connect finds the open primary. It is called again after a failover.
	Connect func(context.Context) (*Primary, error)
	// Accept returns once the user has accepted the columns that were not copied exactly. It precedes the rename.
	Accept func(context.Context, []tables.Limit) error
	Report *task.Reporter
	Log    logr.Logger
}

func (r Restore) staging() staging { return staging(r.Task.Prefix) }

func (r Restore) record(result task.TablesResult) {
	r.Report.Update(func(s *task.Status) { s.Tables = &result })
}

func (r Restore) begin(stage string, total int64) {
	r.Log.Info("Stage started", "stage", stage)
	r.Report.Begin(stage, total)
}

// Check fails if a target exists. It writes nothing, and is meant to run before the point is built.
func (r Restore) Check(ctx context.Context) error {
	r.record(task.TablesResult{Untouched: true})
	return r.onPrimary(ctx, func(ctx context.Context, p *Primary) error {
		state, err := r.staging().state(ctx, p.DB)
		if err != nil {
			return err
		}
		if state == markerPublished {
			r.record(task.TablesResult{Published: true})
			return nil
		}
		return checkTargets(ctx, p.DB, r.Task.Objects)
	})
}

// Cleanup drops the staging databases of all attempts, and reports whether the tables had been published.
func (r Restore) Cleanup(ctx context.Context) error {
	return r.onPrimary(ctx, func(ctx context.Context, p *Primary) error {
		// The tables go first: after that, no pod that still runs can publish them.
		if err := r.staging().dropBefore(ctx, p.DB, math.MaxInt); err != nil {
			return err
		}
		state, err := r.staging().state(ctx, p.DB)
		if err != nil {
			return err
		}
		if state == markerPublished {
			r.record(task.TablesResult{Published: true})
		}
		return dropDatabase(ctx, p.DB, r.Task.Prefix)
	})
}

// load is the state of Run, which outlasts a failover.
type load struct {
	Restore
	*selection

	source *sql.DB
	// passes counts how often the staging databases have been set up.
	passes int
	// furthest is the most tables that a pass has had complete.
	furthest int
	warnings []string
	crashes  crashes
	limits   tables.Limits
	// recomputed are the generated columns of the tables in which some have got other values.
	recomputed tables.Limits
	// accepted counts the inexact columns that the user has accepted. published is set by the last pass.
	accepted  int
	published bool
}

// Run copies the objects from a temporary server that was opened with tables.Open. After a failover, it keeps the
// tables that are complete and starts the interrupted one again. It leaves the staging databases to Cleanup.
func (r Restore) Run(ctx context.Context, source *sql.DB) error {
	selected, err := selectObjects(ctx, source, r.Task.Objects)
	if err != nil {
		return classify(err)
	}
	l := &load{Restore: r, selection: selected, source: source}
	for _, i := range selected.items {
		l.limits.Add(i.Limits...)
		i.staged = tables.Name{Database: r.staging().database(r.Task.Attempt, selected.databaseIndex(i.final.Database)), Table: i.final.Table}
	}
	for {
		if err := r.onPrimary(ctx, l.pass); err != nil || l.published {
			return err
		}
		// No session is held meanwhile, and the next pass compares the copies again.
		inexact := l.inexact()
		if err := r.Accept(ctx, inexact); err != nil {
			return err
		}
		l.accepted = len(inexact)
	}
}

// inexact returns the columns that may differ from the source's. It never loses one.
func (l *load) inexact() []tables.Limit { return append(l.limits.List(), l.recomputed.List()...) }

// pass does what is left to do, on one primary. It ends before the rename if the user must accept something.
func (l *load) pass(ctx context.Context, p *Primary) error {
	// Before the marker is read, so that an earlier attempt cannot publish afterwards.
	if err := l.staging().dropBefore(ctx, p.DB, l.Task.Attempt); err != nil {
		return err
	}
	state, err := l.staging().state(ctx, p.DB)
	if err != nil {
		return err
	}
	if state != markerPublished {
		if err := l.crashes.guard(ctx, p, l.stage); err != nil || len(l.inexact()) > l.accepted {
			return err
		}
	}
	l.begin(task.StagePublishing, 0)
	err = l.publish(ctx, p.DB, state)
	l.published = err == nil
	return err
}

// stage leaves verified tables in the staging databases.
func (l *load) stage(ctx context.Context, p *Primary) error {
	if err := checkTargets(ctx, p.DB, l.Task.Objects); err != nil {
		return err
	}
	if err := l.checkReaders(ctx, p.DB); err != nil {
		return err
	}
	if err := l.checkRoom(ctx, p); err != nil {
		return err
	}
	l.record(task.TablesResult{})
	if err := l.createStaging(ctx, p.DB); err != nil {
		return err
	}
	copier := tables.Copier{Source: l.source, Target: p.Target, Throttle: p.Throttle, Progress: l.Report.Add, Limits: &l.limits}
	data, _ := l.bytes()
	l.begin(task.StageCopying, data)
	checks := newNamer(p.DB, l.Task.Prefix)
	for n, i := range l.items {
		if err := l.copyTable(ctx, copier, checks, i); err != nil {
			return fmt.Errorf("copy %s: %w", i.Name, err)
		}
		if n == l.furthest {
			l.furthest, p.advanced = n+1, true
		}
	}
	l.begin(task.StageComparing, data)
	for _, i := range l.items {
		if err := l.compare(ctx, copier, i); err != nil {
			return fmt.Errorf("compare %s with its copy: %w", i.Name, err)
		}
	}
	return nil
}

// checkRoom refuses tables that would fill the volumes, which would stop the writes of clients. It is an estimate
// without the binlogs; the operator stops the Job if a volume does fill up.
func (l *load) checkRoom(ctx context.Context, p *Primary) error {
	const usablePercent, mib = 85, 1 << 20
	if l.Task.CapacityBytes == 0 || l.passes > 0 {
		return nil
	}
	used, err := p.UsedBytes(ctx)
	if _, needed := l.bytes(); err == nil && used+needed > l.Task.CapacityBytes/100*usablePercent {
		return refuse("the tables need about %d MiB, and the cluster's data already takes %d of the %d MiB of a volume; "+
			"increase spec.storage.size", needed/mib, used/mib, l.Task.CapacityBytes/mib)
	}
	return err
}

func (l *load) createStaging(ctx context.Context, db *sql.DB) error {
	l.passes++
	statements := []string{
		"CREATE DATABASE IF NOT EXISTS " + identifier.Quote(l.Task.Prefix),
		"CREATE TABLE IF NOT EXISTS " + l.staging().marker(markerLoading).String() + " (id INT PRIMARY KEY) ENGINE = InnoDB",
	}
	for number, d := range l.databases {
		name := l.staging().database(l.Task.Attempt, number)
		statements = append(statements, "CREATE DATABASE IF NOT EXISTS "+identifier.Quote(name)+" "+d.defaults)
	}
	if err := tables.Exec(ctx, db, statements...); err != nil {
		return fmt.Errorf("create the staging databases: %w", err)
	}
	return nil
}

func (l *load) copyTable(ctx context.Context, copier tables.Copier, names *namer, i *item) error {
	// The names are also chosen for a table that is complete, so that no other table takes them.
	checks := map[string]string{}
	for _, check := range i.Definition.Checks {
		name, _, err := names.choose(ctx, kindCheck, check.Name, i)
		if err != nil {
			return err
		}
		checks[check.Name] = name
		l.warnIfRenamed(i, kindCheck, check.Name, name)
	}
	if i.sum != nil {
		l.Report.Add(i.DataBytes)
		return nil
	}
	create := i.Definition.Create(i.staged, func(name string) string { return checks[name] })
	if err := tables.Exec(ctx, copier.Target, "DROP TABLE IF EXISTS "+i.staged.String(), create); err != nil {
		const illegalOption, rowTooLarge, unsupportedOption = 1031, 1118, 1478
		if tables.IsError(err, illegalOption, rowTooLarge, unsupportedOption) {
			return fmt.Errorf(`%w; the table may need innodb_strict_mode: "OFF" in spec.mysql.config`, err)
		}
		return err
	}
	sum, err := copier.Copy(ctx, i.Table, i.staged)
	if err == nil {
		i.sum = &sum
	}
	return err
}

func (l *load) compare(ctx context.Context, copier tables.Copier, i *item) error {
	const unknownDatabase, unknownTable = 1049, 1146
	got, err := copier.Sum(ctx, i.Table, i.staged)
	if err != nil && !tables.IsError(err, unknownDatabase, unknownTable) {
		return err
	}
	if want := *i.sum; err != nil || !got.SameValues(want) {
		err = fmt.Errorf("the checksums differ, with %d rows in the copy and %d in the source", got.Rows, want.Rows)
		if i.sum = nil; l.passes > 1 {
			return err // a promotion may have lost rows, or a statement of the interrupted pass may have arrived late
		}
		return refuse("%w; to recover this table, restore into a new cluster", err)
	}
	if got.Generated != i.sum.Generated {
		l.recomputed.Add(i.GeneratedLimits()...)
		l.warn(fmt.Sprintf("stored generated columns of %s were computed again, and have other values than before", i.final))
	}
	// Without statistics, the first queries of clients could get the plans for an empty table.
	_, err = tables.Query(ctx, copier.Target, "ANALYZE TABLE "+i.staged.String())
	return err
}
