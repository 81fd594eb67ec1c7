// SPDX-License-Identifier: Apache-2.0

package spill

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	// checkInterval is how often the free space is read.
	checkInterval = 25 * time.Millisecond
	// Listing mysqld's files costs more. It is done after scanInterval, or when the free space has changed by one of
	// scanSteps parts of the room.
	scanInterval, scanSteps = 5 * time.Second, 32
	// queryTimeout is long because a blocked statement keeps its session after the client has left.
	queryTimeout = 10 * time.Minute
	// purgeThreshold is the free share of the data volume, in percent, below which binlogs are purged early.
	purgeThreshold = 10
)

// New returns the component. db returns its pool, or nil while there is none.
func New(paths layout.Paths, db func() *sql.DB) component.Registration {
	g := &guard{paths: paths, db: db, kills: prometheus.NewCounter(prometheus.CounterOpts{
		Name: "mysql_instance_disk_interruptions_total",
		Help: "Sessions that were killed because their temporary data or their transaction was about to fill a disk.",
	})}
	return component.Registration{Name: "spill", Component: g, Collectors: []prometheus.Collector{g.kills}}
}

type guard struct {
	paths    layout.Paths
	db       func() *sql.DB
	kills    prometheus.Counter
	env      component.Env
	owners   owners
	last     scan
	tasks    sync.WaitGroup
	replicas poll.Async[int64]
}

// scan is the free space at which the files were last listed, and the change that calls for the next time.
type scan struct {
	at              time.Time
	tmp, data, step int64
}

func (s scan) isCurrent(tmp, data int64) bool {
	return time.Since(s.at) < scanInterval && max(tmp-s.tmp, s.tmp-tmp, data-s.data, s.data-data) < s.step
}

// Run implements component.Component.
func (g *guard) Run(ctx context.Context, env component.Env) error {
	g.env = env
	defer g.tasks.Wait()
	for failing := false; ; {
		wait, err := checkInterval, g.pass(ctx)
		if err != nil && !failing {
			env.Log.Info("Failed to check the temporary files", "err", err.Error())
		}
		if failing = err != nil; failing {
			wait = poll.Interval
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}

func (g *guard) pass(ctx context.Context) error {
	snapshot, _ := g.env.Latest()
	db := g.db()
	if db == nil || snapshot.GetState() != wire.State_STATE_RUNNING {
		g.owners, g.last = owners{}, scan{}
		return nil
	}
	tmp, errTmp := tmpSpace(g.paths)
	data, errData := volume.Stat(g.paths.Data)
	if err := errors.Join(errTmp, errData); err != nil || tmp.Size == 0 || data.Size == 0 || g.last.isCurrent(tmp.Free, data.Free) {
		return err
	}
	sizes, total, err := temporaryFiles(g.paths)
	if err != nil {
		return err
	}
	l := limits{
		files:  quotaOf(tmp, total, evictionThresholds(g.paths.Tmp)...),
		tables: quotaOf(data, temporaryTables(g.paths), purgeThreshold),
		binlog: binlogRoom(data, snapshot), replica: g.replicaRoom(ctx, snapshot),
	}
	g.env.Report(func(r *server.Reports) { r.TemporaryRoom = max(1, l.files.room) })
	g.last = scan{time.Now(), tmp.Free, data.Free, max(miB, min(l.files.room, l.tables.room, l.binlog, l.replica)/scanSteps)}
	if total < notable && l.tables.used <= l.tables.room {
		g.owners.files = nil
		return nil
	}
	return g.enforce(ctx, db, sizes, l)
}

// binlogRoom returns limits.binlog. A replica, whose volume is as full, stores a transaction in its relay log too.
func binlogRoom(data volume.Space, s *wire.Snapshot) int64 {
	if len(s.GetMarker().GetMembers()) > 1 {
		data.Free /= 2
	}
	return quotaOf(data, 0).room
}

// replicaRoom returns limits.replica. An applier cannot be refused, so the primary must not commit what it has no room
// for.
func (g *guard) replicaRoom(ctx context.Context, s *wire.Snapshot) int64 {
	room := g.replicas.Poll(&g.tasks, func() int64 {
		least := int64(math.MaxInt64)
		for _, member := range s.GetMarker().GetMembers() { // only a primary has any
			if member.GetName() == s.GetInstance() {
				continue
			}
			if reply, err := g.env.Ask(ctx, member.GetName()); err == nil && reply.GetTemporaryRoomBytes() > 0 {
				least = min(least, reply.GetTemporaryRoomBytes())
			}
		}
		return least
	})
	if room == nil {
		return math.MaxInt64
	}
	return *room
}

// enforce kills connections, because a binlog cache and a temporary tablespace outlast the statement.
func (g *guard) enforce(ctx context.Context, db *sql.DB, sizes map[uint64]int64, l limits) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	sessions, err := readSessions(ctx, db)
	if err != nil {
		return err
	}
	g.owners.assign(sizes, sessions)
	if l.tables.used > l.tables.room || l.files.used > min(l.binlog, l.replica) {
		err = addInnoDB(ctx, db, sessions)
	}
	chosen := victims(sessions, l)
	for _, s := range sessions {
		if chosen[s.id] == "" {
			continue
		}
		if _, err := db.ExecContext(ctx, "KILL CONNECTION ?", s.id); err == nil { // otherwise it has ended
			g.kills.Inc()
			g.env.Log.Info("Killed a session because "+chosen[s.id], "connection", s.id, "user", s.user,
				"filesMiB", s.files/miB, "tablesMiB", s.tables/miB)
		}
	}
	return err
}
