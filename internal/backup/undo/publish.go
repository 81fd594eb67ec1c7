// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// definitionTimeout is how long a foreign key waits for the transactions on its parent table.
const definitionTimeout = 2 * time.Minute

// definition is a statement that follows the tables.
type definition struct {
	// what names it in a warning.
	what string
	// database and session are set for a stored program.
	database, session string
	statement         string
}

func programIn(database string, p tables.Program) definition {
	return definition{
		what: strings.ToLower(p.Kind) + " " + identifier.Quote(database, p.Name), database: database, session: p.Session,
		statement: p.Create,
	}
}

// definitions sorts the statements by who runs them, and when.
type definitions struct {
	// triggers are created before clients can use the tables, and others directly afterwards.
	triggers, others []definition
	// pending are left to the user.
	pending []definition
}

// publish gives the tables their names unless the marker shows that they have them, and creates what belongs to them.
func (l *load) publish(ctx context.Context, db *sql.DB, state string) error {
	all, err := l.listDefinitions(ctx, db)
	if err != nil {
		return err
	}
	if state == markerPublished && len(all.triggers)+len(all.others) > 0 {
		l.warn("the restore was interrupted after the rename, so clients may have written to the tables without their " +
			"triggers and foreign keys")
	}
	stray, err := l.strayKeys(ctx, db)
	if err != nil {
		return err
	}
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer tables.Discard(conn)
	if state != markerPublished {
		if err := l.rename(ctx, conn); err != nil {
			return fmt.Errorf("rename the tables: %w", err)
		}
	}
	l.record(task.TablesResult{Published: true})
	refusedTriggers, err := l.define(ctx, conn, all.triggers)
	if err != nil {
		return err
	}
	if err := tables.Exec(ctx, conn, "UNLOCK TABLES"); err != nil {
		return err
	}
	refused, err := l.define(ctx, conn, all.others)
	if err == nil {
		l.record(l.result(slices.Concat(stray, refusedTriggers, refused, all.pending)))
	}
	return err
}

// rename publishes all tables at once, and leaves them locked. MySQL cannot move a table with triggers to another
// database, and without the lock a client could write before they exist.
func (l *load) rename(ctx context.Context, conn *sql.Conn) error {
	if err := l.createDatabases(ctx, conn); err != nil {
		return err
	}
	if err := l.checkReaders(ctx, conn); err != nil { // until the databases existed, a tenant could take their names
		return err
	}
	marker := l.staging().marker(markerLoading).String()
	locks, renames := []string{marker + " WRITE"}, []string{marker + " TO " + l.staging().marker(markerPublished).String()}
	for _, i := range l.items {
		locks, renames = append(locks, i.staged.String()+" WRITE"), append(renames, i.staged.String()+" TO "+i.final.String())
	}
	// The rename attaches the foreign keys that a dropped parent has left behind, and fails unless their tables are
	// locked.
	keys, err := parents(ctx, conn)
	if err != nil {
		return err
	}
	for ref, parent := range keys {
		lock := ref.child.String() + " WRITE"
		if slices.ContainsFunc(l.items, func(i *item) bool { return i.final == parent }) && !slices.Contains(locks, lock) {
			locks = append(locks, lock)
		}
	}
	return tables.Exec(ctx, conn, "LOCK TABLES "+strings.Join(locks, ", "), "RENAME TABLE "+strings.Join(renames, ", "))
}

// createDatabases looks first, because MySQL also logs a CREATE DATABASE that does nothing, and history would list it.
func (l *load) createDatabases(ctx context.Context, conn *sql.Conn) error {
	for _, d := range l.databases {
		found, err := tables.Query(ctx, conn, "SELECT 1 FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ?", d.name)
		if err == nil && len(found) == 0 {
			err = tables.Exec(ctx, conn, "CREATE DATABASE IF NOT EXISTS "+identifier.Quote(d.name)+" "+d.defaults)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (l *load) listDefinitions(ctx context.Context, db *sql.DB) (all definitions, err error) {
	names := newNamer(db, l.Task.Prefix)
	for _, i := range l.items {
		keys, err := l.foreignKeysOf(ctx, names, i)
		if err != nil {
			return definitions{}, err
		}
		triggers, err := l.triggersOf(ctx, names, i)
		if err != nil {
			return definitions{}, err
		}
		if i.keepsName() {
			all.triggers, all.others = append(all.triggers, triggers...), append(all.others, keys...)
		} else {
			all.pending = slices.Concat(all.pending, keys, triggers)
		}
	}
	for _, d := range l.databases {
		all.addPrograms(d)
	}
	return all, nil
}

// addPrograms leaves the programs of a database with another name to the user, because their text may name the
// original.
func (all *definitions) addPrograms(d database) {
	for _, p := range d.programs {
		if d.name != d.source {
			all.pending = append(all.pending, programIn(d.name, p))
			continue
		}
		all.others = append(all.others, programIn(d.name, p))
		if p.Enabled {
			enable := programIn(d.name, p)
			enable.statement = p.Enable()
			all.pending = append(all.pending, enable)
		}
	}
}

func (l *load) foreignKeysOf(ctx context.Context, names *namer, i *item) (list []definition, err error) {
	if err := l.warnOfMissingParents(ctx, names.db, i); err != nil {
		return nil, err
	}
	for _, key := range i.Definition.ForeignKeys {
		name, exists, err := names.choose(ctx, kindForeignKey, key.Name, i)
		if err != nil {
			return nil, err
		}
		l.warnIfRenamed(i, kindForeignKey, key.Name, name)
		if key.Name, key.Parent = name, l.parentOf(i, key.Parent); !exists {
			list = append(list, definition{what: "foreign key " + identifier.Quote(name), statement: key.Add(i.final)})
		}
	}
	return list, nil
}

// parentOf makes a copy refer to the copy of its parent, if there is one.
func (l *load) parentOf(child *item, parent tables.Name) tables.Name {
	if parent == child.Name {
		return child.final
	}
	if at := slices.IndexFunc(l.items, func(i *item) bool { return i.Name == parent }); at >= 0 && !child.keepsName() {
		return l.items[at].final
	}
	return parent
}

func (l *load) triggersOf(ctx context.Context, names *namer, i *item) (list []definition, err error) {
	for _, trigger := range i.triggers {
		name, exists, err := names.choose(ctx, kindTrigger, trigger.Name, i)
		if err != nil {
			return nil, err
		}
		l.warnIfRenamed(i, kindTrigger, trigger.Name, name)
		trigger, changed := i.Replicable(trigger)
		if changed {
			l.warn(fmt.Sprintf("trigger %s is restored without NO_BACKSLASH_ESCAPES, with which MySQL cannot open %s; its strings "+
				"keep their values, but a backslash now escapes in LIKE patterns", identifier.Quote(name), i.final))
		}
		if !exists {
			list = append(list, programIn(i.final.Database, trigger.Moved(name, i.final.Table)))
		}
	}
	return list, nil
}

// define executes definitions, and returns those that the server refuses. It repeats them while others succeed, because
// a view may use a later one.
func (l *load) define(ctx context.Context, conn *sql.Conn, list []definition) (refused []definition, err error) {
	var warnings []string
	for _, d := range list {
		switch err := d.execute(ctx, conn); {
		case err == nil:
		case task.IsPermanent(classify(err)) || tables.IsLockConflict(err):
			refused, warnings = append(refused, d), append(warnings, fmt.Sprintf("%s was not created: %v", d.what, err))
		default:
			return nil, fmt.Errorf("create %s: %w", d.what, err)
		}
	}
	if len(refused) > 0 && len(refused) < len(list) {
		return l.define(ctx, conn, refused)
	}
	for _, warning := range warnings {
		l.warn(warning)
	}
	return refused, nil
}

func (d definition) execute(ctx context.Context, conn *sql.Conn) error {
	const viewExists, routineExists, eventExists = 1050, 1304, 1537
	if d.database != "" {
		if err := tables.Exec(ctx, conn, "USE "+identifier.Quote(d.database), d.session); err != nil {
			return err
		}
	} else if err := tables.Exec(ctx, conn, "SET sql_mode = ''"); err != nil {
		return err // with a trigger's strict mode, ALTER TABLE would refuse a zero date as a default
	}
	err := tables.RetryLocked(ctx, definitionTimeout, func() error {
		_, err := conn.ExecContext(ctx, d.statement)
		return err
	})
	if tables.IsError(err, viewExists, routineExists, eventExists) {
		return nil // an interrupted pass has created it
	}
	return err
}
