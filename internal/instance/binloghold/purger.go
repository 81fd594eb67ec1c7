// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

const (
	interval = 15 * time.Second
	// passTimeout is long because a blocked statement keeps its session after the client has left. Frequent retries
	// would use up the connections that are reserved for the manager and the replicas.
	passTimeout = 10 * time.Minute
)

// purger applies the hold to mysqld.
type purger struct {
	paths   layout.Paths
	service *service
	// released is true once mysqld has its configured setting back. An instance without a hold is then left alone.
	released bool
	// scanned is the oldest expired file that is not archived yet. Without it, each pass would read that file again.
	scanned struct {
		info         os.FileInfo
		transactions gtid.Set
	}
}

// Run implements component.Component.
func (p *purger) Run(ctx context.Context, env component.Env) error {
	db, err := env.OpenDB(naming.AccountManager, 1)
	if err != nil {
		return err
	}
	db.SetMaxIdleConns(0)
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		if err := p.pass(ctx, env, db); err != nil && ctx.Err() == nil {
			env.Log.Error(err, "Failed to apply the binlog hold")
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		case <-p.service.changed:
			p.released = false
		}
	}
}

func (p *purger) pass(ctx context.Context, env component.Env, db *sql.DB) error {
	h, err := p.service.load()
	snapshot, _ := env.Latest()
	if err != nil || !h.enabled && p.released || snapshot.GetState() != wire.State_STATE_RUNNING || snapshot.GetServer() == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, passTimeout)
	defer cancel()
	f := facts{hold: h, usedBytes: snapshot.GetVolume().GetUsedBytes(), sizeBytes: snapshot.GetVolume().GetSizeBytes()}
	autoPurge, err := p.readSettings(ctx, db, &f)
	if err != nil {
		return err
	}
	// The hold takes effect even if the files cannot be read.
	filesErr := p.readFiles(&f)
	d := decide(f)
	if d.autoPurge != autoPurge {
		if _, err := db.ExecContext(ctx, "SET GLOBAL binlog_expire_logs_auto_purge = ?", d.autoPurge); err != nil {
			return fmt.Errorf("set binlog_expire_logs_auto_purge: %w", err)
		}
		env.Log.Info("Changed automatic binlog expiry", "on", d.autoPurge, "hold", f.enabled, "volumeAboutToFill", f.aboutToFill())
	}
	p.released = !f.enabled
	return errors.Join(filesErr, purge(ctx, env, db, d.purgeTo))
}

func purge(ctx context.Context, env component.Env, db *sql.DB, to string) error {
	if to == "" {
		return nil
	}
	if _, err := db.ExecContext(ctx, "PURGE BINARY LOGS TO ?", to); err != nil {
		return fmt.Errorf("purge the binlogs before %s: %w", to, err)
	}
	env.Log.Info("Purged expired binlogs", "before", to)
	return nil
}

// readSettings adds the expiry settings to f, and returns the current value of binlog_expire_logs_auto_purge.
func (p *purger) readSettings(ctx context.Context, db *sql.DB, f *facts) (autoPurge bool, err error) {
	var settings mycnf.Settings
	text, err := os.ReadFile(p.paths.Settings())
	if err == nil {
		err = json.Unmarshal(text, &settings)
	}
	if err != nil {
		return false, fmt.Errorf("read the settings: %w", err)
	}
	value, set := settings.Config["binlog_expire_logs_auto_purge"]
	f.purgeConfigured = !set || slices.Contains([]string{"ON", "TRUE", "1"}, strings.ToUpper(value))

	const query = "SELECT @@global.binlog_expire_logs_auto_purge, @@global.binlog_expire_logs_seconds"
	var seconds int64
	if err := db.QueryRowContext(ctx, query).Scan(&autoPurge, &seconds); err != nil {
		return false, fmt.Errorf("read the binlog expiry: %w", err)
	}
	f.expiry = time.Duration(seconds) * time.Second
	return autoPurge, nil
}

// readFiles adds the files to f, up to the first that must be kept. It reads the index, because SHOW BINARY LOGS blocks
// while a rotation waits for an acknowledgement.
func (p *purger) readFiles(f *facts) error {
	if !f.enabled {
		return nil
	}
	paths, err := binlog.Files(p.paths.BinlogIndex())
	for i, path := range paths {
		one := file{name: filepath.Base(path)}
		if i < len(paths)-1 {
			err = p.inspect(path, f, &one)
		}
		f.files = append(f.files, one)
		if err != nil || !f.mayPurge(one) {
			break
		}
	}
	return err
}

// inspect sets the age of a closed file, and its transactions if the decision depends on them.
func (p *purger) inspect(path string, f *facts, one *file) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if one.age = time.Since(info.ModTime()); !f.expired(*one) || f.aboutToFill() {
		return nil
	}
	if last := p.scanned.info; last == nil || last.Name() != info.Name() || !last.ModTime().Equal(info.ModTime()) {
		transactions, err := binlog.Transactions(path)
		if err != nil {
			return err
		}
		p.scanned.info, p.scanned.transactions = info, transactions
	}
	one.transactions = new(p.scanned.transactions)
	return nil
}
