// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// This file examines what the instances commit while the site is read-only. A no-op is given to the primary site as an
// empty transaction. Anything else counts as the site's data, and so as divergence.

// examined has the transactions that were looked up in the binlogs.
type examined struct {
	noOps, changes gtid.Set
	failure        string
}

// own returns the part of a set that this site's instances have committed while read-only, unless it is known to have
// changed data. The caller holds the lock.
func (a *Agent) own(set gtid.Set) (own gtid.Set) {
	s := a.request.State
	if s.Closed != nil {
		for _, incarnation := range a.request.Incarnations {
			own = own.Union(set.WithUUIDPrefix(incarnation).Subtract(*s.Closed))
		}
	}
	return own.Subtract(a.examined.changes).Union(set.Intersect(s.Local))
}

// noOps is called with the lock held.
func (a *Agent) noOps() gtid.Set {
	return a.own(a.sample.executed).Intersect(a.examined.noOps.Union(a.request.State.Local))
}

// unchecked is called with the lock held.
func (a *Agent) unchecked() gtid.Set { return a.own(a.sample.executed).Subtract(a.noOps()) }

func (a *Agent) local(extra gtid.Set) (own gtid.Set) {
	a.locked(func() { own = a.own(extra) })
	return own
}

func (a *Agent) readNoOps(ctx context.Context, of gtid.Set) (gtid.Set, error) {
	login := func() (*protocol.Conn, error) { return a.login(ctx, a.lastRequest().Primary, naming.AccountCatchup) }
	return feed.ReadNoOps(ctx, login, of)
}

func (a *Agent) examineLocal(ctx context.Context) {
	var set gtid.Set
	var epoch int64
	a.locked(func() { set, epoch = a.unchecked(), a.request.Epoch })
	if set.IsEmpty() {
		return
	}
	noOps, err := a.readNoOps(ctx, set)
	if err != nil {
		a.locked(func() { a.examined.failure = ": " + err.Error() })
		a.Log.Error(err, "Failed to check whether transactions changed data", "gtid", set.String())
		backoff.Sleep(ctx, time.Second)
		return
	}
	a.locked(func() {
		if e := a.examined; epoch == a.request.Epoch { // a new primary may not have applied the set yet
			a.examined = examined{noOps: e.noOps.Union(noOps), changes: e.changes.Union(set.Subtract(noOps))}
		}
	})
}
