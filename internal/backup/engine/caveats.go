// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/mysql/autonumber"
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

// warnAboutNumbers names the tables whose rows a replayed ALTER TABLE may have numbered in another order.
func (w *restoration) warnAboutNumbers(ctx context.Context, db *sql.DB) error {
	var names []string
	for _, t := range w.numbered {
		equal, err := autonumber.ProvenEqual(ctx, db, t)
		if err != nil {
			return fmt.Errorf("check the row numbers of %s: %w", t.Quoted(), err)
		}
		if !equal {
			w.Log.Info("A table may have been renumbered", "warning", "the rows of "+t.Quoted()+" may have other AUTO_INCREMENT values")
			names = append(names, t.Quoted())
		}
	}
	if len(names) > 0 {
		w.warn("the rows of " + someOf(names) + " may have other AUTO_INCREMENT values than they had, and later changes may have reached " +
			"other rows, because MySQL does not log the numbers that ALTER TABLE assigns; check them, or use a backup from after that statement")
	}
	return nil
}
