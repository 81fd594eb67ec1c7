// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/repair"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// quietPeriod is how long a source must stay unchanged if privileged accounts can still write to it.
const quietPeriod = 2 * time.Second

var errIncomplete = errors.New("status.import lacks the cutover or the verification")

// fence makes the source read-only unless the user has, and reports the end of its history once the primary has that.
func (a *Agent) fence(ctx context.Context, status mysqlv1.ImportStatus, report *control.Report) error {
	if status.Cutover == nil || status.Verification == nil {
		return lastingError{errIncomplete}
	}
	uuid := status.Verification.SourceUUID
	if status.Cutover.Undo != "" {
		if err := a.source.Fence(ctx, uuid); tables.IsLockConflict(err) {
			return lastingError{errors.New("a long statement or LOCK TABLES on the source kept it from becoming read-only")}
		} else if err != nil {
			return lastingError{err}
		}
	}
	end, err := a.source.Point(ctx, a.source.DB)
	if err != nil {
		return err
	}
	history, err := a.stream.History(ctx, end.Observation)
	if err != nil {
		return err
	}
	applied, err := a.awaitVerified(ctx, history)
	if err != nil {
		return err
	}
	report.Done = true
	report.Final = control.Final{GTIDSet: history.String(), Position: end.Position.String(), Local: applied.Subtract(end.Executed).String()}
	end.UUID = uuid
	return a.confirmEnd(ctx, end)
}

// awaitVerified returns what the primary has executed once that includes a set, whose DDL may have voided results.
func (a *Agent) awaitVerified(ctx context.Context, want gtid.Set) (gtid.Set, error) {
	if err := a.stream.await(ctx, want); errors.As(err, &repair.RefusedError{}) {
		return gtid.Set{}, lastingError{errors.New("the cluster could not apply a transaction; wait for ReadyForCutover")}
	} else if err != nil {
		return gtid.Set{}, err
	}
	if err := a.verifier.confirm(ctx); err != nil {
		return gtid.Set{}, err
	}
	return executed(ctx, a.primary.Pool())
}

// confirmEnd checks that the source has not changed since a point, and cannot.
func (a *Agent) confirmEnd(ctx context.Context, end outside.Point) error {
	if err := a.checkXA(ctx); err != nil {
		return err
	}
	state, err := a.source.Writability(ctx)
	switch {
	case err != nil:
		return err
	case state.UUID != end.UUID:
		return lastingError{outside.ErrOtherServer}
	case !state.ReadOnly || state.Replicates:
		return lastingError{errors.New("the source accepts writes again")}
	case !state.SuperReadOnly:
		backoff.Sleep(ctx, time.Until(end.At.Add(quietPeriod)))
	}
	now, err := a.source.Point(ctx, a.source.DB)
	if err != nil {
		return err
	}
	change, err := a.source.FindChange(ctx, end, now, func(outside.Change) bool { return true })
	if change != nil {
		return lastingError{fmt.Errorf("a privileged client or event still writes to the read-only source (%s); stop it", change)}
	}
	return err
}

// checkXA asks both servers. The account on the source may lack the privilege, and a client can end a transaction in
// the cluster alone.
func (a *Agent) checkXA(ctx context.Context) error {
	db, err := a.importer(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // it has only read
	prepared, err := outside.HasPreparedXA(ctx, db)
	if onSource, _ := outside.HasPreparedXA(ctx, a.source.DB); prepared || onSource {
		return lastingError{errors.New("an XA transaction is prepared, and could commit on the read-only source; end it")}
	}
	return err
}

func (a *Agent) importer(ctx context.Context) (*sql.DB, error) {
	password, err := os.ReadFile(a.Task.Import.ImporterPasswordFile)
	if err != nil {
		return nil, err
	}
	return a.primary.OpenAs(ctx, naming.AccountImporter, string(password))
}

// unfence leaves another server alone, which may be read-only for a reason of its own.
func (a *Agent) unfence(ctx context.Context, status mysqlv1.ImportStatus, report *control.Report) error {
	if status.Cutover == nil || status.Verification == nil {
		return errIncomplete
	}
	if err := a.connect(ctx); err != nil {
		return err
	}
	report.Done = true
	switch state, err := a.source.Writability(ctx); {
	case err != nil:
		return err
	case state.UUID != status.Verification.SourceUUID:
		report.Warnings = []string{outside.ErrOtherServer.Error()}
	case state.SuperReadOnly || state.ReadOnly && status.Cutover.Undo == "read_only":
		return a.source.Unfence(ctx, state.UUID, status.Cutover.Undo)
	}
	return nil
}
