// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// schema is the definitions of the source.
type schema struct {
	// databases are statements.
	databases []string
	listed    []check.Table
	// tables are in the order of listed.
	tables   []tables.Table
	programs []program
}

// program is a routine, trigger, event or view.
type program struct {
	tables.Program
	database string
}

func (p program) name() string { return tables.Name{Database: p.database, Table: p.Name}.String() }

func readSchema(ctx context.Context, source *outside.Server) (s schema, _ error) {
	catalog, err := content.ReadCatalog(ctx, source.DB)
	if err == nil {
		s.listed, err = source.Tables(ctx)
	}
	if err != nil {
		return s, err
	}
	for _, o := range catalog {
		if o.Kind == content.KindDatabase {
			s.databases = append(s.databases, "CREATE DATABASE "+o.Quoted()+" COLLATE "+mysql.Quote(o.Collation))
		}
		for _, p := range o.Programs {
			s.programs = append(s.programs, program{p, o.Name.Database})
		}
	}
	s.tables = make([]tables.Table, len(s.listed))
	for i, t := range s.listed {
		if s.tables[i], err = tables.Describe(ctx, source.DB, tables.Name{Database: t.Database, Table: t.Name}); err != nil {
			return s, err
		}
	}
	return s, nil
}

// refuse turns a definition that the server rejects into a blocker. It returns any other error.
func (j *job) refuse(object string, err error) error {
	if !imported.IsRefusal(err) {
		return err
	}
	const syntax, autoColumn = 1064, 1075
	remedy := "change its definition"
	if strings.HasPrefix(object, "table ") {
		// ALTER TABLE can lose values, of which the source has the only copy.
		remedy = "import from a replica on which you have changed its definition"
	}
	switch {
	case tables.IsError(err, syntax):
		remedy += ": quote words that are now reserved, such as rank, and replace removed syntax, such as GROUP BY ... DESC, SQL_CACHE and PASSWORD()"
	case tables.IsError(err, autoColumn):
		remedy = "InnoDB cannot number rows within groups; let the application assign these numbers, and import from a " +
			"replica that has the table without AUTO_INCREMENT"
	}
	j.findings.Blockers = append(j.findings.Blockers, fmt.Sprintf("MySQL %s refuses %s (%s); %s", j.cluster.Version, object,
		mysql.WithoutCredentials(err.Error()), remedy))
	return nil
}

func (j *job) createTables(ctx context.Context, s schema) error {
	j.reviewLimits(s.limits())
	if err := tables.Exec(ctx, j.db, s.databases...); err != nil {
		return fmt.Errorf("create the databases: %w", err)
	}
	for _, t := range s.tables {
		if err := j.refuse("table "+t.Name.String(), j.createTable(ctx, t)); err != nil {
			return fmt.Errorf("create table %s: %w", t.Name, err)
		}
	}
	return nil
}

func (j *job) createTable(ctx context.Context, t tables.Table) error {
	return imported.InSession(ctx, j.db.DB, "USE "+identifier.Quote(t.Name.Database), content.Portable(t))
}

// createPrograms follows the rows, which triggers would change. It repeats while that helps, because views use each
// other.
func (j *job) createPrograms(ctx context.Context, s schema) (failed error) {
	create := func(p program) error {
		session := imported.InZone(p.Program, j.zones.System).Session
		return imported.InSession(ctx, j.db.DB, "USE "+identifier.Quote(p.database), p.OpenTable(), session, p.Create)
	}
	created := func(p program) bool { return create(p) == nil }
	left := slices.DeleteFunc(slices.Clone(s.programs), created)
	if len(left) > 0 { // a view needs the definers of the functions that it calls; finish reports the warnings
		_, failed = imported.ApplyAccounts(ctx, j.db.DB, j.cluster.Accounts().Changes(nil, j.facts.Accounts))
	}
	for before := 0; len(left) != before; {
		before = len(left)
		left = slices.DeleteFunc(left, created)
	}
	for _, p := range left {
		err := create(p)
		if p.Kind == "VIEW" && content.IsInvalidView(ctx, j.source.DB, tables.Name{Database: p.database, Table: p.Name}) {
			err = j.createPlaceholder(ctx, p)
		}
		failed = errors.Join(failed, j.refuse(strings.ToLower(p.Kind)+" "+p.name(), err))
	}
	return failed
}

// createPlaceholder creates a view that is invalid too. Without it, a later DROP VIEW would stop the applier.
func (j *job) createPlaceholder(ctx context.Context, view program) error {
	table := tables.Name{Database: view.database, Table: "keelson_placeholder_of_invalid_view"}.String()
	j.findings.Warnings = append(j.findings.Warnings, "view "+view.name()+" is invalid on the source, and its definition is not imported")
	return tables.Exec(ctx, j.db, "CREATE TABLE "+table+" (id INT PRIMARY KEY)",
		"CREATE SQL SECURITY INVOKER VIEW "+view.name()+" AS SELECT id FROM "+table, "DROP TABLE "+table)
}
