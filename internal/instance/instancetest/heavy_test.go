// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package instancetest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

var transactionMiB = flag.Int64("transaction.mib", 1536, "size of the large transaction")

const (
	createFiles = "CREATE TABLE files (id INT PRIMARY KEY, name VARCHAR(50), body LONGBLOB)"
	createBulk  = "CREATE TABLE bulk (id INT AUTO_INCREMENT PRIMARY KEY, body VARBINARY(1000))"
)

// insertBulk returns a statement that inserts that many MiB in rows of 900 bytes.
func insertBulk(mebibytes int64) string {
	return fmt.Sprintf(`INSERT INTO bulk (body) WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200)
		SELECT REPEAT(RANDOM_BYTES(9), 100) FROM n a, n b, n c LIMIT %d`, mebibytes<<20/900)
}

func insertFile(id int, bytes int64) string {
	return fmt.Sprintf("INSERT INTO files VALUES (%d, 'a', REPEAT(RANDOM_BYTES(1024), %d))", id, bytes>>10)
}

// isRefusal reports whether a statement was interrupted, or exceeded the limit of the parser, of sorts or of rows.
func isRefusal(err error) bool {
	e, is := errors.AsType[*mysql.MySQLError](err)
	return is && slices.Contains([]uint16{1317, 3170, 4081, 4082}, e.Number)
}

func TestLimitsHoldWithAFullBufferPool(t *testing.T) {
	for _, size := range []int64{512, 1024, 4096} {
		t.Run(fmt.Sprintf("%dMi", size), func(t *testing.T) {
			w, budget := limitedWorld(t, 0, size, size, size), mycnf.DivideMemory(size<<20, nil)
			w.commits("filling the pool", createFiles, createBulk, insertBulk(budget.Pool>>20))
			w.commits("a large transaction", insertBulk(*transactionMiB))
			row := min(budget.RowChange/2, 64<<20) - 256<<10
			w.commits("the largest rows that can be updated", insertFile(1, row), insertFile(2, row), insertFile(3, row),
				"UPDATE files SET name = 'b'", "UPDATE files SET body = REVERSE(body)")
			w.largerRowsAreRefused(size, budget)
			text := mycnf.DocumentMemory(size<<20, nil)
			w.commits("the largest JSON document", "CREATE TABLE documents (id INT PRIMARY KEY, body JSON)",
				fmt.Sprintf("INSERT INTO documents VALUES (1, CONCAT('[', REPEAT('1,', %d), '1]'))", text/2))
			for _, name := range []string{"db-0", "db-1"} {
				w.survives("all connections sorting on "+name, func(ctx context.Context) {
					if failed := w.fromAllConnections(ctx, name, sortRows(256<<10, 4000), 2); failed > 0 && size >= 1024 {
						t.Errorf("%d ordinary sorts were interrupted", failed)
					}
				})
			}
			w.survives("all connections sorting with large buffers", func(ctx context.Context) {
				t.Logf("%d sorts were interrupted", w.fromAllConnections(ctx, "db-0", sortRows(64<<20, 10000), 1))
			})
			w.eventually("the refused sorts no longer count", func() bool {
				return w.admin("db-0").query(`SELECT VARIABLE_VALUE < 1 << 20 FROM performance_schema.global_status
					WHERE VARIABLE_NAME = 'Global_connection_memory'`) == "1"
			})
			const sum = "SELECT COUNT(*), SUM(CRC32(body)), GROUP_CONCAT(name ORDER BY id), (SELECT MAX(id) FROM bulk) FROM files"
			if primary, replica := w.connect("db-0").query(sum), w.connect("db-2").query(sum); primary != replica {
				t.Errorf("the primary has %q, and a replica %q", primary, replica)
			}
		})
	}
}

func (w *world) commits(what string, statements ...string) {
	w.t.Helper()
	w.survives(what, func(ctx context.Context) {
		db := w.connect("db-0").db
		for _, statement := range statements {
			_, err := db.ExecContext(ctx, statement)
			w.must(err)
		}
		w.must(db.Close())
	})
}

func (w *world) largerRowsAreRefused(mebibytes int64, budget mycnf.Budget) {
	w.t.Helper()
	third := fmt.Sprintf("REPEAT('x', %d)", (budget.RowChange-256<<10)/3)
	w.commits("the largest row", "CREATE TABLE wide (id INT PRIMARY KEY, a LONGBLOB, b LONGBLOB, c LONGBLOB)",
		fmt.Sprintf("INSERT INTO wide VALUES (1, %[1]s, %[1]s, %[1]s)", third))
	refused := []string{"UPDATE wide SET id = 2"}
	if mebibytes == 1024 { // admission warns of these at 512Mi, and they fit at 4Gi
		refused = append(refused, insertFile(9, 60_000_000),
			"INSERT INTO files VALUES (9, '', '"+strings.Repeat("x", 63<<20)+"')",
			"INSERT INTO bulk (body) VALUES ('')"+strings.Repeat(", ('')", 5<<20))
	}
	for _, statement := range refused {
		w.survives(fmt.Sprintf("%.40s", statement), func(ctx context.Context) {
			s := w.connect("db-0")
			if _, err := s.db.ExecContext(ctx, statement); !isRefusal(err) {
				w.t.Errorf("%.40s: %v, want an SQL error", statement, err)
			}
			w.must(s.db.Close())
		})
	}
	if got := w.connect("db-0").query("SELECT id, (SELECT COUNT(*) FROM files) FROM wide WHERE a = c"); got != "1\t3" {
		w.t.Errorf("the refused statements have changed the data: %q", got)
	}
	w.commits("deleting the largest row", "DELETE FROM wide")
}

func sortRows(buffer, rows int) string {
	return fmt.Sprintf("SELECT /*+ SET_VAR(sort_buffer_size = %d) */ body FROM bulk WHERE id <= %d ORDER BY body LIMIT %d, 1",
		buffer, rows, rows-1)
}

// fromAllConnections repeats a statement on every connection that the application may open, and returns how many of
// them were interrupted.
func (w *world) fromAllConnections(ctx context.Context, name, statement string, times int) int64 {
	w.t.Helper()
	c := w.crowd(name)
	conn, err := c.db.Conn(ctx)
	for ; err == nil; conn, err = c.db.Conn(ctx) {
		c.all = append(c.all, conn)
	}
	if e, is := errors.AsType[*mysql.MySQLError](err); !is || e.Number != 1203 && e.Number != 1040 {
		w.t.Fatalf("connection %d failed before the limit was reached: %v", len(c.all)+1, err)
	}
	return c.run(ctx, statement, times)
}

// run repeats a statement on all connections at once, closes them, and returns how many were interrupted.
func (c *crowd) run(ctx context.Context, statement string, times int) int64 {
	w := c.w
	w.t.Helper()
	var interrupted atomic.Int64
	var running sync.WaitGroup
	for _, conn := range c.all {
		running.Go(func() {
			var err error
			for i := 0; i < times && err == nil; i++ {
				_, err = conn.ExecContext(ctx, statement)
			}
			switch _ = conn.Close(); {
			case err == nil, ctx.Err() != nil:
			case isRefusal(err), errors.Is(err, mysql.ErrInvalidConn):
				interrupted.Add(1)
			default:
				w.t.Errorf("%s: %v", statement, err)
			}
		})
	}
	running.Wait()
	w.must(c.db.Close())
	return interrupted.Load()
}

func TestLimitsStopASessionThatKeepsItsMemory(t *testing.T) {
	limitedWorld(t, 0, 1024).instances["db-0"].growingSessionIsInterrupted()
}

func TestLimitsOnCPULeaveThePrimaryResponsive(t *testing.T) {
	w := limitedWorld(t, 500, 4096, 4096)
	w.commits("loading", createBulk, insertBulk(8))
	unready := w.ever("db-0", func(s *wire.Snapshot) bool { return !s.GetReady() || s.GetServer().GetClients() == 0 })
	ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second)
	defer cancel()
	w.fromAllConnections(ctx, "db-0", sortRows(256<<10, 4000), 10000)
	if unready() {
		t.Error("busy clients made the primary unready, or disconnected its replica")
	}
}

// The primary is larger than its replica, as the source of an import can be.
func TestLimitsDoNotStopAFollower(t *testing.T) {
	w := limitedWorld(t, 0, 4096, 1024)
	n, pool := w.instances["db-1"], mycnf.DivideMemory(1<<30, nil).Pool
	w.commits("filling the pool", createFiles, createBulk, insertFile(1, 36<<20), insertFile(2, 60<<20), insertBulk(pool>>20))
	app := w.connect("db-0")
	caughtUp := func(s *wire.Snapshot) bool {
		return s.GetServer() != nil && s.GetGtid().GetExecuted() == set(app.query("SELECT @@GLOBAL.gtid_executed")).String()
	}

	app.exec("UPDATE files SET name = 'b' WHERE id = 1")
	if w.await(n.name, "it has applied the update", caughtUp); n.setup.Paths.Cgroup.MemoryKills() == 0 {
		t.Fatal("the update fits beside a full buffer pool, so it tests no recovery")
	}
	n.expectVariables("innodb_buffer_pool_size", "67108864")
	w.eventually("the pool is restored", func() bool { return n.variables("innodb_buffer_pool_size") == strconv.FormatInt(pool, 10) })

	app.exec("UPDATE files SET name = 'b' WHERE id = 2")
	w.await(n.name, "it reports an error for which it is re-cloned", func(s *wire.Snapshot) bool {
		return strings.Contains(s.GetServer().GetApplierError(), "does not fit into the memory limit of 1024 MiB")
	})
	app.exec(insertFile(3, 1024)) // the replica still acknowledges
	w.shrink(n.name)
	before := w.ha.incarnations[n.name]
	_, err := w.pool.Clone(t.Context(), n.key(), w.cloneOrder("db-0", before))
	w.must(err)
	w.await(n.name, "its data is replaced", func(s *wire.Snapshot) bool { return s.GetMarker().GetIncarnation() != before })
	w.learn(n.name)
	w.grow(n.name)
	app.exec(insertFile(4, 1024))
	w.await(n.name, "it applies again", caughtUp)
}
