// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	ddlInterval = 2 * time.Second
	// ddlFailures is how many scans in a row may fail before the copy does.
	ddlFailures = 30
)

var errAltered = errors.New("the source was altered during the copy")

// ddlWatch reads the source's binlogs during a copy. A snapshot does not notice RENAME TABLE, or TRUNCATE on MySQL 5.7.
type ddlWatch struct {
	source *outside.Server
	// scanned is where the next scan begins, and exposed has the tables that were unfinished there.
	scanned      outside.Point
	exposed      map[tables.Name]int
	pastSnapshot bool

	mu sync.Mutex
	// unfinished counts the parts of each table. It is nil until the definitions have been read.
	unfinished map[tables.Name]int
	snapshot   *outside.Point
}

// watchDDL runs a copy, and fails it as soon as DDL may have made it inexact.
func watchDDL(ctx context.Context, source *outside.Server, run func(context.Context, *ddlWatch) error) error {
	start, err := source.Point(ctx, source.DB)
	if err != nil {
		return err
	}
	w, done := &ddlWatch{source: source, scanned: start}, make(chan error, 1)
	copying, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { done <- run(copying, w) }()
	for {
		select {
		case failed := <-done:
			if failed == nil {
				return w.scanWithRetries(ctx)
			}
			if err := w.scan(ctx); errors.Is(err, errAltered) {
				return err
			}
			return failed
		case <-time.After(ddlInterval):
		}
		if err := w.scanWithRetries(ctx); err != nil {
			cancel()
			<-done
			return err
		}
	}
}

// scanWithRetries keeps one refused connection from discarding a copy.
func (w *ddlWatch) scanWithRetries(ctx context.Context) error {
	for failures := 1; ; failures++ {
		err := w.scan(ctx)
		if err == nil || errors.Is(err, errAltered) || failures == ddlFailures {
			return err
		}
		if !backoff.Sleep(ctx, ddlInterval) {
			return err
		}
	}
}

// folded makes names compare as they do with any lower_case_table_names.
func folded(n tables.Name) tables.Name {
	return tables.Name{Database: strings.ToLower(n.Database), Table: strings.ToLower(n.Table)}
}

func (w *ddlWatch) expect(parts []tables.Part) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.unfinished = map[tables.Name]int{}
	for _, part := range parts {
		w.count(part.Table.Name, 1)
	}
	w.exposed = maps.Clone(w.unfinished)
}

func (w *ddlWatch) count(table tables.Name, parts int) {
	w.unfinished[folded(table)] += parts
	w.unfinished[folded(tables.Name{Database: table.Database})] += parts
}

func (w *ddlWatch) pin(snapshot outside.Point) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.snapshot = &snapshot
}

func (w *ddlWatch) copied(table tables.Name) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.count(table, -1)
}

func (w *ddlWatch) scan(ctx context.Context) error {
	w.mu.Lock()
	unfinished, snapshot := maps.Clone(w.unfinished), w.snapshot
	w.mu.Unlock()
	if unfinished == nil {
		return nil
	}
	end, err := w.source.Point(ctx, w.source.DB)
	if err != nil {
		return err
	}
	if snapshot == nil {
		return w.advance(ctx, end, w.outdatesDefinitions)
	}
	if !w.pastSnapshot {
		if err := w.advance(ctx, *snapshot, w.outdatesDefinitions); err != nil {
			return err
		}
		w.pastSnapshot = true
	}
	if err := w.advance(ctx, end, w.replacesRows); err != nil {
		return err
	}
	w.exposed = unfinished
	return nil
}

// outdatesDefinitions applies before the snapshot. Applications repeat CREATE TABLE IF NOT EXISTS, which is logged.
func (w *ddlWatch) outdatesDefinitions(c outside.Change) bool {
	return c.DDL && c.Kind != "TRUNCATE TABLE" && (c.Kind != "CREATE TABLE" || w.exposed[folded(c.Object)] == 0)
}

// replacesRows applies after the snapshot. The cluster gets any other DDL through the feed.
func (w *ddlWatch) replacesRows(c outside.Change) bool {
	return c.DDL && !strings.HasPrefix(c.Kind, "CREATE ") && w.exposed[folded(c.Object)] > 0
}

func (w *ddlWatch) advance(ctx context.Context, to outside.Point, harms func(outside.Change) bool) error {
	if to.UUID != w.scanned.UUID {
		return fmt.Errorf("%w: its address now reaches another server", errAltered)
	}
	found, err := w.source.FindChange(ctx, w.scanned, to, harms)
	switch {
	case found != nil:
		return fmt.Errorf("%w (%s); postpone schema changes until the cluster follows it", errAltered, found)
	case err == nil:
		w.scanned = to // backwards, if a scan has passed the snapshot before it was known
	}
	return err
}
