// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"context"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	// tableFactor is the resident memory of cached tables, relative to what MySQL attributes to them. InnoDB and the data
	// dictionary hold more for each table, and glibc keeps the memory of evicted triggers in the arena of each session.
	tableFactor = 2.5
	leastTables = 8
	// roomToGrow is the allowed memory, relative to the used one, from which reduced caches grow again.
	roomToGrow = 4.0 / 3

	// mostForTriggers selects an upper bound for the parsed triggers of the open tables. MySQL counts them together with
	// stored routines, which belong to sessions, and which smaller caches would not free. The densest triggers take 1,300
	// times their text.
	mostForTriggers = `SELECT CAST(COALESCE(SUM(copies * (32768 + 1300 * LENGTH(ACTION_STATEMENT))), 0) AS SIGNED)
		FROM information_schema.triggers JOIN (SELECT OBJECT_SCHEMA, OBJECT_NAME, COUNT(*) copies
			FROM performance_schema.table_handles GROUP BY 1, 2) o ON OBJECT_SCHEMA = EVENT_OBJECT_SCHEMA AND OBJECT_NAME = EVENT_OBJECT_TABLE`
)

// tables is the state of the table caches.
type tables struct {
	sizes       mycnf.TableCaches
	open, bytes int64
}

// fit returns the sizes at which the caches take about the allowed memory. MySQL bounds them only by count.
func (t tables) fit(most, allowed int64) mycnf.TableCaches {
	size, room := t.sizes.Open, float64(allowed)/float64(max(t.bytes, 1))
	switch {
	case room < 1: // squared, because the tables that are evicted may be the small ones
		size = min(size, int64(float64(t.open)*room*room))
	case room > roomToGrow:
		size = max(size*5/4, int64(float64(t.open)*room))
	}
	size = min(max(size, leastTables), most)
	// MySQL closes the surplus tables of an instance of the cache only when a session uses that instance.
	return mycnf.TableCaches{Open: size, Definitions: mycnf.DefinitionsFor(min(max(size, t.open), most))}
}

func instrument(names string) string {
	return `(SELECT CAST(SUM(CURRENT_NUMBER_OF_BYTES_USED) AS SIGNED) FROM performance_schema.memory_summary_global_by_event_name
		WHERE EVENT_NAME IN (` + names + `))`
}

func (g *guard) readTables(ctx context.Context, allowed int64) (t tables, err error) {
	var programs int64
	err = g.db.QueryRowContext(ctx, `SELECT @@table_open_cache, @@table_definition_cache, `+mysql.StatusValue("Open_tables")+`, `+
		instrument(`'memory/sql/TABLE', 'memory/sql/TABLE_SHARE::mem_root'`)+`, `+instrument(`'memory/sql/sp_head::main_mem_root'`)).
		Scan(&t.sizes.Open, &t.sizes.Definitions, &t.open, &t.bytes, &programs)
	if err == nil && float64(t.bytes+programs)*tableFactor*roomToGrow > float64(allowed) && programs > notableChange/2 {
		var triggers int64
		err = g.db.QueryRowContext(ctx, mostForTriggers).Scan(&triggers)
		programs = min(programs, triggers)
	}
	t.bytes = int64(float64(t.bytes+programs) * tableFactor)
	return t, err
}

// boundTables keeps the memory of the table caches within the budget. Interrupting a session would free none of it.
func (g *guard) boundTables(ctx context.Context, budget mycnf.Budget) error {
	most, allowed := budget.TableLimits()
	t, err := g.readTables(ctx, allowed)
	if err != nil {
		return fmt.Errorf("read the table caches: %w", err)
	}
	next := t.fit(most, allowed)
	if next == t.sizes {
		return nil
	}
	if err := mysqld.StoreTableCaches(g.paths, next); err != nil { // package online would otherwise revert the change
		return err
	}
	if next.Open < most && t.sizes.Open >= most {
		g.log.Info("Reducing the table caches, because their tables are large; raise the memory limit to keep more of them open",
			"tables", t.open, "tablesMiB", t.bytes/miB, "allowedMiB", allowed/miB)
	}
	if _, err := g.db.ExecContext(ctx, `SET GLOBAL table_definition_cache = ?, table_open_cache = ?`, next.Definitions, next.Open); err != nil {
		return fmt.Errorf("resize the table caches: %w", err)
	}
	return nil
}
