// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/datadir"
	"github.com/keelson-dev/mysql-operator/internal/instance/room"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// donorFlags let the cluster's instances clone the restored server.
func (w *restoration) donorFlags() ([]string, error) {
	if w.Task.Kind != task.KindRestore || w.Task.Staged() {
		return nil, nil
	}
	credentials, err := source.ReadCredentials(w.Task.Cluster.CredentialsDir)
	return credentials.DonorFlags(w.Task.Restore.Port), err
}

func (w *restoration) result() (*task.RestoreResult, error) {
	base := w.plan.Backups[0]
	size, err := datadir.Size(w.directory)
	return &task.RestoreResult{
		Timeline: w.plan.Timeline, SnapshotID: base.ID, GTIDSet: w.plan.Set.String(), DataBytes: size,
		Database: base.Database, Owner: base.Owner, Warning: strings.Join(w.warnings, "; "), Timing: w.timing,
		Finding: findingOf(w.Task, w.plan.Timeline, w.differences).After(w.accepted),
	}, err
}

// serve sets the passwords of the target cluster and offers the data until the pod is deleted.
func (w *restoration) serve(ctx context.Context, server *tempserver.Server) error {
	if err := errors.Join(w.endImport(ctx, server.DB), w.lockCopiedAccounts(ctx, server.DB)); err != nil {
		return err
	}
	result, err := w.result()
	if err != nil {
		return err
	}
	result.Database = cmp.Or(result.Database, w.Task.Cluster.Database)
	result.Owner = cmp.Or(result.Owner, w.Task.Cluster.Owner)
	credentials, err := source.ReadCredentials(w.Task.Cluster.CredentialsDir)
	if err != nil {
		return err
	}
	password, err := os.ReadFile(w.Task.Restore.OwnerPasswordFile)
	if err != nil {
		return fmt.Errorf("read the application's password: %w", err)
	}
	err = mysql.SetRestoredAccounts(ctx, server.DB, result.Database, mysql.Accounts{
		BackupUser: naming.AccountBackup, BackupPassword: credentials.BackupPassword,
		Owner: result.Owner, OwnerPassword: strings.TrimSpace(string(password)), SecretUser: naming.AccountSecret,
	})
	if err != nil {
		return err
	}
	return w.offer(ctx, server, result)
}

func (w *restoration) offer(ctx context.Context, server *tempserver.Server, result *task.RestoreResult) error {
	lost := server.Exited()
	if w.Task.Staged() {
		if err := w.publish(ctx, server); err != nil {
			return err
		}
		lost = nil
	} else if err := w.makeRoom(ctx, server.DB); err != nil {
		return err
	}
	w.Report.Update(func(s *task.Status) { s.Restore = result })
	w.begin(task.StageServing, 0)
	select {
	case <-ctx.Done():
		return nil
	case <-lost:
		if ctx.Err() != nil {
			return nil //nolint:nilerr // the end of the context killed the server
		}
		return server.ExitError()
	}
}

// makeRoom refuses data that the first instance could not clone. Without it, that instance would be OOM-killed at each
// start, after the cluster's data was replaced.
func (w *restoration) makeRoom(ctx context.Context, db *sql.DB) error {
	err := room.PrepareRestore(ctx, db, w.container(), w.Task.Restore.InstanceMemoryLimit)
	if err == nil {
		return nil
	}
	err = fmt.Errorf("the first instance cannot clone the restored data: %w", err)
	if shortage, is := errors.AsType[room.ShortageError](err); is && shortage.Lasting {
		return task.Permanent(err)
	}
	return err
}

// endImport removes the account and the record of an import that was unfinished at the restored point.
func (w *restoration) endImport(ctx context.Context, db *sql.DB) error {
	found, err := queryStrings(ctx, db, listImportRecord)
	if err != nil || len(found) == 0 {
		return err
	}
	w.warn("the data is from before the cutover of an import, so its accounts are as they were copied, and its scheduled events are disabled")
	return inSession(ctx, db, `DROP TABLE `+found[0], `DROP USER IF EXISTS `+mysql.Quote(naming.AccountImporter))
}

// listTables selects quoted table names. A condition can be appended.
const listTables = `SELECT CONCAT(sys.quote_identifier(TABLE_SCHEMA), '.', sys.quote_identifier(TABLE_NAME))
	FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE'`

// listImportRecord selects a table that exists until the cutover of an import.
const listImportRecord = listTables + ` AND TABLE_SCHEMA = 'mysql' AND TABLE_NAME = '` + naming.TableImport + `'`

// drill checks every table of the restored data.
func (w *restoration) drill(ctx context.Context, server *tempserver.Server) error {
	result, err := w.result()
	if err != nil {
		return err
	}
	w.begin(task.StageChecking, 0)
	tables, err := queryStrings(ctx, server.DB, listTables+` AND ENGINE = 'InnoDB'`)
	if err != nil {
		return err
	}
	for _, table := range tables {
		if err := checkTable(ctx, server.DB, table); err != nil {
			return fmt.Errorf("check table %s: %w", table, err)
		}
	}
	result.Tables = len(tables)
	w.Report.Update(func(s *task.Status) { s.Restore = result })
	return nil
}

func checkTable(ctx context.Context, db *sql.DB, quotedName string) error {
	rows, err := resultset.Strings(ctx, db, "CHECK TABLE "+quotedName)
	for _, row := range rows {
		if kind, text := row[2], row[3]; kind == "error" || kind == "Error" || kind == "status" && text != "OK" {
			return task.Permanent(errors.New(text))
		}
	}
	return err
}
