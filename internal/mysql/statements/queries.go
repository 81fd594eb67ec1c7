// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const (
	digestQuery = Select + `COUNT_STAR, SUM_TIMER_WAIT, SUM_ERRORS, SUM_ROWS_EXAMINED, SUM_ROWS_SENT, SUM_ROWS_AFFECTED, SUM_NO_INDEX_USED,
		COALESCE(SCHEMA_NAME, ''),
		COALESCE(LEFT(DIGEST, 16), '` + Overflow + `'), COALESCE(DIGEST_TEXT, ''), UNIX_TIMESTAMP(FIRST_SEEN)
		FROM performance_schema.events_statements_summary_by_digest WHERE UNIX_TIMESTAMP(LAST_SEEN) >= `
	// A statement with a name is run by the SQL statement EXECUTE, which the digest table counts. IS NULL would find no
	// row, because the index on the name mishandles it. See runningQuery for the join.
	preparedQuery = Select + `p.COUNT_EXECUTE, p.SUM_TIMER_EXECUTE, p.SUM_ERRORS, p.SUM_ROWS_EXAMINED, p.SUM_ROWS_SENT,
		p.SUM_ROWS_AFFECTED, p.SUM_NO_INDEX_USED,
		p.OWNER_THREAD_ID, p.STATEMENT_ID, COALESCE(t.PROCESSLIST_USER, ''), COALESCE(t.PROCESSLIST_DB, ''), p.SQL_TEXT
		FROM performance_schema.threads t STRAIGHT_JOIN performance_schema.prepared_statements_instances p ON p.OWNER_THREAD_ID + 0 = t.THREAD_ID
		WHERE COALESCE(p.STATEMENT_NAME, '') = '' AND p.COUNT_EXECUTE > 0`

	// overlap covers a digest that is updated while the table is being read.
	overlap = 2 * time.Second
	// digestBytes is the length of the digest of a prepared statement.
	digestBytes  = 8
	overflowText = "(statements that did not fit into the digest table)"
)

// digestRow is the last value of a row of the digest table. firstSeen changes when the row is created again.
type digestRow struct {
	counters

	firstSeen float64
}

// preparedID identifies a row of prepared_statements_instances.
type preparedID struct{ thread, statement uint64 }

// tracked is a query with the number of the read in which it last ran.
type tracked struct {
	Query

	lastRun uint64
}

// queries accumulates the statistics of each query.
type queries struct {
	known    map[Key]tracked
	digests  map[Key]digestRow
	prepared map[preparedID]counters
	reads    uint64
	// readAt is when the digest table was last read, and fullSize its size when it was last read completely.
	readAt   time.Time
	fullSize int
	// sawPrepared is true if the digest table has recorded a prepared statement. It prevents double counting on a
	// release of MySQL 8 that gains this ability.
	sawPrepared bool
}

func newQueries() queries {
	return queries{known: map[Key]tracked{}, digests: map[Key]digestRow{}}
}

func (q *queries) read(ctx context.Context, db resultset.Querier, now time.Time) error {
	mode, err := readMode(ctx, db)
	if err != nil {
		return err
	}
	q.reads++
	defer q.trim()
	if err := q.readDigests(ctx, db, mode, now); err != nil {
		return err
	}
	if mode.digestsPrepared || q.sawPrepared {
		return nil
	}
	return q.readPrepared(ctx, db)
}

// readDigests reads the rows that have changed. When many have been added, it reads all to forget the removed ones.
func (q *queries) readDigests(ctx context.Context, db resultset.Querier, mode serverMode, now time.Time) error {
	full := q.readAt.IsZero() || len(q.digests) > 2*q.fullSize+MaxQueries
	since := int64(0)
	if !full {
		since = q.readAt.Add(-overlap).Unix()
	}
	var (
		key  Key
		row  digestRow
		text string
	)
	seen := map[Key]digestRow{}
	columns := append(row.columns(), &key.Schema, &key.Digest, &text, &row.firstSeen)
	err := resultset.Each(ctx, db, digestQuery+strconv.FormatInt(since, 10), columns, func() {
		before := q.digests[key]
		if before.firstSeen != row.firstSeen {
			before = digestRow{}
		}
		q.digests[key], seen[key] = row, row
		q.addDigest(key, text, row.since(before.counters), mode)
	})
	if err != nil {
		return fmt.Errorf("read the digest table: %w", err)
	}
	if q.readAt = now; full {
		q.digests, q.fullSize = seen, len(seen)
	}
	return nil
}

func (q *queries) addDigest(key Key, text string, more Stats, mode serverMode) {
	if more.Calls == 0 {
		return
	}
	text, prepared := preparedText(text)
	// The name in an EXECUTE statement is not quoted if it is a keyword, so only a SELECT is taken as proof.
	q.sawPrepared = q.sawPrepared || prepared && selects.MatchString(text)
	switch {
	case key.Digest == Overflow:
		q.add(key, overflowText, more)
	case isClientDigest(key.Schema, text, mode):
		q.add(key, text, more)
	}
}

// readPrepared reads the open prepared statements. Those that were closed since the last read are no longer listed.
func (q *queries) readPrepared(ctx context.Context, db resultset.Querier) error {
	var (
		id                preparedID
		c                 counters
		user, schema, sql string
	)
	seen, texts := map[preparedID]counters{}, map[string]string{}
	err := resultset.Each(ctx, db, preparedQuery, append(c.columns(), &id.thread, &id.statement, &user, &schema, &sql), func() {
		seen[id] = c
		more := c.since(q.prepared[id])
		if more.Calls == 0 || !IsClient(user) {
			return
		}
		if _, found := texts[sql]; !found {
			texts[sql] = Normalize(sql)
		}
		if text := texts[sql]; !overhead.MatchString(text) {
			sum := sha256.Sum256([]byte(text))
			q.add(Key{Schema: schema, Digest: hex.EncodeToString(sum[:digestBytes])}, text, more)
		}
	})
	if err != nil {
		// The rows that were not reached keep their last value.
		for id, c := range q.prepared {
			seen[id] = cmp.Or(seen[id], c)
		}
		err = fmt.Errorf("read the prepared statements: %w", err)
	}
	q.prepared = seen
	return err
}

func (q *queries) add(key Key, text string, more Stats) {
	key.Schema = Printable(key.Schema)
	t, found := q.known[key]
	if !found {
		t.Key, t.Text = key, Printable(activity.Abbreviate(text, MaxText))
	}
	t.Stats, t.lastRun = t.add(more), q.reads
	q.known[key] = t
}

// trim drops the queries that ran least recently, and among those the cheapest.
func (q *queries) trim() {
	if len(q.known) <= MaxQueries {
		return
	}
	all := slices.SortedFunc(maps.Values(q.known), func(a, b tracked) int {
		return cmp.Or(cmp.Compare(b.lastRun, a.lastRun), cmp.Compare(b.Seconds, a.Seconds))
	})
	q.known = make(map[Key]tracked, MaxQueries) // a map does not shrink
	for _, t := range all[:MaxQueries] {
		q.known[t.Key] = t
	}
}

func (q *queries) snapshot() map[Key]Query {
	out := make(map[Key]Query, len(q.known))
	for key, t := range q.known {
		out[key] = t.Query
	}
	return out
}
