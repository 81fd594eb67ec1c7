// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package instancetest

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// atSizes runs a test on one instance of each size, whose buffer pool is full.
func atSizes(t *testing.T, mebibytes []int64, test func(w *world, size int64)) {
	t.Helper()
	for _, size := range mebibytes {
		t.Run(fmt.Sprintf("%dMi", size), func(t *testing.T) {
			w := limitedWorld(t, 0, size)
			w.commits("filling the pool", createBulk, insertBulk(mycnf.DivideMemory(size<<20, nil).Pool>>20))
			test(w, size)
		})
	}
}

// Together the tables are larger than the container, and each is too small for MySQL to move it to disk.
func TestLimitsHoldManyTemporaryTables(t *testing.T) {
	atSizes(t, []int64{1024}, func(w *world, _ int64) {
		const statement = "SELECT SLEEP(IF(id = 1, 20, 0)), LENGTH(body) FROM (SELECT id, body FROM bulk ORDER BY id LIMIT 8000) t LIMIT 1"
		w.survives("all connections holding a temporary table", func(ctx context.Context) {
			if failed := w.fromAllConnections(ctx, "db-0", statement, 1); failed > 0 {
				w.t.Errorf("%d statements were interrupted", failed)
			}
		})
		w.admin("db-0").expect(`SELECT SUM(SUM_CREATED_TMP_TABLES) > 150, SUM(SUM_CREATED_TMP_DISK_TABLES)
			FROM performance_schema.events_statements_summary_by_digest WHERE DIGEST_TEXT LIKE 'SELECT _SLEEP%'`, "1\t0")
	})
}

// The sessions use all instances of the table cache, so together they fill it.
func TestLimitsHoldManyOpenTables(t *testing.T) {
	const sessions, tables = 16, 2400
	atSizes(t, []int64{512, 1024, 4096}, func(w *world, _ int64) {
		var columns strings.Builder
		for i := range 30 {
			fmt.Fprintf(&columns, ", c%d VARCHAR(50)", i)
		}
		statements := []string{"CREATE VIEW first AS SELECT id FROM bulk WHERE id = 1"}
		for i := range tables {
			statements = append(statements, fmt.Sprintf("CREATE TABLE t%d (id INT PRIMARY KEY%s)", i, &columns))
		}
		w.commits("creating the tables", statements...)
		pool := w.idleCrowd(sessions)
		defer pool.leave()
		w.survives("reading them", func(ctx context.Context) {
			for i := range tables {
				_, err := pool.all[i%sessions].ExecContext(ctx, fmt.Sprintf("SELECT * FROM t%d", i))
				w.must(err)
			}
			var id int
			w.must(pool.all[0].QueryRowContext(ctx, "SELECT id FROM first WHERE id > ?", 0).Scan(&id))
		})
	})
}

// On MySQL's defaults, a session keeps 250 tables open.
func TestLimitsKeepTheTablesOfASessionOpen(t *testing.T) {
	w := limitedWorld(t, 0, 512)
	var creates, reads []string
	for i := range 150 {
		creates, reads = append(creates, fmt.Sprintf("CREATE TABLE t%d (id INT PRIMARY KEY)", i)), append(reads, fmt.Sprintf("TABLE t%d", i))
	}
	w.commits("creating the tables", creates...)
	pool := w.idleCrowd(1, slices.Repeat(reads, 4)...)
	defer pool.leave()
	var misses int
	w.must(pool.all[0].QueryRowContext(t.Context(), "SHOW SESSION STATUS LIKE 'Table_open_cache_misses'").Scan(new(string), &misses))
	if misses > 2*len(reads) {
		t.Errorf("%d tables were opened %d times", len(reads), misses)
	}
}

func TestLimitsAdmitTheStatementsOfMysqldump(t *testing.T) {
	const netBufferLength, columns = 1046528, 41
	atSizes(t, []int64{512}, func(w *world, _ int64) {
		definitions := make([]string, columns)
		for i := range definitions {
			definitions[i] = fmt.Sprintf("c%d INT", i)
		}
		row := "(" + strings.Repeat("1,", columns-1) + "1)"
		insert := "INSERT INTO digits VALUES " + row + strings.Repeat(","+row, netBufferLength/(len(row)+1)-2)
		w.commits("loading", "CREATE TABLE digits ("+strings.Join(definitions, ", ")+")", insert, insert, insert, insert)
	})
}

// The table is larger than the buffer pool, and smaller than the memory that is reserved for statements.
func TestLimitsCacheTablesBesideThePool(t *testing.T) {
	const mebibytes = 260
	w := limitedWorld(t, 0, 1024)
	w.commits("loading", createBulk, insertBulk(mebibytes))
	scans := slices.Repeat([]string{"SELECT MAX(body) FROM bulk"}, 3)
	read := func() int64 { return w.instances["db-0"].fromProc("io", `(?m)^read_bytes: (\d+)`) >> 20 }
	w.commits("the first scans", scans...)
	before := read()
	w.commits("further scans", scans...)
	if again := read() - before; again > mebibytes/4 {
		t.Errorf("%d MiB were read from the disk again", again)
	}

	w.instances["db-0"].restartContainer(func() {})
	w.commits("a scan after a crash", scans[0])
	if got := read(); got < mebibytes {
		t.Errorf("after a crash, only %d MiB were read from the disk, so the recovery has trusted the cache", got)
	}
}

func TestLimitsAdmitAsManyConnectionsAsMySQL(t *testing.T) {
	atSizes(t, []int64{1024}, func(w *world, _ int64) {
		w.idleCrowd(151, "SELECT 1 UNION SELECT 2").leave()
	})
}

// idleCrowd returns that many sessions on db-0, which have run the statements.
func (w *world) idleCrowd(sessions int, statements ...string) *crowd {
	w.t.Helper()
	c := w.crowd("db-0")
	c.idle(sessions, statements...)
	return c
}

func TestLimitsAdmitSortsThatFit(t *testing.T) {
	atSizes(t, []int64{1024}, func(w *world, _ int64) {
		// Each session keeps its sorted rows while it sleeps.
		const statement = "SELECT SLEEP(5), body FROM bulk WHERE id <= 4400 ORDER BY body LIMIT 4399, 1"
		pool := w.idleCrowd(50, "SET sort_buffer_size = 4 << 20")
		w.survives("sorting", func(ctx context.Context) {
			if refused := pool.run(ctx, statement, 1); refused > 0 {
				w.t.Errorf("%d sorts were refused", refused)
			}
		})
		w.admin("db-0").expect(`SELECT HIGH_NUMBER_OF_BYTES_USED > 160 << 20 FROM performance_schema.memory_summary_global_by_event_name
			WHERE EVENT_NAME = 'memory/sql/Filesort_buffer::sort_keys'`, "1")
	})
}

// Each session has its own copy of a parsed procedure. MySQL counts those together with the triggers of open tables.
func TestLimitsKeepTablesOpenBesideLargeProcedures(t *testing.T) {
	const sessions, tables = 60, 50
	atSizes(t, []int64{1024}, func(w *world, _ int64) {
		statements := []string{"CREATE PROCEDURE long_one() BEGIN " + strings.Repeat("IF 1 THEN DO 1; END IF; ", 80) + "END"}
		for i := range tables {
			statements = append(statements, fmt.Sprintf("CREATE TABLE t%d (id INT PRIMARY KEY, c INT)", i))
		}
		w.commits("creating the objects", append(statements, "CREATE TRIGGER short BEFORE UPDATE ON t0 FOR EACH ROW SET NEW.c = 1")...)
		pool := w.idleCrowd(sessions)
		defer pool.leave()
		size := w.instances["db-0"].variables("table_open_cache")
		w.survives("calling the procedure", func(ctx context.Context) {
			for i, conn := range pool.all {
				for _, statement := range []string{fmt.Sprintf("UPDATE t%d SET c = 2", i%tables), "CALL long_one()"} {
					_, err := conn.ExecContext(ctx, statement)
					w.must(err)
				}
			}
		})
		// The second check of the caches shows that the first has ended.
		const checks = `SELECT COALESCE(SUM(COUNT_STAR), 0) FROM performance_schema.events_statements_summary_by_digest
			WHERE DIGEST_TEXT LIKE 'SELECT @@_table_open_cache_ , @@_table_definition_cache_ , (%'`
		before := w.admin("db-0").query(checks)
		w.eventually("the caches were checked twice", func() bool { return w.admin("db-0").query("SELECT ("+checks+") >= "+before+" + 2") == "1" })
		w.admin("db-0").expect("SELECT @@table_open_cache", size)
	})
}

// Each open table has its own copy of the parsed triggers, and the sessions use all instances of the table cache.
func TestLimitsHoldTablesWithTriggers(t *testing.T) {
	const sessions, tables = 16, 100
	atSizes(t, []int64{512, 1024}, func(w *world, _ int64) {
		var columns, checks strings.Builder
		for i := range 30 {
			fmt.Fprintf(&columns, ", c%d INT", i)
			fmt.Fprintf(&checks, "IF NOT OLD.c%[1]d <=> NEW.c%[1]d THEN INSERT INTO audit VALUES (NULL, %[1]d, NEW.c%[1]d); END IF; ", i)
		}
		statements := []string{"CREATE TABLE audit (id SERIAL PRIMARY KEY, position INT, value INT)"}
		for i := range tables {
			statements = append(statements, fmt.Sprintf("CREATE TABLE t%d (id INT PRIMARY KEY%s)", i, &columns), fmt.Sprintf("INSERT INTO t%d (id) VALUES (1)", i))
			for j := range 3 {
				statements = append(statements, fmt.Sprintf("CREATE TRIGGER t%d_%d AFTER UPDATE ON t%[1]d FOR EACH ROW BEGIN %[3]s END", i, j, &checks))
			}
		}
		w.commits("creating the tables", statements...)
		pool := w.idleCrowd(sessions)
		defer pool.leave()
		w.survives("updating them", func(ctx context.Context) {
			for i := range sessions * tables {
				_, err := pool.all[i/tables].ExecContext(ctx, fmt.Sprintf("UPDATE t%d SET c0 = %d", i%tables, i))
				w.must(err)
			}
		})
		w.connect("db-0").expect("SELECT COUNT(*) FROM audit", strconv.Itoa(3*sessions*tables))
	})
}

func TestLimitsStopLargeAggregates(t *testing.T) {
	atSizes(t, []int64{1024}, func(w *world, _ int64) {
		const statement, raise = "SELECT LENGTH(GROUP_CONCAT(t ORDER BY id DESC)) FROM notes", "SET group_concat_max_len = 1 << 30"
		for _, kind := range []string{"TEXT", "VARCHAR(1000)"} {
			w.commits("loading", "DROP TABLE IF EXISTS notes", "CREATE TABLE notes (id INT PRIMARY KEY, t "+kind+")",
				"INSERT INTO notes SELECT id, LEFT(HEX(body), 960) FROM bulk LIMIT 30000")
			for _, sessions := range []int{1, 8, 8, 8, 32} {
				pool := w.idleCrowd(sessions, raise)
				w.survives(fmt.Sprintf("%d sessions on %s", sessions, kind), func(ctx context.Context) {
					refused := pool.run(ctx, statement, 1)
					if w.t.Logf("%d were interrupted", refused); sessions == 1 && refused > 0 {
						w.t.Error("a statement that fits was interrupted")
					}
				})
			}
		}
	})
}
