// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/positions"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// tracker keeps the positions of the consumers on a primary.
type tracker struct {
	mu    sync.Mutex
	book  positions.Book
	dumps map[*progress]bool
	// reading is the latest one. Positions are compared with it only at the next, so a consumer has had time to get it.
	reading   positions.Reading
	stored    []byte
	wasLoaded bool
	// began wakes the goroutine that stores the book.
	began chan struct{}
}

// progress is what one dump has sent.
type progress struct {
	user string
	// dump needs the mutex of the tracker.
	dump positions.Dump

	mu        sync.Mutex
	sent      *binlog.GTIDs
	committed time.Time
}

func (p *progress) add(id binlog.GTID, committed time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sent.Add(id)
	p.committed = committed
}

func (p *progress) has(id binlog.GTID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sent.Contains(id)
}

func (p *progress) read() (gtid.Set, time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sent.Set(), p.committed
}

// track may be called more than once.
func (t *tracker) track(p *progress) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.dumps[p] {
		return
	}
	held, _ := p.read()
	p.dump, t.dumps[p] = positions.Begin(held, t.book[p.user], time.Now()), true
	t.note()
	select {
	case t.began <- struct{}{}:
	default:
	}
}

func (t *tracker) release(p *progress) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.note()
	delete(t.dumps, p)
}

// note needs the mutex.
func (t *tracker) note() {
	byUser := map[string][]positions.Position{}
	for p := range t.dumps {
		sent, committed := p.read()
		p.dump = p.dump.Advance(sent, committed, t.reading, time.Now())
		byUser[p.user] = append(byUser[p.user], p.dump.Position)
	}
	for user, dumps := range byUser {
		t.book.Note(user, dumps)
	}
	for user, position := range t.book {
		t.book[user] = position.After(t.reading)
	}
}

// lags returns those as of the latest reading.
func (t *tracker) lags() map[string]time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	lags := map[string]time.Duration{}
	for user, position := range t.book {
		lags[user] = max(0, t.reading.At.Sub(position.Current))
	}
	return lags
}

func (t *tracker) copyOfBook() positions.Book {
	t.mu.Lock()
	defer t.mu.Unlock()
	return maps.Clone(t.book)
}

// record advances, stores and publishes the positions. It returns the lags.
func (p *primary) record(ctx context.Context) (lags map[string]time.Duration, err error) {
	t := &p.tracker
	t.mu.Lock()
	t.note()
	t.mu.Unlock()
	if lags = t.lags(); len(lags) > 0 {
		err = p.takeReading(ctx)
	}
	// Without its file, a primary leaves the replicas their copies until it has news.
	if book := t.copyOfBook(); len(book) == 0 && t.stored == nil && !t.wasLoaded {
		return lags, err
	} else if encoded := book.Encode(); !bytes.Equal(encoded, t.stored) {
		p.broker.Publish(encoded)
		if err := positions.Store(p.Paths, encoded); err != nil {
			return lags, fmt.Errorf("store the positions: %w", err)
		}
		t.stored = encoded
	}
	return lags, err
}

// takeReading counts every account with a role as a reader, because another role may have the privilege.
func (p *primary) takeReading(ctx context.Context) error {
	reading := positions.Reading{At: time.Now()}
	rows, err := p.query(ctx, selectAccounts+`@@GLOBAL.gtid_executed, CAST(@@GLOBAL.binlog_expire_logs_seconds AS CHAR) UNION ALL
		SELECT User, '' FROM mysql.user WHERE Repl_slave_priv = 'Y' UNION ALL SELECT TO_USER, '' FROM mysql.role_edges`)
	if err != nil {
		return fmt.Errorf("read the accounts that may read the binlog: %w", err)
	}
	readers, expiry := map[string]bool{}, time.Duration(0)
	for _, row := range rows {
		if row[1] == "" {
			readers[row[0]] = true
		} else if reading.Executed, err = gtid.Parse(row[0]); err != nil {
			return fmt.Errorf("read gtid_executed: %w", err)
		} else {
			expiry, _ = time.ParseDuration(row[1] + "s") // it is a number
		}
	}
	t := &p.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	for dump := range t.dumps {
		readers[dump.user] = true
	}
	t.reading = reading
	t.book.Forget(readers, expiry, reading.At)
	return nil
}

// query is not canceled, because that would cost the pool its connection.
func (c Config) query(ctx context.Context, query string, args ...any) ([][]string, error) {
	db := c.DB()
	if db == nil {
		return nil, errNoPool
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), queryTimeout)
	defer cancel()
	return resultset.Strings(ctx, db, query, args...)
}
