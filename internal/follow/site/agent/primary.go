// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const queryTimeout = 3 * time.Second

// sample is what this site's open primary reported.
type sample struct {
	known              bool
	problem            string
	executed, diverged gtid.Set
	preparedXA         bool
	applier            feed.Applier
	staged             []string
}

// login opens a session that can be passed on to the other site.
func (a *Agent) login(ctx context.Context, name, account string) (*protocol.Conn, error) {
	instance, err := a.Task.Cluster.Instance(name)
	if err != nil {
		return nil, err
	}
	conn, err := a.primary.Client.Dial(ctx, instance, account, queryTimeout)
	if err != nil {
		return nil, err
	}
	// The cluster's own defaults could hide rows, or leave a transaction open.
	if _, err := query(conn, `SET SESSION autocommit = 1, sql_select_limit = 18446744073709551615, sql_big_selects = 1, max_execution_time = 0`); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

func query(conn *protocol.Conn, statement string) ([][]string, error) {
	defer time.AfterFunc(queryTimeout, conn.Close).Stop()
	return conn.Query(statement)
}

const selectCommitted = `SELECT @@GLOBAL.offline_mode, @@GLOBAL.gtid_executed`

// committed takes the result of selectCommitted, and returns the set of an open primary. After a crash, a closed one
// may have unacknowledged transactions in it.
func committed(rows [][]string, err error) (gtid.Set, error) {
	if err != nil || len(rows) == 0 || rows[0][0] != "0" {
		return gtid.Set{}, cmp.Or(err, errors.New("the primary is closed"))
	}
	return gtid.Parse(rows[0][1])
}

func (a *Agent) read(ctx context.Context, r site.Request) (s sample, _ error) {
	if r.State.Timeline == "" || r.State.Timeline != a.Task.Timeline.ID {
		return s, errors.New("the cluster is getting its data")
	}
	instance, err := a.Task.Cluster.Instance(r.Primary)
	if err != nil {
		return s, err
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	if err := a.primary.MoveTo(ctx, instance, r.Epoch); err != nil {
		return s, err
	}
	conn, err := a.primary.Pool().Conn(ctx)
	if err != nil {
		return s, err
	}
	if s, err = readSample(ctx, conn, r.State); err != nil {
		tables.Discard(conn)
		return s, err
	}
	return s, conn.Close()
}

// readSample uses one session, because mysqld could restart between two statements of a pool.
func readSample(ctx context.Context, conn *sql.Conn, self site.State) (s sample, err error) {
	// In this order, an XA COMMIT between the two statements is in the set.
	var rows [][]string
	if self.Leads() {
		rows, err = tables.Query(ctx, conn, `XA RECOVER`)
	} else {
		s.applier, err = feed.ReadApplier(ctx, conn)
	}
	if s.preparedXA = len(rows) > 0; err == nil {
		s.executed, err = committed(tables.Query(ctx, conn, selectCommitted))
	}
	if err == nil && self.Role == mysqlv1.SiteForcing {
		s.staged, err = readStaged(ctx, conn)
	}
	return s, cmp.Or(err, checkPrimary(ctx, conn))
}

// checkPrimary fails on an instance that has become a replica since the operator named it. Its set may be older than
// the standby's, which would then seem to have diverged.
func checkPrimary(ctx context.Context, conn *sql.Conn) error {
	rows, err := tables.Query(ctx, conn, `SELECT 1 FROM mysql.user WHERE User = '`+naming.AccountCatchup+`' AND account_locked = 'N'`)
	if err == nil && len(rows) == 0 {
		return source.ErrReplaced
	}
	return err
}

// observe takes the other site's state first. What that has and the primary lacks afterwards is then not merely newer.
func (a *Agent) observe(ctx context.Context) {
	a.observing.Lock()
	defer a.observing.Unlock()
	var r site.Request
	var peer *site.State
	a.locked(func() { r, peer = a.request, a.contact.peer })
	s, err := a.read(ctx, r)
	if s.known = err == nil; !s.known {
		s.problem = "the agent cannot read the primary: " + err.Error()
	} else if a.feed.Applied(s.executed); peer != nil && r.State.Leads() {
		s.diverged = peer.Data().Subtract(s.executed)
	}
	if peer != nil && r.State.LostSource(*peer) {
		peer = nil // its set says nothing about the old archive
	}
	status := a.feed.Status()
	a.locked(func() {
		if a.sample = s; s.known {
			a.progress.observe(time.Now(), s, status, peer)
		}
		a.reroute()
	})
}

// commitNoOps gives the primary site the GTIDs of the standby's no-ops. Once those are purged from the standby's
// binlogs, this site could otherwise not follow it.
func (a *Agent) commitNoOps(ctx context.Context) {
	const batch = 100
	var missing gtid.Set
	var name string
	a.locked(func() {
		if self, peer := a.request.State, a.contact.peer; self.Role == mysqlv1.SitePrimary && a.sample.known && peer != nil && self.Knows(*peer) {
			missing, name = peer.Local.Subtract(a.sample.executed), a.request.Primary
		}
	})
	for interval := range missing.Intervals() {
		interval.Last = min(interval.Last, interval.First+batch-1)
		instance, err := a.Task.Cluster.Instance(name)
		if err == nil {
			err = a.primary.Client.CommitEmpty(ctx, instance, gtid.FromIntervals([]gtid.Interval{interval}))
		}
		if err != nil {
			a.Log.Error(err, "Failed to commit the no-op transactions of the other site")
		}
	}
}
