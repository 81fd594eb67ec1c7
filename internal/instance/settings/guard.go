// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"context"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	// variablesInterval is how often the guarded variables are checked.
	variablesInterval = time.Second
	// redoLogInterval is how often the redo log is checked. It is longer, because DDL statements queue behind each
	// attempt to enable the redo log.
	redoLogInterval = 5 * time.Second
)

// Guard reverts configuration drift. The manager's loop calls it on every pass, and it limits its own rate. It is not
// safe for concurrent use.
type Guard struct {
	// Tasks tracks the checks that run in the background.
	Tasks *sync.WaitGroup
	Log   logr.Logger

	checked time.Time
	redoLog poll.Async[error]
}

// Enforce reverts SET GLOBAL changes to the safety flags that mysqld was started with (HA rule C13), and re-enables the
// redo log.
func (g *Guard) Enforce(ctx context.Context, server *mysqld.Server) {
	if time.Since(g.checked) < variablesInterval {
		return
	}
	g.checked = time.Now()
	changed, err := server.DB.RestoreVariables(ctx, mycnf.Guarded())
	if err != nil {
		g.Log.Error(err, "Failed to check the guarded variables")
	}
	if len(changed) > 0 {
		g.Log.Info("Reverted changes to variables that durability depends on", "variables", changed)
	}
	g.enforceRedoLog(ctx, server)
}

// enforceRedoLog reverts ALTER INSTANCE DISABLE INNODB REDO_LOG. It runs in the background, because the query can
// block, for example while an account-management statement waits for an acknowledgement.
func (g *Guard) enforceRedoLog(ctx context.Context, server *mysqld.Server) {
	if time.Since(g.redoLog.Started()) < redoLogInterval {
		return
	}
	g.redoLog.Poll(g.Tasks, func() error {
		off, err := server.DB.EnableRedoLog(ctx)
		switch {
		case err != nil && server.Running():
			g.Log.Error(err, "Failed to check the redo log")
		case off && err == nil:
			g.Log.Info("Re-enabled the redo log: without it, a crash destroys the data of the instance")
		}
		return err
	})
}
