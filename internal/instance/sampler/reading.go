// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/anomaly"
	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

// maxText bounds the text of a statement in a finding, in bytes.
const maxText = 300

// reading is the state of the server at one moment. Two readings make a sample.
type reading struct {
	// totals holds counters since mysqld started in the fields that a sample has differences in.
	totals signals.Sample
	work   statements.Reading
}

func read(ctx context.Context, conn *sql.Conn, work *statements.Reader, group cgroup.Dir) (*reading, error) {
	var (
		r   reading
		err error
	)
	if r.work, err = work.Read(ctx, conn); err != nil {
		return nil, fmt.Errorf("read the statement statistics: %w", err)
	}
	if err := readStatus(ctx, conn, &r.totals); err != nil {
		return nil, fmt.Errorf("read the status variables: %w", err)
	}
	cpu, known := group.CPUTime()
	t := &r.totals
	t.Time, t.CPUSeconds, t.CPUKnown = time.Now(), cpu.Seconds(), known
	var oldest int64
	err = conn.QueryRowContext(ctx, `SELECT @@innodb_buffer_pool_size, @@innodb_buffer_pool_chunk_size,
		@@innodb_buffer_pool_instances, @@innodb_redo_log_capacity,
		(SELECT COALESCE(SUM(SUM_TIMER_WRITE) + SUM(SUM_TIMER_MISC), 0) / 1e12 FROM performance_schema.file_summary_by_event_name
			WHERE EVENT_NAME IN ('wait/io/file/innodb/innodb_log_file', 'wait/io/file/sql/binlog')),
		(SELECT COALESCE(MAX(TIMESTAMPDIFF(SECOND, trx_started, NOW())), 0) FROM information_schema.INNODB_TRX)`,
	).Scan(&t.PoolBytes, &t.PoolChunkBytes, &t.PoolInstances, &t.RedoCapacity, &t.CommitSeconds, &oldest)
	if err != nil {
		return nil, fmt.Errorf("read the sizes and the oldest transaction: %w", err)
	}
	t.OldestTransaction = time.Duration(max(oldest, 0)) * time.Second
	return &r, nil
}

func readStatus(ctx context.Context, conn *sql.Conn, t *signals.Sample) error {
	var checkpoint, nontransactional, value int64
	fields := map[string]*int64{
		"Innodb_buffer_pool_pages_total": &t.PoolPages, "Innodb_buffer_pool_pages_free": &t.PoolFreePages,
		"Innodb_buffer_pool_read_requests": &t.PoolReads, "Innodb_buffer_pool_reads": &t.PoolMisses,
		"Innodb_buffer_pool_pages_flushed": &t.PagesFlushed,
		"Innodb_redo_log_current_lsn":      &t.RedoBytes, "Innodb_redo_log_checkpoint_lsn": &checkpoint,
		"Binlog_cache_use": &t.Commits, "Binlog_stmt_cache_use": &nontransactional,
	}
	var (
		names []string
		name  string
		found int
	)
	for n := range fields {
		names = append(names, "'"+n+"'")
	}
	query := `SELECT VARIABLE_NAME, VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME IN (` + strings.Join(names, ",") + `)`
	err := resultset.Each(ctx, conn, query, []any{&name, &value}, func() {
		if field := fields[name]; field != nil {
			*field = value
			found++
		}
	})
	if err != nil {
		return err
	}
	if found != len(fields) {
		return fmt.Errorf("the server has %d of the %d that are needed", found, len(fields))
	}
	t.CheckpointAge, t.Commits = max(t.RedoBytes-checkpoint, 0), t.Commits+nontransactional
	return nil
}

// since returns the sample between two readings. ok is false if a counter was reset, for example by FLUSH STATUS.
func (r *reading) since(earlier *reading) (s signals.Sample, usage []anomaly.Usage, ok bool) {
	before, work := earlier.totals, r.work.Since(earlier.work)
	s = r.totals
	s.Time, s.Duration = r.totals.Time.Round(0), r.totals.Time.Sub(before.Time)
	s.Statements, s.StatementSeconds = count(work.Total.Calls), work.Total.Seconds
	s.CPUSeconds -= before.CPUSeconds
	if s.CPUKnown = s.CPUKnown && before.CPUKnown && s.CPUSeconds >= 0; !s.CPUKnown {
		s.CPUSeconds = 0
	}
	s.PoolReads -= before.PoolReads
	s.PoolMisses -= before.PoolMisses
	s.RedoBytes -= before.RedoBytes
	s.PagesFlushed -= before.PagesFlushed
	s.Commits -= before.Commits
	s.CommitSeconds -= before.CommitSeconds
	for _, q := range work.Queries {
		if q.Digest != statements.Overflow {
			usage = append(usage, usageOf(q))
		}
	}
	return s, usage, s.Duration > 0 && s.CommitSeconds >= 0 && min(s.PoolReads, s.PoolMisses, s.RedoBytes, s.PagesFlushed, s.Commits) >= 0
}

func usageOf(q statements.Query) anomaly.Usage {
	u := anomaly.Usage{
		Query: signals.Query{Schema: q.Schema, Digest: q.Digest, Text: shorten(q.Text)},
		Calls: count(q.Calls), Seconds: q.Seconds,
	}
	if activity.MayLackIndex(q.Text, q.Scans) {
		u.RowsExamined, u.Rows = count(q.RowsExamined), count(q.RowsSent+q.RowsAffected)
	}
	return u
}

func count(n uint64) int64 { return int64(n) } //nolint:gosec // the work of one sample is far below 2^63

func shorten(text string) string { return activity.Abbreviate(text, maxText) }
