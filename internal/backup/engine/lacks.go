// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"regexp"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// This file reads what a manifest records only as the text of a warning. The texts are those of release 0.5.0, and so
// part of the stored format.

var (
	inexactColumns = regexp.MustCompile(`(?s)^(.*): (an ENUM or SET label that no row uses|the default may differ|` +
		`scalars in a very large JSON document|some binary, YEAR or TIMESTAMP scalars|bytes that are invalid in|` +
		`stored generated values may differ)`)
	missingXIDs = regexp.MustCompile(`^the backup lacks the prepared XA transactions (.*), and cannot be restored`)
)

const (
	moreColumns  = " more in the log of the Job"
	unlistedXIDs = "the backup lacks any prepared XA transactions"
)

// noteWarningsOfDump records what the warnings of a loaded dump say that it lacks, unless its other fields do.
func (w *restoration) noteWarningsOfDump(ctx context.Context, db *sql.DB, backup plan.Manifest) error {
	for _, warning := range backup.Warnings {
		columns, xids := inexactColumns.FindStringSubmatch(warning), missingXIDs.FindStringSubmatch(warning)
		switch {
		case columns != nil && len(backup.InexactTables) == 0:
			if err := w.noteInexactColumns(ctx, db, columns[1]); err != nil {
				return err
			}
		case xids != nil && len(backup.MissingXIDs) == 0:
			w.mayDiffer(causeXA, xids[1], "")
		case strings.HasPrefix(warning, unlistedXIDs):
			w.mayDiffer(causeXA, "of the source, if it had any,", "")
		}
	}
	return nil
}

// noteInexactColumns takes a list of DATABASE.TABLE.COLUMN. The names are not quoted and may contain dots and commas,
// so it looks for each loaded table in the list instead of splitting that.
func (w *restoration) noteInexactColumns(ctx context.Context, db *sql.DB, list string) error {
	rows, err := queryRows(ctx, db, `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES`)
	found := false
	for _, row := range rows {
		if strings.Contains(", "+list, ", "+row[0]+"."+row[1]+".") {
			found = true
			w.mayDiffer(causeDump, identifier.Quote(row...), "")
		}
	}
	if !found || strings.HasSuffix(list, moreColumns) {
		w.mayDiffer(causeDump, anyTable, "")
	}
	return err
}
