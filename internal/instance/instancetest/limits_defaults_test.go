//go:build e2e

package instancetest

import (
	"context"
	"fmt"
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
		w.admin("db-0").expect(`SELECT SUM(HIGH_NUMBER_OF_BYTES_USED) > 1 << 30 FROM performance_schema.memory_summary_global_by_event_name
			WHERE EVENT_NAME LIKE 'memory/temptable/%'`, "1")
	})
}

// Each of the 16 sessions uses another instance of the table cache, so together they fill it.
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
		w.survives("reading them", func(ctx context.Context) {
			pool := w.crowd("db-0")
			defer pool.leave()
			pool.idle(sessions)
			for i := range tables {
				_, err := pool.all[i%sessions].ExecContext(ctx, fmt.Sprintf("SELECT * FROM t%d", i))
				w.must(err)
			}
			var id int
			w.must(pool.all[0].QueryRowContext(ctx, "SELECT id FROM first WHERE id > ?", 0).Scan(&id))
		})
	})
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

func TestLimitsAdmitAsManyConnectionsAsMySQL(t *testing.T) {
	atSizes(t, []int64{1024}, func(w *world, _ int64) {
		pool := w.crowd("db-0")
		pool.idle(151, "SELECT 1 UNION SELECT 2")
		pool.leave()
	})
}
