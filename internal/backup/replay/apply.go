// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

const (
	pollInterval = 50 * time.Millisecond
	// stallTimeout is how long the applier may be idle while transactions are missing. A statement that is still
	// running, such as a long ALTER TABLE, is not a stall.
	stallTimeout   = 30 * time.Second
	cleanupTimeout = time.Minute

	minWorkers, maxWorkers = 4, 16

	forChannel = ` FOR CHANNEL '` + channel + `'`
)

// ServerFlags returns the options that the server needs for Apply, in addition to gtid_mode=ON, skip-log-bin and
// skip-replica-start. They give up durability, so the data is usable only while the server runs or after a clean
// shutdown.
func ServerFlags() []string {
	return []string{
		"--relay-log=" + relayLogBase,
		"--relay-log-index=" + relayLogBase + ".index",
		// Without this, transactions whose server_id equals that of the temporary server would be skipped.
		"--replicate-same-server-id",
		"--replica-parallel-workers=" + strconv.Itoa(min(max(2*runtime.GOMAXPROCS(0), minWorkers), maxWorkers, int(tempserver.Budget().Workers))),
		// Dependencies still order conflicting transactions, and no client reads the states in between.
		"--replica-preserve-commit-order=OFF",
		"--replica-checkpoint-group=8192",
		"--innodb-flush-log-at-trx-commit=0",
		// With few workers, dedicated redo log threads only add context switches.
		"--innodb-log-writer-threads=OFF",
	}
}

// Apply applies a closed log and returns when gtid_executed contains all of it. progress, which may be nil, receives
// the estimated number of applied bytes. An error of the applier is permanent. However Apply ends, it removes all
// replication channels and the relay logs.
func (l *Log) Apply(ctx context.Context, db *sql.DB, progress func(done, total int64)) (err error) {
	if !errors.Is(l.err, errLogClosed) {
		return errors.Join(errors.New("the relay log is incomplete"), l.err)
	}
	defer func() { err = errors.Join(err, l.cleanUp(ctx, db)) }()
	if l.files == 0 {
		return nil
	}
	// The receiver is never started, so the host is never contacted.
	err = execute(ctx, db, `RESET REPLICA ALL`,
		`CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'archive.invalid', RELAY_LOG_FILE = './`+fileName(1)+
			`', RELAY_LOG_POS = 4`+forChannel,
		`START REPLICA SQL_THREAD`+forChannel)
	if err != nil {
		return fmt.Errorf("start the applier: %w", err)
	}
	if progress == nil {
		progress = func(int64, int64) {}
	}
	return l.wait(ctx, db, progress)
}

func (l *Log) wait(ctx context.Context, db *sql.DB, progress func(done, total int64)) error {
	added := l.Added()
	active, lastCount := time.Now(), int64(0)
	for {
		state, err := readApplier(ctx, db)
		if err != nil {
			return fmt.Errorf("read the state of the applier: %w", err)
		}
		missing := added.Subtract(state.executed)
		progress(l.size-int64(float64(l.size)*float64(missing.Count())/float64(added.Count())), l.size)
		if missing.IsEmpty() {
			return nil
		}
		if state.busy || missing.Count() != lastCount {
			active, lastCount = time.Now(), missing.Count()
		}
		if err := state.failure(missing, time.Since(active)); err != nil {
			return err
		}
		if !backoff.Sleep(ctx, pollInterval) {
			return fmt.Errorf("apply binlogs: %w", context.Cause(ctx))
		}
	}
}

// applier is the state of the channel.
type applier struct {
	running, busy bool
	lastError     string
	executed      gtid.Set
}

func readApplier(ctx context.Context, db *sql.DB) (applier, error) {
	// A worker's error names the cause, whereas the coordinator's only refers to the worker.
	const workers = ` FROM performance_schema.replication_applier_status_by_worker w WHERE w.CHANNEL_NAME = c.CHANNEL_NAME`
	const query = `SELECT SERVICE_STATE = 'ON',
			PROCESSING_TRANSACTION <> '' OR EXISTS (SELECT 1` + workers + ` AND w.APPLYING_TRANSACTION <> ''),
			COALESCE((SELECT MAX(w.LAST_ERROR_MESSAGE)` + workers + ` AND w.LAST_ERROR_NUMBER <> 0), LAST_ERROR_MESSAGE),
			@@GLOBAL.gtid_executed
		FROM performance_schema.replication_applier_status_by_coordinator c WHERE CHANNEL_NAME = '` + channel + `'`
	var a applier
	var executed []byte
	if err := db.QueryRowContext(ctx, query).Scan(&a.running, &a.busy, &a.lastError, &executed); err != nil {
		return applier{}, err
	}
	err := a.executed.UnmarshalText(executed)
	return a, err
}

// failure returns why the missing transactions will never be applied, or nil if they may still be.
func (a applier) failure(missing gtid.Set, idle time.Duration) error {
	switch {
	case !a.running && a.lastError != "":
		return task.Permanent(fmt.Errorf("the archived binlogs cannot be applied: %s; "+
			"choose an earlier target or a later backup", a.lastError))
	case !a.running:
		return fmt.Errorf("the applier stopped before it had applied %s", missing)
	case idle >= stallTimeout:
		return fmt.Errorf("the applier has been idle for %s but has not applied %s", stallTimeout, missing)
	}
	return nil
}

func (l *Log) cleanUp(ctx context.Context, db *sql.DB) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	if err := execute(ctx, db, `STOP REPLICA`, `RESET REPLICA ALL`); err != nil {
		return fmt.Errorf("remove the replication channel: %w", err)
	}
	return l.removeFiles()
}

func execute(ctx context.Context, db *sql.DB, statements ...string) error {
	for _, statement := range statements {
		if _, err := db.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}
