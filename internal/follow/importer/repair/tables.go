// SPDX-License-Identifier: Apache-2.0

package repair

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// maxLockTime bounds the repair of a table that is not in InnoDB.
const maxLockTime = 2 * time.Minute

// Joined returns some tables, and those that foreign keys on either server connect with them.
func (r *Repairer) Joined(ctx context.Context, names []tables.Name) ([]tables.Name, error) {
	return outside.Joined(ctx, names, r.Source.DB, r.Primary())
}

// Tables replaces some tables and those that are Joined to them, or removes them if the source has none. It calls
// replaced before the feed continues. After an error, the cluster has all old tables or all new ones, but may lack
// their triggers. A table that is not in InnoDB is replaced alone, because its writers wait meanwhile.
func (r *Repairer) Tables(ctx context.Context, names []tables.Name, replaced func([]tables.Name)) error {
	since, err := r.Source.Point(ctx, r.Source.DB)
	if err := errors.Join(r.Obstacle(), err); err != nil {
		return err
	}
	all, errTables := r.Source.Tables(ctx)
	if locked := slices.DeleteFunc(outside.Select(all, names), check.Table.Transactional); len(locked) > 0 {
		if blockers := check.EngineBlockers(locked[:1]); len(blockers) > 0 {
			return RefusedError{blockers[0]}
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, maxLockTime)
		defer cancel()
		names = []tables.Name{outside.NameOf(locked[0])}
	}
	group, errKeys := r.Joined(ctx, names)
	if err := errors.Join(errKeys, errTables); err != nil {
		return err
	}
	return r.at(ctx, since, outside.Select(all, group), func(m *moment) error {
		s := newSwap(group, m.source.Index(), m.cluster.Index())
		if err := m.stage(ctx, s); err != nil {
			return err
		}
		m.snapshot.Close()
		if err := m.exec(ctx, s.statements()...); err != nil {
			return err
		}
		replaced(group)
		r.Retry()
		for _, triggers := range s.triggers() {
			_ = m.create(ctx, triggers) // the comparison of the catalogs tries again, and reports a failure
		}
		return nil
	})
}

func (m *moment) stage(ctx context.Context, s swap) error {
	xa, err := m.Source.XA(ctx)
	if err != nil {
		return err
	}
	if err := m.accept(xa.Differences()...); err != nil {
		return err
	}
	if err := m.exec(ctx, s.createDatabases()...); err != nil {
		return err
	}
	var bytes int64
	for _, t := range m.locked {
		bytes += t.DataBytes
	}
	m.Progress.Begin(task.StageCopying, bytes)
	var keys []string
	for _, listed := range m.locked {
		name := outside.NameOf(listed)
		t, err := m.copy(ctx, m.snapshot.Reader(listed), name, s.staged(name))
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		keys = append(keys, s.addKeys(t)...)
	}
	return m.exec(ctx, keys...)
}

// copy fills a new table, and compares it with the original.
func (m *moment) copy(ctx context.Context, from *sql.Conn, name, into tables.Name) (tables.Table, error) {
	const writers = 4
	original, err := content.ReadTable(ctx, from, name, func(int64) {})
	if err := errors.Join(err, m.review(original.Limits)); err != nil {
		return original.Table, err
	}
	if err := m.exec(ctx, content.CreateAs(original.Table, into)); err != nil {
		return original.Table, err
	}
	copier := tables.Copier{
		Target:   tables.Target{DB: m.Primary(), Relay: m.insert, Zone: m.Zones.Default},
		Throttle: func(context.Context) {}, Limits: &tables.Limits{},
		Progress: func(bytes int64) { m.Progress.Add(bytes); m.Advanced() },
	}
	err = copier.CopyPart(ctx, tables.Part{From: from, Table: original.Table, Writers: writers, Into: into})
	if err := errors.Join(err, m.review(copier.Limits.List())); err != nil {
		return original.Table, err
	}
	copied, err := content.ReadTable(ctx, m.Primary(), into, func(int64) {})
	if err != nil {
		return original.Table, err
	}
	switch difference := m.Difference(original, copied); difference {
	case "":
		return original.Table, m.exec(ctx, "ANALYZE TABLE "+into.String())
	case content.GeneratedDiffer:
		return original.Table, m.review(original.GeneratedLimits())
	default:
		return original.Table, RefusedError{"in a new copy too, " + difference + "; import by the method Clone"}
	}
}

// Difference is that of content.Table, without what the user has accepted.
func (r *Repairer) Difference(original, copied content.Table) string {
	difference := original.Difference(copied)
	if difference == content.GeneratedDiffer && r.review(original.GeneratedLimits()) == nil {
		return ""
	}
	return difference
}

func (r *Repairer) review(limits []tables.Limit) error {
	return r.accept(outside.Differences(limits)...)
}

// accept reports differences if the user has accepted all of them, and otherwise refuses them.
func (r *Repairer) accept(differences ...check.Difference) error {
	if blockers, _ := r.Cluster.Review(differences...); len(blockers) > 0 {
		return RefusedError{blockers[0]}
	}
	for _, d := range differences {
		_, warnings := r.Cluster.Review(d)
		r.Warn(warnings[0])
	}
	return nil
}

// Recreate returns what the definition of a table of the source becomes in the cluster, apart from its foreign keys.
func (r *Repairer) Recreate(ctx context.Context, t tables.Table) (tables.Table, error) {
	r.Feed.PauseAt(gtid.Set{})
	defer r.Feed.Resume()
	point, err := r.Source.Point(ctx, r.Source.DB)
	if err != nil {
		return t, err
	}
	w, err := r.reach(ctx, point)
	if err != nil {
		return t, err
	}
	defer w.close(ctx)
	name := tables.Name{Database: stagingPrefix + "new_0", Table: t.Name.Table}
	if err := w.exec(ctx, "CREATE DATABASE "+name.Database, content.CreateAs(t, name)); err != nil {
		return t, err
	}
	created, err := tables.Describe(ctx, r.Primary(), name)
	created.Limits = append(created.Limits, t.Limits...)
	return created, err
}
