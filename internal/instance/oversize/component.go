// SPDX-License-Identifier: Apache-2.0

package oversize

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	// checkInterval is how often a suspicion is repeated, and a ban checked for its end.
	checkInterval = 5 * time.Second
	// statementTimeout bounds the statements of one pass.
	statementTimeout = time.Minute
)

// New returns the component, and the function that takes the size of the statement that endangers the local mysqld, or
// 0 when none does any more. db returns a pool of the manager's account, or nil.
func New(paths layout.Paths, db func() *sql.DB) (component.Registration, func(bytes int64)) {
	k := &keeper{paths: paths, db: db, local: make(chan int64, 1), reported: make(chan int64, 1), announced: make(chan int64, 1)}
	return component.Registration{Name: "oversize", Component: k, Services: []server.Service{{
		Desc: &wire.Oversize_ServiceDesc, Impl: k, Callers: map[string][]string{"Suspect": {naming.IdentityInstance}},
	}}}, func(bytes int64) { replace(k.local, bytes) }
}

type keeper struct {
	wire.UnimplementedOversizeServer

	paths layout.Paths
	db    func() *sql.DB
	// local and reported hold the latest size from this instance and from its primary.
	local, reported chan int64
	// announced holds the latest size that the members have yet to be told.
	announced chan int64
	// own is the last size from local, while the mysqld process with ownStartID runs.
	own        int64
	ownStartID string
	stored     mysqld.Oversize
	// enforced is the ban that is in effect in the mysqld process with that startID.
	enforced int64
	startID  string
}

// replace puts a value into a channel of capacity 1 without waiting.
func replace(latest chan int64, value int64) {
	for {
		select {
		case latest <- value:
			return
		case <-latest:
		}
	}
}

// Suspect implements wire.OversizeServer.
func (k *keeper) Suspect(_ context.Context, request *wire.SuspectRequest) (*wire.SuspectReply, error) {
	replace(k.reported, request.GetStatementBytes())
	return &wire.SuspectReply{}, nil
}

// Run implements component.Component.
func (k *keeper) Run(ctx context.Context, env component.Env) error {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	var telling sync.WaitGroup
	defer telling.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	telling.Go(func() { tellMembers(ctx, env, k.announced) })
	k.stored = mysqld.ReadOversize(k.paths)
	for record := k.stored; ; {
		snapshot, changed := env.Latest()
		if err := k.settle(ctx, env, record, snapshot); err != nil {
			return err
		}
		record = k.stored
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		case bytes := <-k.reported:
			record = suspect(record, bytes, snapshot, time.Now())
		case k.own = <-k.local:
			k.ownStartID = cmp.Or(snapshot.GetServer().GetStartId(), k.startID)
			record = k.announce(snapshot)
		case <-tick.C:
			if k.own > 0 {
				record = k.announce(snapshot)
			}
		}
	}
}

// settle brings a record up to date, stores it, and enforces its ban.
func (k *keeper) settle(ctx context.Context, env component.Env, record mysqld.Oversize, s *wire.Snapshot) error {
	if record != (mysqld.Oversize{}) {
		record = advance(k.prolong(ctx, record), s, k.fits(), time.Now())
	}
	if id := s.GetServer().GetStartId(); s.GetState() != wire.State_STATE_RUNNING || id != "" && id != k.ownStartID {
		k.own = 0 // the statement has ended with its mysqld, and is neither repeated nor withdrawn
	}
	if record != k.stored {
		if err := record.Write(k.paths); err != nil {
			return err
		}
		k.stored = record
	}
	if err := k.enforce(ctx, env, record.Limit(), s); err != nil {
		env.Log.V(1).Info("Failed to change the limit of statements", "err", err.Error())
	}
	return nil
}

// announce passes this instance's own suspicion on, and returns the record with it.
func (k *keeper) announce(s *wire.Snapshot) mysqld.Oversize {
	replace(k.announced, k.own)
	return suspect(k.stored, k.own, s, time.Now())
}

// fits returns the size of the largest statement that cannot get mysqld killed on its own.
func (k *keeper) fits() int64 {
	settings, _ := k.paths.ReadSettings() // the defaults are a good guess
	return mycnf.DocumentMemory(k.paths.Cgroup.MemoryLimit(), settings.Config)
}

// prolong extends a ban that has run out if a client still repeats the statement.
func (k *keeper) prolong(ctx context.Context, r mysqld.Oversize) mysqld.Oversize {
	db := k.db()
	if r.Ban.Bytes == 0 || time.Until(r.Ban.Until) > 2*checkInterval || db == nil {
		return r
	}
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()
	var seconds int64
	if db.QueryRowContext(ctx, mysql.SecondsSinceRefusal).Scan(&seconds) == nil { // NULL if there was none
		r.Ban.Until = time.Now().Add(banTime - time.Duration(seconds)*time.Second)
	}
	return r
}

// enforce makes the memory limit of new sessions count their statement. Package online restores the limit afterward.
func (k *keeper) enforce(ctx context.Context, env component.Env, bytes int64, s *wire.Snapshot) error {
	if id := s.GetServer().GetStartId(); id != "" && id != k.startID {
		k.startID, k.enforced = id, 0
	}
	db := k.db()
	if bytes == k.enforced || db == nil || s.GetServer() == nil {
		return nil
	}
	settings, err := k.paths.ReadSettings()
	if err != nil || !mycnf.LimitsRows(settings.Config) {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()
	for _, statement := range mysql.LimitStatements(bytes) {
		if _, err := db.ExecContext(ctx, statement); err != nil {
			return fmt.Errorf("%s: %w", statement, err)
		}
	}
	if k.enforced = bytes; bytes == 0 {
		env.Log.Info("Accepting large statements again")
		return nil
	}
	env.Log.Info("Refusing large statements, because one may have got mysqld OOM-killed; raise the memory limit or send smaller values",
		"statementKiB", bytes>>10)
	return nil
}
