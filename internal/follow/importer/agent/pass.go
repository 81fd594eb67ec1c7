// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/repair"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/verification"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// pass compares what is not verified, and repairs what differs.
type pass struct {
	*verifier
	record verification.Pass
	// advanced is true if something was found equal. wasted is the time spent on what differs even after a repair.
	advanced bool
	wasted   time.Duration
}

func (p *pass) run(ctx context.Context) error {
	if err := p.catchUp(ctx); err != nil {
		return fmt.Errorf("read the source's recent DDL: %w", err)
	}
	if omitted := p.results.Omitted(); len(omitted) > 0 {
		return p.repair(ctx, omitted)
	}
	p.record = p.results.Begin()
	if err := p.verifyTables(ctx); err != nil || p.isPaused() || !p.record.StartCatalog() {
		return err
	}
	began := time.Now()
	outcome, err := p.repairer.Catalog(ctx)
	for _, name := range slices.Sorted(maps.Keys(outcome.Repaired)) {
		p.repaired(name, outcome.Repaired[name])
	}
	if err != nil {
		return fmt.Errorf("compare the views and stored programs: %w", err)
	}
	if p.advanced = len(outcome.Refused) == 0; !p.advanced {
		p.wasted += time.Since(began)
	}
	return p.record.Finish(outcome.Tables, outcome.Missing, outcome.Refused, time.Now())
}

func (p *pass) verifyTables(ctx context.Context) error {
	all, err := p.stream.source.Tables(ctx)
	if err := errors.Join(err, p.stream.listIndirect(ctx)); err != nil {
		return err
	}
	names, listed := make([]tables.Name, len(all)), map[tables.Name]check.Table{}
	for i, t := range all {
		names[i], listed[outside.NameOf(t)] = outside.NameOf(t), t
	}
	left, err := p.record.Plan(names)
	var bytes int64
	for _, name := range left {
		bytes += listed[name].DataBytes
	}
	p.progress.Begin(task.StageComparing, bytes)
	for _, name := range left {
		if err != nil || p.isPaused() {
			break
		}
		if p.record.Start(name) {
			err = p.verify(ctx, listed[name], all)
		}
	}
	return err
}

// verify ends the pass after a repair, because the cluster must catch up before the table is compared again.
func (p *pass) verify(ctx context.Context, t check.Table, all []check.Table) error {
	name, began := outside.NameOf(t), time.Now()
	difference, err := p.compare(ctx, t, all)
	if err != nil {
		return fmt.Errorf("compare table %s: %w", t, err)
	}
	p.problem.Store(nil)
	if err := p.record.Record(name, difference); err != nil || difference == "" {
		p.advanced = true
		delete(p.copies, name)
		return err
	}
	if p.copies[name] >= maxCopies {
		p.wasted += time.Since(began)
		return p.record.GiveUp(name, difference+", although it has been copied again; stop the clients that write with "+
			"sql_log_bin=0, and "+remedyVerify)
	}
	switch err := p.repair(ctx, []tables.Name{name}); {
	case err == nil:
		p.copies[name]++
		return verification.ErrOutdated
	case errors.As(err, &repair.RefusedError{}):
		return p.record.GiveUp(name, difference+"; "+err.Error())
	default:
		return err
	}
}

const (
	// maxCopies is how often in a row a table is copied again, and still differs.
	maxCopies    = 2
	remedyVerify = "run kubectl mysql import --verify"
)

func (p *pass) repair(ctx context.Context, names []tables.Name) error {
	began := time.Now()
	p.log.Info("Copying tables again", "tables", fmt.Sprint(names))
	err := p.repairer.Tables(ctx, names, func(group []tables.Name) {
		p.recordRepairs(group)
		p.results.Replaced(group)
	})
	switch {
	case err == nil:
		p.advanced = true
		return nil
	case errors.As(err, &repair.RefusedError{}):
		p.wasted += time.Since(began)
		return lastingError{fmt.Errorf("a table cannot be copied again: %w", err)}
	}
	return fmt.Errorf("copy %s again: %w", names[0], err)
}

// recordRepairs names the tables of a group that were known to differ. A restart of the comparison forgets those.
func (p *pass) recordRepairs(group []tables.Name) {
	known := slices.DeleteFunc(p.results.State().Mismatches, func(m mysqlv1.ImportMismatch) bool {
		return !slices.ContainsFunc(group, func(name tables.Name) bool { return name.String() == m.Table })
	})
	for _, m := range known {
		difference, _, _ := strings.Cut(m.Message, "; ")
		p.repaired(m.Table, difference)
	}
	if len(known) == 0 {
		p.repaired(group[0].String(), "it differed, or a table that is joined to it")
	}
}

func (p *pass) repaired(name, difference string) {
	p.log.Info("Copied an object again", "object", name, "difference", difference)
	p.results.Repaired(name, difference)
}
