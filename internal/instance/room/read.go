// SPDX-License-Identifier: Apache-2.0

package room

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

// Querier is a pool of connections to the local mysqld.
type Querier interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// selectOne begins a statement that a user's max_join_size does not refuse.
const selectOne = `SELECT /*+ SET_VAR(sql_big_selects = 1) */ `

func readMemory(ctx context.Context, db Querier, container cgroup.Dir) (m memory, _ error) {
	const resizeFailed = 7
	var allocated, free, resize, heaps int64
	err := db.QueryRowContext(ctx, selectOne+`@@innodb_buffer_pool_size, @@innodb_buffer_pool_instances,
		@@innodb_buffer_pool_chunk_size * @@innodb_buffer_pool_instances,
		@@innodb_page_size * `+mysql.StatusValue("Innodb_buffer_pool_pages_total")+`,
		@@innodb_page_size * `+mysql.StatusValue("Innodb_buffer_pool_pages_free")+`,
		`+mysql.StatusValue("Innodb_buffer_pool_resize_status_code")+`,
		(SELECT COALESCE(SUM(CAST(TOTAL_MEMORY AS SIGNED)), 0) FROM performance_schema.threads WHERE NAME = 'thread/sql/one_connection'),
		(SELECT COALESCE(SUM(CURRENT_NUMBER_OF_BYTES_USED), 0) FROM performance_schema.memory_summary_global_by_event_name
			WHERE EVENT_NAME = 'memory/innodb/memory'),
		EXISTS (SELECT 1 FROM performance_schema.events_stages_summary_global_by_event_name
			WHERE EVENT_NAME = 'stage/innodb/clone (file copy)' AND COUNT_STAR > 0) LIMIT 1`).
		Scan(&m.pool, &m.instances, &m.unit, &allocated, &free, &resize, &m.sessions, &heaps, &m.cloned)
	if err != nil {
		return m, fmt.Errorf("read the memory usage of mysqld: %w", err)
	}
	m.resizing = resize != 0 && resize != resizeFailed || max(allocated-m.pool, m.pool-allocated) >= m.unit/2
	m.filled, m.dictionary = allocated-free, heaps/100*dictionaryPercent
	m.used, m.limit = container.MemoryInUse(), container.MemoryLimit()
	return m, nil
}

// readSchema selects no statistics, for which the server would load each table. 20,000 tables take a few seconds.
func readSchema(ctx context.Context, db Querier) (s schema, _ error) {
	const ofUsers = `NOT IN ('mysql', 'sys', 'performance_schema')`
	err := db.QueryRowContext(ctx, selectOne+`t.*, c.*, i.*, p.*, f.* FROM
		(SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE'
			AND TABLE_SCHEMA `+ofUsers+`) t,
		(SELECT COUNT(*),
			COALESCE(SUM(IF(DATA_TYPE IN ('enum', 'set'), 1 + LENGTH(COLUMN_TYPE) - LENGTH(REPLACE(COLUMN_TYPE, ',', '')), 0)), 0) labels,
			COALESCE(SUM(2 * LENGTH(COLUMN_TYPE) + LENGTH(COLUMN_COMMENT) + 2 * LENGTH(GENERATION_EXPRESSION) +
				IF(DATA_TYPE IN ('char', 'varchar', 'binary', 'varbinary') AND (IS_NULLABLE = 'NO' OR COLUMN_DEFAULT IS NOT NULL),
					CHARACTER_OCTET_LENGTH, 0)), 0) text
			FROM information_schema.COLUMNS JOIN information_schema.TABLES USING (TABLE_SCHEMA, TABLE_NAME)
			WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA `+ofUsers+`) c,
		(SELECT COALESCE(SUM(SEQ_IN_INDEX = 1), 0) indexes, COUNT(*), COALESCE(SUM(SEQ_IN_INDEX = 1 AND INDEX_TYPE = 'FULLTEXT'), 0) words
			FROM information_schema.STATISTICS WHERE TABLE_SCHEMA `+ofUsers+`) i,
		(SELECT COALESCE(SUM(n), 0) parts, COALESCE(SUM(n * (SELECT GREATEST(COUNT(*), 1) FROM information_schema.STATISTICS s
				WHERE s.TABLE_SCHEMA = d AND s.TABLE_NAME = name AND SEQ_IN_INDEX = 1)), 0) indexes
			FROM (SELECT TABLE_SCHEMA d, TABLE_NAME name, COUNT(*) n FROM information_schema.PARTITIONS
				WHERE PARTITION_NAME IS NOT NULL GROUP BY 1, 2) partitioned) p,
		(SELECT COUNT(*) FROM (SELECT CONSTRAINT_SCHEMA, TABLE_NAME FROM information_schema.REFERENTIAL_CONSTRAINTS UNION
			SELECT UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME FROM information_schema.REFERENTIAL_CONSTRAINTS) linked) f LIMIT 1`).
		Scan(&s.tables, &s.columns, &s.labels, &s.text, &s.indexes, &s.keyParts, &s.fullText, &s.partitions, &s.partitionIndexes, &s.linked)
	if err != nil {
		return s, fmt.Errorf("count the tables: %w", err)
	}
	return s, nil
}
