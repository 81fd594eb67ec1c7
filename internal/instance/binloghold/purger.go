// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/positions"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	// interval is the longest time between two passes.
	interval = 15 * time.Second
	// spaceInterval is how often the free space is read. A bulk update fills a small volume within seconds.
	spaceInterval = 200 * time.Millisecond
	// purgeSpace is the free space that PURGE BINARY LOGS needs, generously. It rewrites the index before it frees any.
	purgeSpace = 1 << 20
	// passTimeout is long because a blocked statement keeps its session after the client has left. Frequent retries
	// would use up the connections that are reserved for the manager and the replicas.
	passTimeout = 10 * time.Minute
)

// autoPurgeKey is the variable with which the user turns purging off, or opts in to the limit by share.
const autoPurgeKey = "binlog_expire_logs_auto_purge"

// purger purges the files that decide selects.
type purger struct {
	paths   layout.Paths
	service *service
	size    prometheus.Gauge
	forced  prometheus.Counter
	overdue *prometheus.GaugeVec
	peers   []peer
	// scanned is the file that was read last. Without it, each pass would read the oldest needed file again.
	scanned struct {
		name         string
		size         int64
		transactions gtid.Set
	}
}

func newPurger(paths layout.Paths, s *service) *purger {
	return &purger{
		paths: paths, service: s,
		size: prometheus.NewGauge(prometheus.GaugeOpts{Name: "mysql_instance_binlog_bytes", Help: "Size of all binlog files."}),
		forced: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "mysql_instance_needed_binlogs_purged_total",
			Help: "Number of binlog files that were purged from a nearly full volume although a replica or the archive needed them.",
		}),
		overdue: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "mysql_instance_binlog_consumer_overdue",
			Help: "Whether a binlog consumer lacks a file that is due to be purged, or soon will be. Absent otherwise.",
		}, []string{"user"}),
	}
}

// Run implements component.Component.
func (p *purger) Run(ctx context.Context, env component.Env) error {
	db, err := env.OpenDB(1)
	if err != nil {
		return err
	}
	db.SetMaxIdleConns(0)
	for ctx.Err() == nil {
		// Measured first, so that the writes during a slow pass count towards the next one.
		before, _ := volume.Stat(p.paths.Data) // without it, passes are only periodic
		if err := p.pass(ctx, env, db); err != nil && ctx.Err() == nil {
			env.Log.Error(err, "Failed to purge binlogs")
		}
		p.awaitChange(ctx, before.Free)
	}
	return nil
}

// awaitChange returns when the next pass is due. mostFree is the free space before the last one.
func (p *purger) awaitChange(ctx context.Context, mostFree int64) {
	ticker, due := time.NewTicker(spaceInterval), time.After(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-due:
			return
		case <-p.service.changed:
			return
		case <-ticker.C:
		}
		space, _ := volume.Stat(p.paths.Data)
		mostFree = max(mostFree, space.Free)
		if mostFree-space.Free > step(space.Size) {
			return
		}
	}
}

func (p *purger) pass(ctx context.Context, env component.Env, db *sql.DB) error {
	snapshot, _ := env.Latest()
	if snapshot.GetState() != wire.State_STATE_RUNNING || snapshot.GetServer() == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, passTimeout)
	defer cancel()
	names, err := p.paths.Peers(snapshot.GetInstance())
	if err != nil {
		return err
	}
	p.peers = askPeers(ctx, env, names, p.peers)
	f, err := p.gather(ctx, db)
	if err != nil {
		return err
	}
	f.transactions = func(one file) (gtid.Set, bool) { return p.transactions(env.Log, one) }
	r := removal{facts: f, dir: p.paths.Datadir(), full: p.full, purgeTo: func(keep string) error {
		_, err := db.ExecContext(ctx, "PURGE BINARY LOGS TO ?", keep)
		return err
	}}
	late := overdue(f)
	p.overdue.Reset()
	for _, user := range late {
		p.overdue.WithLabelValues(strings.ToValidUTF8(user, "?")).Set(1)
	}
	err = r.run()
	p.report(env.Log, r.victims)
	return err
}

func (p *purger) full() bool {
	space, _ := volume.Stat(p.paths.Data) // zero means unknown
	return space.Size > 0 && space.Free < purgeSpace
}

// gather reads all facts except the transactions.
func (p *purger) gather(ctx context.Context, db *sql.DB) (facts, error) {
	h, holdErr := p.service.load()
	settings, settingsErr := p.paths.ReadSettings()
	expiry, expiryErr := takeOverExpiry(ctx, db)
	files, filesErr := p.readFiles()
	space, _ := volume.Stat(p.paths.Data) // zero means unknown
	_, optedIn := mycnf.Value(settings.Config, autoPurgeKey)
	return facts{
		hold: h, peers: p.peers, consumers: positions.Load(p.paths),
		expiry: expiry, files: files, freeBytes: space.Free, sizeBytes: space.Size,
		purgeConfigured: settings.LeavesOn(autoPurgeKey), limitShare: optedIn || !hasLegacyDefaults(ctx, db),
	}, errors.Join(holdErr, settingsErr, expiryErr, filesErr)
}

// hasLegacyDefaults reports whether release 0.2.0 or an earlier one created the data. Such data has no generation
// recorded. After an error it reports true, which purges less; a nearly full volume is purged either way.
func hasLegacyDefaults(ctx context.Context, db *sql.DB) bool {
	var legacy bool
	err := db.QueryRowContext(ctx, "SELECT COUNT(*) = 0 FROM mysql.keelson_defaults").Scan(&legacy)
	return err != nil || legacy
}

// takeOverExpiry returns binlog_expire_logs_seconds, and turns mysqld's own purging off if a user has turned it on.
func takeOverExpiry(ctx context.Context, db *sql.DB) (time.Duration, error) {
	const query = "SELECT @@global.binlog_expire_logs_auto_purge, @@global.binlog_expire_logs_seconds"
	var autoPurge bool
	var seconds int64
	if err := db.QueryRowContext(ctx, query).Scan(&autoPurge, &seconds); err != nil {
		return 0, fmt.Errorf("read the binlog expiry: %w", err)
	}
	if autoPurge {
		if _, err := db.ExecContext(ctx, "SET GLOBAL binlog_expire_logs_auto_purge = OFF"); err != nil {
			return 0, fmt.Errorf("set binlog_expire_logs_auto_purge: %w", err)
		}
	}
	return time.Duration(seconds) * time.Second, nil
}

// readFiles reads the index, because SHOW BINARY LOGS blocks while a rotation waits for an acknowledgement.
func (p *purger) readFiles() ([]file, error) {
	paths, err := binlog.Files(p.paths.BinlogIndex())
	if err != nil {
		return nil, err
	}
	files := make([]file, 0, len(paths))
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return nil, fmt.Errorf("read the size of a binlog: %w", err)
		}
		files = append(files, file{name: info.Name(), size: info.Size(), age: time.Since(info.ModTime())})
	}
	p.size.Set(float64(sizeOf(files)))
	return files, nil
}

func (p *purger) path(name string) string { return filepath.Join(p.paths.Datadir(), name) }

func (p *purger) transactions(log logr.Logger, one file) (set gtid.Set, readable bool) {
	if p.scanned.name != one.name || p.scanned.size != one.size {
		transactions, err := binlog.Transactions(p.path(one.name))
		if err != nil {
			log.Error(err, "Failed to read a binlog; it is kept until the volume is nearly full")
			return gtid.Set{}, false
		}
		p.scanned.name, p.scanned.size, p.scanned.transactions = one.name, one.size, transactions
	}
	return p.scanned.transactions, true
}

// report logs and counts the files that are gone. mysqld keeps a file that it is sending, and all later ones.
func (p *purger) report(log logr.Logger, victims []victim) {
	for _, one := range victims {
		switch {
		case !layout.Gone(p.path(one.name)):
			return
		case one.neededBy == "":
			log.Info("Purged a binlog", "file", one.name)
		default:
			p.forced.Inc()
			log.Error(nil, "Purged a binlog that may still be needed, because the volume is nearly full", "file", one.name, "neededBy", one.neededBy)
		}
	}
}
