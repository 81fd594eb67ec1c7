// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// maxSessions is enough for the writers of 16 threads.
const maxSessions = 64

func (j *job) directory() string { return filepath.Join(j.Task.WorkDir, "data") }

// startEmpty replaces the temporary server with a new one. It has no redo log, because a failed copy starts again.
func (j *job) startEmpty(ctx context.Context) error {
	if err := j.initialize(ctx); err != nil {
		return err
	}
	if err := j.loadZones(ctx); err != nil {
		return err
	}
	statements := []string{"ALTER INSTANCE DISABLE INNODB REDO_LOG"}
	if j.source.Version.Major == 5 {
		// MySQL 5.7 omits its default from SHOW CREATE.
		statements = append(statements, "SET GLOBAL default_collation_for_utf8mb4 = utf8mb4_general_ci")
	}
	return imported.InSession(ctx, j.server.DB, statements...)
}

func (j *job) initialize(ctx context.Context) error {
	j.kill()
	if err := os.RemoveAll(j.directory()); err != nil {
		return fmt.Errorf("empty the work directory: %w", err)
	}
	if err := j.Programs.Initialize(ctx, j.directory(), mycnf.DataFlags(j.Task.Cluster.Settings, nil)...); err != nil {
		return err
	}
	return j.start(ctx)
}

func (j *job) start(ctx context.Context) (err error) {
	flags := slices.Concat(tempserver.LoadFlags(), mycnf.DataFlags(j.Task.Cluster.Settings, j.Task.Cluster.Variables),
		[]string{fmt.Sprint("--max-connections=", 2*maxSessions)})
	if j.Task.Kind == task.KindImportCopy {
		credentials, err := source.ReadCredentials(j.Task.Cluster.CredentialsDir)
		if err != nil {
			return err
		}
		flags = append(flags, credentials.DonorFlags(j.Task.Restore.Port)...)
	}
	if j.server, err = j.Programs.Start(ctx, j.directory(), flags...); err != nil {
		return err
	}
	config := j.server.Login()
	if j.db, err = tables.OpenTarget(config); err == nil {
		j.db.SetMaxIdleConns(maxSessions)
	}
	return err
}

func (j *job) kill() {
	if j.db.DB != nil {
		_ = j.db.Close() // the data is discarded
	}
	if j.server != nil {
		j.server.Kill()
	}
}
