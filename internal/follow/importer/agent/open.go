// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// open waits until the primary accepts writes, and applies what the feed does not carry.
func (a *Agent) open(ctx, life context.Context, r control.Request, report *control.Report) error {
	state, err := tables.QueryRow(ctx, a.primary.Pool(), "SELECT @@read_only")
	if err != nil {
		return err
	}
	if state[0] != "0" {
		// After a failover, the new primary may need the last transactions again.
		return errors.Join(errors.New("waiting for the primary to accept writes"), a.startStream(ctx, life, r.Status))
	}
	released, err := imported.IsReleased(ctx, a.primary.Pool())
	if err == nil && !released {
		// Many accounts take longer than the operator waits. Its next request then finds the work done.
		ctx, cancel := context.WithTimeout(life, finishTimeout)
		defer cancel()
		err = a.finish(ctx, r)
	}
	report.Done, report.Warnings = true, a.warnings
	return err
}

const finishTimeout = 2 * time.Minute

func (a *Agent) finish(ctx context.Context, r control.Request) error {
	db, err := a.importer(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // the results are known
	if len(r.Status.Warnings) > 0 {
		return imported.Release(ctx, db)
	}
	if a.warnings == nil {
		a.warnings, err = a.apply(ctx, db)
	}
	if err != nil && r.WithoutSource {
		a.warnings = []string{"enable the scheduled events, and repeat the changes to accounts since the copy; the cutover could not: " + err.Error()}
	}
	if err != nil || a.warnings != nil { // after Release, a new pod could not find the warnings again
		return cmp.Or(err, errors.New("storing the warnings"))
	}
	return imported.Release(ctx, db)
}

func (a *Agent) apply(ctx context.Context, db *sql.DB) (warnings []string, _ error) {
	origin, err := imported.ReadOrigin(ctx, db)
	if imported.IsMissing(err) {
		return nil, nil // Release was interrupted
	}
	if err := errors.Join(err, a.connect(ctx)); err != nil {
		return nil, err
	}
	warnings, errAccounts := a.applyAccounts(ctx, db, origin)
	further, errEvents := a.applyEvents(ctx, db, origin)
	if err := errors.Join(errAccounts, errEvents); err != nil {
		return nil, err
	}
	return append(warnings, further...), nil
}

func (a *Agent) applyAccounts(ctx context.Context, db *sql.DB, origin imported.Origin) (warnings []string, _ error) {
	native, err := tables.Query(ctx, db, `SELECT 1 FROM information_schema.PLUGINS WHERE PLUGIN_NAME = ? AND PLUGIN_STATUS = 'ACTIVE'`,
		accounts.NativePlugin)
	if err != nil {
		return nil, err
	}
	current, err := a.source.Accounts(ctx)
	if err != nil {
		return nil, err
	}
	target := accounts.Target{NativePlugin: len(native) > 0}
	warnings, err = imported.ApplyAccounts(ctx, db, target.Changes(origin.Accounts, current))
	for i, now := range target.Records(current) {
		known := slices.ContainsFunc(origin.Accounts, func(r accounts.Record) bool { return r.Login == now.Login })
		if account := current[i]; !known && !account.Locked && !target.KeepsPassword(account) {
			warnings = append(warnings, now.Name+" is locked, because it is root or the cluster lacks its authentication plugin")
		}
	}
	return warnings, err
}

// applyEvents gives each event the state that it has on the source. The primary then records that, as for any client.
func (a *Agent) applyEvents(ctx context.Context, db *sql.DB, origin imported.Origin) (warnings []string, _ error) {
	databases, err := tables.Query(ctx, a.source.DB, `SELECT DISTINCT EVENT_SCHEMA, @@event_scheduler FROM information_schema.EVENTS
		WHERE EVENT_SCHEMA`+content.UserSchemas)
	for _, row := range databases {
		events, err := outside.Events(ctx, a.source.DB, row[0])
		if err != nil {
			return nil, err
		}
		for _, event := range events {
			event.Enabled = event.Enabled && (origin.RunsEvents || row[1] == "ON")
			if err := imported.SetEvent(ctx, db, row[0], event); imported.IsRefusal(err) {
				warnings = append(warnings, "the cutover could not "+err.Error())
			} else if err != nil {
				return nil, err
			}
		}
	}
	return warnings, err
}
