// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// maxProbes and maxBuilds bound the time of one proof.
const maxProbes, maxBuilds = 200, 60

// Copy is a server with disposable data.
type Copy struct {
	Admin  *sql.DB
	Socket string
	// Progress is called after each sample.
	Progress func()
}

type proof struct {
	Copy
	ddl             *sql.Conn
	samples         *runner
	databases       []string
	tables          map[index.Table]*table
	probes          []*probe
	chosen          []index.Proven
	builds, unbuilt int
	// unusable has the digests of the queries that could not be run.
	unusable []string
}

// Prove tests the drops, and searches for indexes. The indexes that it returns stay on the copy.
func (c Copy) Prove(ctx context.Context, request task.Indexes, w Workload) (*task.IndexesResult, error) {
	p, err := c.open(ctx, request.Databases)
	if err != nil {
		return nil, err
	}
	defer p.close()
	if err := p.load(ctx, w, request.Drops...); err != nil {
		return nil, fmt.Errorf("run the queries on the copy: %w", err)
	}
	result := &task.IndexesResult{}
	if result.Drops, err = p.testDrops(ctx, request.Drops); err != nil {
		return nil, fmt.Errorf("test the drops on the copy: %w", err)
	}
	for _, q := range p.probes {
		if err := p.improve(ctx, q); err != nil {
			return nil, fmt.Errorf("try indexes for query %s: %w", q.digest, err)
		}
	}
	result.Proven, err = p.confirm(ctx)
	result.Message = p.summary()
	return result, err
}

func (p *proof) summary() string {
	const shown = 3
	text := fmt.Sprintf("Queries measured on a copy: %d. Candidates built: %d", len(p.probes), p.builds-p.unbuilt)
	if n := len(p.unusable); n > 0 {
		text += fmt.Sprintf(". Queries without a usable sample: %d (%s); the usual causes are server-side prepared statements, "+
			"a session's own sql_mode, and performance_schema_max_sql_text_length", n, strings.Join(p.unusable[:min(n, shown)], ", "))
	}
	if p.unbuilt > 0 {
		text += fmt.Sprintf(". Candidates that could not be built online, or did not fit on the volume: %d", p.unbuilt)
	}
	idle := slices.Clone(p.databases)
	for t := range p.tables {
		idle = slices.DeleteFunc(idle, func(name string) bool { return name == t.Database })
	}
	if len(idle) > 0 {
		text += fmt.Sprintf(". No measured query uses %q; check the names in spec.autopilot.indexes.databases", idle[:min(len(idle), shown)])
	}
	return text
}

// testDrops hides the indexes together, because each of two can be unnecessary only beside the other.
func (p *proof) testDrops(ctx context.Context, names []string) (drops []index.Drop, _ error) {
	var undo []string
	for _, t := range p.tables {
		for _, name := range slices.Sorted(maps.Keys(t.indexes)) {
			drop := index.Drop{Index: identifier.Quote(t.Database, t.Name, name)}
			if !slices.Contains(names, drop.Index) || execAll(ctx, p.ddl, t.Alter(name, invisible)) != nil {
				continue
			}
			without, err := p.readHidden(ctx, t.Table, name)
			drop.NeededBy = without.harmed()
			if err != nil {
				return nil, err
			}
			if undo = append(undo, t.Alter(name, visible)); len(without) > 0 {
				drops = append(drops, drop)
			}
		}
	}
	return drops, execAll(ctx, p.ddl, undo...)
}

// readHidden takes the reading without an index that has been hidden, and shows the index again if a query needs it.
func (p *proof) readHidden(ctx context.Context, t index.Table, name string) (reading, error) {
	without, err := p.read(ctx, t)
	if err == nil && without.harmed() != "" {
		err = execAll(ctx, p.ddl, t.Alter(name, visible))
	}
	return without, err
}

// improve adds the best candidate of a query for as long as one helps. A join can need several.
func (p *proof) improve(ctx context.Context, q *probe) error {
	for q.isCostly() && len(p.chosen) < index.MaxProven {
		var best index.Proven
		with := reading{q: q.rows}
		for _, x := range p.candidates(q) {
			r, err := p.try(ctx, x, q, with[q])
			if err != nil {
				return err
			}
			if r != nil {
				best, with = x, r
			}
		}
		if best.Name == "" {
			return nil
		}
		if err := p.keep(ctx, best); err != nil {
			return err
		}
		with.adopt()
	}
	return nil
}

func (p *proof) candidates(q *probe) (list []index.Proven) {
	for _, a := range q.accesses {
		for _, columns := range a.Candidates() {
			if x, ok := p.tables[a.Table].candidate(columns); ok {
				list = append(list, x)
			}
		}
	}
	return list
}

// try returns the reading with a candidate if the query reads clearly fewer rows than best, and no other is worse.
func (p *proof) try(ctx context.Context, x index.Proven, q *probe, best int64) (with reading, err error) {
	if p.builds >= maxBuilds || best <= slack {
		return with, nil
	}
	p.builds++
	if err := execAll(ctx, p.ddl, x.Create()); err != nil {
		p.unbuilt++
		return with, unlessRefused(err)
	}
	rows, err := p.samples.rowsRead(ctx, q.query)
	if err == nil && exceeds(best, rows) {
		if with, err = p.read(ctx, x.On()); with.harmed() != "" {
			with = nil
		}
	}
	return with, errors.Join(err, execAll(ctx, p.ddl, x.Drop()))
}

func (p *proof) keep(ctx context.Context, x index.Proven) error {
	began := time.Now()
	if err := execAll(ctx, p.ddl, x.Create()); err != nil {
		return err
	}
	x.BuildSeconds = int64(time.Since(began)/time.Second) + 1
	// The name is unique, and each partition has a row. Without persistent statistics there is none.
	err := p.ddl.QueryRowContext(ctx, `SELECT COALESCE(SUM(stat_value), 0) * @@innodb_page_size FROM mysql.innodb_index_stats
		WHERE index_name = ? AND stat_name = 'size'`, x.Name).Scan(&x.Bytes)
	p.chosen, p.tables[x.On()].indexes[x.Name] = append(p.chosen, x), x.Columns
	return err
}

// confirm measures each index beside the others, and drops those that add little.
func (p *proof) confirm(ctx context.Context) (proven []index.Proven, _ error) {
	for _, x := range p.chosen {
		if err := execAll(ctx, p.ddl, x.On().Alter(x.Name, invisible)); err != nil {
			return nil, err
		}
		without, err := p.read(ctx, x.On())
		next := x.Drop()
		if q := without.mostDependent(); q != nil {
			x.Digest, x.RowsBefore, x.RowsAfter = q.digest, without[q], q.rows
			proven, next = append(proven, x), x.On().Alter(x.Name, visible)
		} else {
			without.adopt()
		}
		if err := errors.Join(err, execAll(ctx, p.ddl, next)); err != nil {
			return nil, err
		}
	}
	return proven, nil
}
