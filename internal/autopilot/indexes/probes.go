// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"context"
	"errors"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
)

const visible, invisible = "VISIBLE", "INVISIBLE"

func (c Copy) open(ctx context.Context, databases []string) (p *proof, err error) {
	p = &proof{Copy: c, databases: databases, tables: map[index.Table]*table{}}
	if p.samples, err = newRunner(ctx, c.Admin, c.Socket); err != nil {
		return nil, err
	}
	if p.ddl, err = c.Admin.Conn(ctx); err != nil {
		p.samples.close()
		return nil, err
	}
	return p, nil
}

func (p *proof) close() {
	p.samples.close()
	_ = p.ddl.Close() // the copy is discarded
}

// load runs the costliest queries that use a table of the databases, and all that name the table of a drop. A query
// that needs an index is a cheap one.
func (p *proof) load(ctx context.Context, w Workload, drops ...string) error {
	// A strict mode refuses any change to a table with a default such as '0000-00-00'.
	err := execAll(ctx, p.ddl, "SET sql_mode = '', sql_require_primary_key = 0")
	for _, q := range w.costliest() {
		affected := slices.ContainsFunc(drops, func(drop string) bool {
			name := index.ParseName(drop)
			return len(name) > 1 && q.names(name[1])
		})
		if err == nil && (affected || len(p.probes) < maxProbes) {
			err = p.add(ctx, q)
		}
	}
	return err
}

func (p *proof) add(ctx context.Context, q query) error {
	accesses, err := p.samples.explain(ctx, q)
	if len(accesses) == 0 && slices.Contains(p.databases, q.schema) {
		p.unusable = append(p.unusable, q.digest)
	}
	accesses = slices.DeleteFunc(accesses, func(a *index.Access) bool { return !slices.Contains(p.databases, a.Database) })
	for _, a := range accesses {
		err = errors.Join(err, p.prepare(ctx, a.Table))
	}
	if err != nil || len(accesses) == 0 {
		return err
	}
	rows, err := p.samples.rowsRead(ctx, q)
	if p.Progress(); rows == failed {
		p.unusable = append(p.unusable, q.digest)
	} else {
		p.probes = append(p.probes, &probe{query: q, accesses: accesses, original: rows, rows: rows})
	}
	return err
}

func (p *proof) prepare(ctx context.Context, name index.Table) (err error) {
	if p.tables[name] != nil {
		return nil
	}
	if p.tables[name], err = readTable(ctx, p.ddl, name); err != nil {
		return err
	}
	return execAll(ctx, p.ddl, p.tables[name].preparation()...)
}

// read runs every query of a table.
func (p *proof) read(ctx context.Context, name index.Table) (r reading, err error) {
	r = reading{}
	for _, q := range p.probes {
		if err == nil && slices.ContainsFunc(q.accesses, func(a *index.Access) bool { return a.Table == name }) {
			r[q], err = p.samples.rowsRead(ctx, q.query)
			p.Progress()
		}
	}
	return r, err
}
