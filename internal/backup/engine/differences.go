// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/finding"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// This file turns the tables that may differ from the source's into a finding that the user must accept (ADR 0091).

// The causes of a difference. They are part of a finding's ID.
const (
	causeNumbers = "numbers"
	causeZone    = "zone"
	causeRebuild = "rebuild"
	causeCopy    = "copy"
	causeDump    = "dump"
	causeEngine  = "engine"
	causeXA      = "xa"
	causeImport  = "import"
	causeSession = "session"
	causeDonor   = "donor"
)

// anyTable stands for the tables of a difference that the data does not name.
const anyTable = "any table"

// difference is a table whose rows may differ from the source's.
type difference struct {
	cause string
	// table is quoted, or is an XID. detail tells apart the differences of one table and cause.
	table, detail string
}

func (w *restoration) mayDiffer(cause, table, detail string) {
	w.Log.Info("A table may differ from the source's", "table", table, "cause", cause, "detail", detail)
	w.differences = append(w.differences, difference{cause, table, detail})
}

// isRestored reports whether a task uses a table. It ignores case, as a server may do.
func isRestored(t task.Task, table string) bool {
	return t.Kind != task.KindTables || table == anyTable || slices.ContainsFunc(t.Tables.Objects, func(o task.Object) bool {
		if o.Table != "" {
			return strings.EqualFold(table, identifier.Quote(o.Database, o.Table))
		}
		return strings.HasPrefix(strings.ToLower(table), strings.ToLower(identifier.Quote(o.Database))+".")
	})
}

// findingOf returns the finding about the tables that a task restores from a timeline. It does not depend on the
// target, so that it stays accepted if another Job restores a later point.
func findingOf(t task.Task, timeline string, differences []difference) finding.Finding {
	var facts, messages []string
	for _, kind := range []struct{ cause, format string }{
		{causeNumbers, "the rows of %s may differ from the source's, because MySQL does not log the AUTO_INCREMENT values that " +
			"ALTER TABLE assigns; a target before that statement, or after the next full backup, is exact"},
		{causeZone, "generated columns of %s may differ from the source's if a client has written with another time_zone " +
			"than the default since the backup; the end of a full backup is exact"},
		{causeSession, "generated columns of %s may differ from the source's if a client has written with its own " +
			"div_precision_increment, lc_time_names, default_week_format or block_encryption_mode since the backup; the end of a full " +
			"backup is exact"},
		{causeDonor, "the rows of %s may differ from the source's, because the backup was taken from a replica that was later " +
			"found to differ from the primary; a target after the next full backup is exact"},
		{causeRebuild, "generated columns or full-text indexes of %s may differ from the source's, because a dump does not " +
			"hold them exactly; a physical backup does"},
		{causeCopy, "columns of %s may differ from the source's, because SQL cannot copy them exactly; the Job's log names them, and " +
			"a restore into a new cluster keeps them"},
		{causeDump, "columns of %s may differ from the source's, because the dump does not hold them exactly; a physical backup does"},
		{causeEngine, "the rows of %s are missing, because only InnoDB tables are cloned; a logical backup has them"},
		{causeXA, "the prepared XA transactions %s are missing from the dump; a physical backup has them"},
		{causeImport, "the rows of %s may differ from the source's, because this point is before the cutover of an import, when " +
			"tables can await their comparison or repair; a target after the cutover is exact"},
	} {
		var tables []string
		for _, d := range differences {
			if d.cause == kind.cause && isRestored(t, d.table) {
				tables, facts = append(tables, d.table), append(facts, d.cause+" "+d.table+" "+d.detail)
			}
		}
		if slices.Sort(tables); len(tables) > 0 {
			messages = append(messages, fmt.Sprintf(kind.format, someOf(slices.Compact(tables))))
		}
	}
	if len(facts) == 0 {
		return finding.Finding{}
	}
	slices.Sort(facts)
	return finding.New("tables", strings.Join(messages, "; "), append(slices.Compact(facts), timeline)...)
}

// awaitAcceptance reports the verified data of a table restore, and waits until the user accepts its finding.
func (w *restoration) awaitAcceptance(ctx context.Context) error {
	result, err := w.result()
	if err != nil {
		return err
	}
	w.Report.Update(func(s *task.Status) { s.Restore = result })
	found := result.Finding
	accepted := func() bool {
		text, _ := os.ReadFile(w.Task.Tables.AcceptFile) // a missing file accepts nothing
		return string(text) == found.ID
	}
	if found.ID == "" || accepted() {
		return nil
	}
	w.begin(task.StageAwaitingAcceptance, 0)
	for deadline := time.Now().Add(finding.Timeout); !accepted(); {
		if time.Now().After(deadline) {
			return task.Permanent(fmt.Errorf("this was not accepted within %s: %s", finding.Timeout, found.Message))
		}
		if !backoff.Sleep(ctx, time.Second) {
			return context.Cause(ctx)
		}
	}
	w.begin(task.StageCopying, 0)
	return nil
}
