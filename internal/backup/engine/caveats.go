// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/autonumber"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/inexact"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// warnAboutPrepared names the transactions that were undecided at the restored point.
func (w *restoration) warnAboutPrepared(ctx context.Context, db *sql.DB) error {
	xids, err := listPrepared(ctx, db)
	switch {
	case len(xids) == 0:
	case w.Task.Kind == task.KindRestore:
		w.warn("the XA transactions " + someOf(xids) + " were prepared at this point, and hold their locks until you run XA COMMIT or XA ROLLBACK")
	case w.Task.Kind == task.KindTables:
		w.warn("the XA transactions " + someOf(xids) + " were prepared but not committed at this point, so their changes are not restored")
	}
	return err
}

// withRoundedValues matches the tables with a column whose values or labels mysqldump may have changed.
const withRoundedValues = `(TABLE_SCHEMA, TABLE_NAME) IN (SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.COLUMNS
	WHERE DATA_TYPE IN ('float', 'json') OR DATA_TYPE IN ('enum', 'set') AND INSTR(COLUMN_TYPE, '?'))`

// noteLimitsOfDump records what a dump that has just been loaded did not hold exactly.
func (w *restoration) noteLimitsOfDump(ctx context.Context, db *sql.DB, backup plan.Manifest) (err error) {
	names := backup.InexactTables
	if !backup.ExactRows {
		names, err = queryStrings(ctx, db, listTables+` AND TABLE_SCHEMA `+userSchemas+` AND `+withRoundedValues)
	}
	for _, table := range names {
		w.mayDiffer(causeDump, table, "")
	}
	for _, xid := range backup.MissingXIDs {
		w.mayDiffer(causeXA, xid, "")
	}
	return errors.Join(err, w.noteWarningsOfDump(ctx, db, backup))
}

// noteOtherEngines records the tables that are empty in a physical backup, and in every clone of the restored data.
func (w *restoration) noteOtherEngines(ctx context.Context, db *sql.DB) error {
	names, err := queryStrings(ctx, db, listTables+` AND ENGINE <> 'InnoDB' AND TABLE_SCHEMA `+userSchemas)
	for _, table := range names {
		w.mayDiffer(causeEngine, table, "")
	}
	return err
}

// noteImport records that an import was unfinished. Only the cluster's status knew which tables awaited a repair.
func (w *restoration) noteImport(ctx context.Context, db *sql.DB) error {
	found, err := queryStrings(ctx, db, listImportRecord)
	if len(found) > 0 {
		w.mayDiffer(causeImport, anyTable, "")
	}
	return err
}

// warnAboutNumbers names the tables whose rows a replayed ALTER TABLE may have numbered in another order.
func (w *restoration) warnAboutNumbers(ctx context.Context, db *sql.DB) error {
	var names []string
	for _, t := range w.numbered {
		equal, err := autonumber.ProvenEqual(ctx, db, t)
		if err != nil {
			return fmt.Errorf("check the row numbers of %s: %w", t.Quoted(), err)
		}
		if !equal {
			w.mayDiffer(causeNumbers, t.Quoted(), t.GTID)
			names = append(names, t.Quoted())
		}
	}
	inBackup, err := w.numberedInBackup(ctx, db)
	if err != nil {
		return err
	}
	for _, check := range inBackup {
		w.mayDiffer(causeNumbers, check.Table, check.GTID)
		names = append(names, check.Table)
	}
	slices.Sort(names)
	if len(names) > 0 {
		w.warn("the rows of " + someOf(names) + " may have other AUTO_INCREMENT values than they had, and later changes may have reached " +
			"other rows, because MySQL does not log the numbers that ALTER TABLE assigns; check them, or use a backup from after that statement")
	}
	return nil
}

// numberedInBackup returns the comparisons that have failed in the replay although their ALTER TABLE was not replayed.
// The backup was then taken from a replica that had other numbers and had not been compared yet.
func (w *restoration) numberedInBackup(ctx context.Context, db *sql.DB) (checks []autonumber.Check, _ error) {
	if w.failedChecks == nil {
		return nil, nil
	}
	failed, err := autonumber.FailedChecks(ctx, db)
	for check := range failed {
		if !w.failedChecks[check] && !slices.ContainsFunc(w.numbered, func(t autonumber.Table) bool { return t.GTID == check.GTID }) {
			checks = append(checks, check)
		}
	}
	return checks, err
}

// warnAboutReplay names the objects that binlogs do not reproduce exactly.
func (w *restoration) warnAboutReplay(ctx context.Context, db *sql.DB) error {
	if w.plan.Set.Equal(w.plan.Backups[0].GTIDSet) {
		return nil
	}
	columns, others, errColumns := inexact.SessionColumns(ctx, db)
	for _, column := range others {
		w.mayDiffer(causeSession, identifier.Quote(column[:2]...), column[2])
	}
	for _, column := range columns {
		w.mayDiffer(causeZone, identifier.Quote(column[:2]...), column[2])
	}
	if names := quoteAll(columns); len(names) > 0 {
		w.Log.Info("Generated columns depend on the time zone", "columns", names)
		w.warnings = append(w.warnings, "if a client has written with another time_zone than the default since the backup, the generated columns "+
			someOf(names)+" may differ, because MySQL computes them again and does not log the zone of every transaction")
	}
	routines, errRoutines := inexact.EscapedComments(ctx, db)
	if len(routines) > 0 {
		w.warn("the COMMENT of " + someOf(quoteAll(routines)) + " has extra backslashes if the routine was created after the backup, " +
			"because MySQL logs it with escapes despite NO_BACKSLASH_ESCAPES")
	}
	return errors.Join(errColumns, errRoutines)
}

func quoteAll(objects [][]string) []string {
	names := make([]string, len(objects))
	for i, parts := range objects {
		names[i] = identifier.Quote(parts...)
	}
	return names
}
