// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// A commit usually has its acknowledgements within a few milliseconds. The interval grows while it has not.
	firstInterval, lastInterval = 2 * time.Millisecond, 50 * time.Millisecond
	queryTimeout                = 2 * time.Second
)

var (
	errNoPool     = errors.New("the instance manager is starting")
	errNotPrimary = errors.New("the instance is no longer the primary")
)

// primary is one mysqld process from its opening as the primary until it closes. It commits a transaction only after
// the in-sync replicas have acknowledged it, and opened only when they held all earlier ones. No failover can therefore
// discard what it has executed.
type primary struct {
	*service

	latest  func() (*wire.Snapshot, <-chan struct{})
	startID string
	epoch   int64
	opened  time.Time
	tracker tracker

	executed atomic.Pointer[binlog.GTIDs]
	// reading is held while executed is read, so that the consumers share the queries. read is when the last one ended.
	reading sync.Mutex
	read    time.Time
}

// hasEnded is false while mysqld is only slow to answer.
func (p *primary) hasEnded(s *wire.Snapshot) bool {
	if server := s.GetServer(); server != nil && (server.GetStartId() != p.startID || server.GetOfflineMode()) {
		return true
	}
	return !isPrimary(s) || s.GetMarker().GetEpoch() != p.epoch || s.GetState() != wire.State_STATE_RUNNING
}

func (p *primary) hasExecuted(id binlog.GTID) bool {
	set := p.executed.Load()
	return set != nil && set.Contains(id)
}

// await returns when the primary has executed a transaction.
func (p *primary) await(ctx context.Context, id binlog.GTID) error {
	for interval := firstInterval; ; interval = min(interval+firstInterval, lastInterval) {
		if err := p.refresh(ctx, id); errors.Is(err, errNotPrimary) {
			return err
		} else if p.hasExecuted(id) {
			return nil
		} else if !backoff.Sleep(ctx, interval) {
			return errors.Join(ctx.Err(), err)
		}
	}
}

// refresh checks the snapshot after the query, because a restarted mysqld commits unacknowledged transactions, and a
// replica applies it. The manager reports either before it happens.
func (p *primary) refresh(ctx context.Context, id binlog.GTID) error {
	p.reading.Lock()
	defer p.reading.Unlock()
	db := p.DB()
	if p.hasExecuted(id) {
		return nil
	} else if db == nil {
		return errNoPool
	}
	backoff.Sleep(ctx, firstInterval-time.Since(p.read))
	// A canceled query would cost the pool its connection.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), queryTimeout)
	defer cancel()
	var text string
	err := db.QueryRowContext(ctx, "SELECT @@GLOBAL.gtid_executed").Scan(&text)
	p.read = time.Now()
	set, invalid := gtid.Parse(text)
	switch latest, _ := p.latest(); {
	case p.hasEnded(latest):
		return errNotPrimary
	case err != nil || invalid != nil:
		return fmt.Errorf("read gtid_executed: %w", errors.Join(err, invalid))
	case latest.GetServer() != nil:
		p.executed.Store(binlog.NewGTIDs(set))
	}
	return nil
}
