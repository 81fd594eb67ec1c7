// SPDX-License-Identifier: Apache-2.0

package online

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	// defaultFlushTo is an amount of dirty pages that even a slow disk writes within the pod's grace period.
	defaultFlushTo = 128 << 20
	// A flush ends once the dirty pages have not fallen by flushStep within flushTimeout. On a busy server they level off.
	flushStep, flushTimeout = 1 << 20, 15 * time.Second
	// firstReadingTimeout is how long the first call waits for mysqld, so that a clean instance restarts at once.
	firstReadingTimeout = 200 * time.Millisecond

	keyIdleFlush             = "innodb_idle_flush_pct"
	keyMaxDirty, keyLowWater = "innodb_max_dirty_pages_pct", "innodb_max_dirty_pages_pct_lwm"
)

// flush is the state of a request to write the dirty pages.
type flush struct {
	repeated, advanced time.Time
	// least is the lowest amount of dirty pages so far, in bytes. It is valid once measured is set and read is closed.
	least          int64
	measured, done bool
	read           chan struct{}
}

func (f *flush) isWanted(now time.Time) bool { return now.Sub(f.repeated) <= requestLifetime }

func (f *flush) isAdvancing(now time.Time) bool { return !f.done && now.Sub(f.advanced) < flushTimeout }

func (f *flush) observe(dirty, target int64, now time.Time) {
	if !f.measured || dirty <= f.least-flushStep {
		f.least, f.advanced = dirty, now
	}
	if !f.measured {
		close(f.read)
	}
	f.measured, f.done = true, dirty <= target || !f.isAdvancing(now)
}

// Flush implements wire.SettingsServer.
func (s *service) Flush(context.Context, *wire.FlushRequest) (*wire.FlushReply, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := time.Now(); !s.flush.isWanted(now) {
		read := make(chan struct{})
		s.flush = flush{repeated: now, advanced: now, read: read}
		s.mu.Unlock()
		s.wake()
		select {
		case <-read:
		case <-time.After(firstReadingTimeout):
		}
		s.mu.Lock()
	}
	s.flush.repeated = time.Now()
	return &wire.FlushReply{Flushing: s.flush.isAdvancing(time.Now())}, nil
}

func (s *service) wantsFlush() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.flush.isWanted(time.Now())
}

// flush measures the dirty pages, and makes InnoDB write them if there are many.
func (a *applier) flush(ctx context.Context) error {
	var dirty int64
	err := a.process.db.QueryRowContext(ctx, `SELECT VARIABLE_VALUE FROM performance_schema.global_status
		WHERE VARIABLE_NAME = 'Innodb_buffer_pool_bytes_dirty'`).Scan(&dirty)
	if err != nil {
		return fmt.Errorf("count the dirty pages: %w", err)
	}
	target := cmp.Or(a.FlushTo, defaultFlushTo)
	a.service.mu.Lock()
	a.service.flush.observe(dirty, target, time.Now())
	a.service.mu.Unlock()
	if dirty <= target {
		return nil
	}
	return a.process.beginFlush(ctx)
}

// flushVariables lists the variables of a flush in the order in which their limits allow them to be set.
func flushVariables() []string {
	return []string{keyIOCapacityMax, keyIOCapacity, keyIdleFlush, keyLowWater, keyMaxDirty}
}

// beginFlush also raises the I/O capacity to the default of MySQL 8.4. With that of 8.0, the flush would be far slower
// than a shutdown.
func (p *process) beginFlush(ctx context.Context) (err error) {
	if p.beforeFlush != nil {
		return nil
	}
	if p.beforeFlush, err = p.read(ctx, flushVariables()...); err != nil {
		return err
	}
	for _, name := range flushVariables() {
		value := "0"
		switch name {
		case keyIdleFlush:
			value = "100"
		case keyIOCapacity, keyIOCapacityMax:
			value = "CAST(GREATEST(10000, @@GLOBAL." + name + ") AS UNSIGNED)"
		}
		err = errors.Join(err, p.set(ctx, name, operand{sql: value}))
	}
	return err
}

// endFlush restores the variables after a restart was abandoned.
func (p *process) endFlush(ctx context.Context) error {
	if p.beforeFlush == nil {
		return nil
	}
	for _, name := range slices.Backward(flushVariables()) {
		if err := p.set(ctx, name, operands(name, p.beforeFlush[name], p.beforeFlush[name])...); err != nil {
			return err
		}
	}
	p.beforeFlush = nil
	return nil
}
