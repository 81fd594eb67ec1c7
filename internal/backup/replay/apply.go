// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	pollInterval = 50 * time.Millisecond
	// stallTimeout is how long the applier may be idle while transactions are missing. A statement that is still
	// running, such as a long ALTER TABLE, is not a stall.
	stallTimeout = 30 * time.Second

	// relayLogBase and channel determine the file names. They differ from an instance's, so that replication metadata
	// which was cloned with the data never refers to these files.
	relayLogBase = "replay"
	channel      = "restore"
	forChannel   = ` FOR CHANNEL '` + channel + `'`
	// emptyChannel creates the channel, or deletes its relay logs. Unlike RESET REPLICA, it keeps the temporary tables of
	// sessions that logged statements. The receiver is never started, so the host is never contacted. Auto-positioning
	// keeps the applier from looking for gaps by the positions of events, which are those of many files.
	emptyChannel = `CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'archive.invalid', SOURCE_AUTO_POSITION = 1` + forChannel
)

// openChannel also turns the redo log off, which a crash has no use for: the restore then starts again.
func (r Replay) openChannel(ctx context.Context) error {
	return execute(ctx, r.DB, `RESET REPLICA ALL`, emptyChannel, `ALTER INSTANCE DISABLE INNODB REDO_LOG`)
}

func (r Replay) closeChannel(ctx context.Context) error {
	return execute(ctx, r.DB, `RESET REPLICA ALL`, `ALTER INSTANCE ENABLE INNODB REDO_LOG`)
}

// apply returns when gtid_executed contains a closed batch, and its file is deleted.
func (r Replay) apply(ctx context.Context, b *batch, progress func(share float64)) error {
	transactions := b.transactions.Set()
	if err := r.start(ctx, b.file.Name()); err != nil {
		return fmt.Errorf("start the applier: %w", err)
	}
	if err := r.await(ctx, transactions, progress); err != nil {
		return err
	}
	if err := awaitPurge(ctx, r.DB, transactions.Count()); err != nil {
		return err
	}
	return execute(ctx, r.DB, `STOP REPLICA`+forChannel, emptyChannel)
}

// start replaces the first relay log of the empty channel. A channel that was created on existing files would scan them
// as after a crash, and silently drop a final FLUSH or XA PREPARE, and everything after a repeated XID.
func (r Replay) start(ctx context.Context, file string) error {
	if err := execute(ctx, r.DB, `FLUSH RELAY LOGS`+forChannel); err != nil {
		return err
	}
	index, err := os.ReadFile(filepath.Join(r.Datadir, relayLogBase+"-"+channel+".index"))
	if err != nil {
		return err
	}
	first, _, _ := strings.Cut(string(index), "\n")
	if err := os.Rename(file, filepath.Join(r.Datadir, filepath.Base(first))); err != nil {
		return err
	}
	return execute(ctx, r.DB, `START REPLICA SQL_THREAD`+forChannel)
}

func (r Replay) await(ctx context.Context, added gtid.Set, progress func(share float64)) error {
	active, lastCount := time.Now(), int64(0)
	for {
		state, err := readApplier(ctx, r.DB)
		if err != nil {
			return fmt.Errorf("read the state of the applier: %w", err)
		}
		missing := added.Subtract(state.executed)
		progress(1 - float64(missing.Count())/float64(added.Count()))
		if missing.IsEmpty() {
			return nil
		}
		if state.busy || missing.Count() != lastCount {
			active, lastCount = time.Now(), missing.Count()
		}
		if err := state.failure(missing, time.Since(active), r.Remedy); err != nil {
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
	// A worker's error names the cause, whereas the coordinator's only refers to the worker. The coordinator has no row
	// while the workers are being stopped.
	const workers = ` FROM performance_schema.replication_applier_status_by_worker w WHERE w.CHANNEL_NAME = a.CHANNEL_NAME`
	// Those that wait for a failed worker report 3030.
	const failed = workers + ` AND w.LAST_ERROR_NUMBER <> 0 ORDER BY w.LAST_ERROR_NUMBER = 3030, w.WORKER_ID LIMIT 1`
	const query = `SELECT a.SERVICE_STATE = 'ON',
			COALESCE(PROCESSING_TRANSACTION, '') <> '' OR EXISTS (SELECT 1` + workers + ` AND w.APPLYING_TRANSACTION <> ''),
			COALESCE((SELECT w.LAST_ERROR_NUMBER` + failed + `), LAST_ERROR_NUMBER, 0),
			COALESCE((SELECT w.LAST_ERROR_MESSAGE` + failed + `), LAST_ERROR_MESSAGE, ''),
			@@GLOBAL.gtid_executed
		FROM performance_schema.replication_applier_status a
			LEFT JOIN performance_schema.replication_applier_status_by_coordinator USING (CHANNEL_NAME)
		WHERE a.CHANNEL_NAME = '` + channel + `'`
	var a applier
	var executed []byte
	var number int
	if err := db.QueryRowContext(ctx, query).Scan(&a.running, &a.busy, &number, &a.lastError, &executed); err != nil {
		return applier{}, err
	}
	a.lastError = mysql.DescribeApplierError(number, a.lastError)
	err := a.executed.UnmarshalText(executed)
	return a, err
}

// failure returns why the missing transactions will never be applied, or nil if they may still be.
func (a applier) failure(missing gtid.Set, idle time.Duration, remedy string) error {
	switch {
	case !a.running && a.lastError != "":
		return task.Permanent(fmt.Errorf("the archived binlogs cannot be applied: %s; %s",
			a.lastError, cmp.Or(remedy, "choose an earlier target or a later backup")))
	case !a.running:
		return fmt.Errorf("the applier stopped before it had applied %s", missing)
	case idle >= stallTimeout:
		return fmt.Errorf("the applier has been idle for %s but has not applied %s", stallTimeout, missing)
	}
	return nil
}

func execute(ctx context.Context, db *sql.DB, statements ...string) error {
	for _, statement := range statements {
		if _, err := db.ExecContext(ctx, statement); err != nil {
			return fmt.Errorf("%s: %w", statement, err)
		}
	}
	return nil
}
