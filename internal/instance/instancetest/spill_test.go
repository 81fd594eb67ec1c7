// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// createWideRows creates the table wide with 20 MB, in small transactions.
func (w *world) createWideRows() {
	s := w.connect("db-0")
	s.exec("CREATE TABLE wide (id INT PRIMARY KEY AUTO_INCREMENT, n INT DEFAULT 0, v VARCHAR(2000) CHARSET latin1)")
	for range 10 {
		s.exec(`INSERT INTO wide (v) WITH RECURSIVE c (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c WHERE n < 1000)
			SELECT HEX(RANDOM_BYTES(1000)) FROM c`)
	}
}

// expectKilled runs statements in one session, which the manager must kill for a cause. Another transaction, which has
// a binlog cache on disk meanwhile, must commit.
func (w *world) expectKilled(cause string, statements ...string) {
	w.t.Helper()
	kills := func() int {
		log, err := os.ReadFile(w.instances["db-0"].log)
		w.must(err)
		return strings.Count(string(log), "Killed a session because "+cause)
	}
	before, other := kills(), w.connect("db-0")
	other.exec("CREATE TABLE IF NOT EXISTS other (id INT PRIMARY KEY AUTO_INCREMENT, v TEXT)")
	id := other.query("SELECT CONNECTION_ID()")
	other.exec("BEGIN")
	other.exec("INSERT INTO other (v) VALUES (REPEAT('a', 50000)), ('b')")
	conn, err := w.connect("db-0").db.Conn(w.t.Context())
	w.must(err)
	defer func() { _ = conn.Close() }() // it was killed
	ctx, cancel := context.WithTimeout(w.t.Context(), waitTimeout)
	defer cancel()
	for i := 0; i < len(statements) && err == nil; i++ {
		_, err = conn.ExecContext(ctx, statements[i])
	}
	if err == nil || ctx.Err() != nil || strings.Contains(err.Error(), "No space") || strings.Contains(err.Error(), "is full") {
		w.t.Fatalf("%s: %v, want it killed before the disk is full", statements[len(statements)-1], err)
	}
	w.eventually("the manager has logged that "+cause, func() bool { return kills() > before })
	other.exec("COMMIT")
	other.expect("SELECT CONNECTION_ID()", id) // the pool would replace a killed connection silently
	w.eventually("the session has ended", func() bool {
		return w.admin("db-0").query("SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE COMMAND = 'Killed'") == "0"
	})
	if got := kills() - before; got != 1 {
		w.t.Errorf("the manager has logged %d kills, want one", got)
	}
	if exits := w.snapshot("db-0").GetMysqldExits(); exits > 0 {
		w.t.Fatalf("mysqld exited %d times", exits)
	}
}

// largeTransaction logs 40 MB with each update.
func largeTransaction(updates int) []string {
	return append([]string{"BEGIN"}, slices.Repeat([]string{"UPDATE wide SET n = n + 1"}, updates)...)
}

func TestSpillFailsBeforeTmpIsFull(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	n.mountSmall(n.setup.Paths.Tmp, "640m")
	w.build(1)
	w.createWideRows()
	const cause = "its temporary files"
	w.connect("db-0").exec("SELECT * FROM wide ORDER BY v LIMIT 9999, 1")
	w.expectKilled(cause, "SET max_sort_length = 60000, sort_buffer_size = 2000000", "SELECT id FROM wide ORDER BY REPEAT(v, 25)")
	w.expectKilled(cause, largeTransaction(20)...)
}

// An index build allocates its files at once, and fails by itself if they do not fit. These only exceed the limit.
func TestSpillEndsAnIndexBuild(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	n.mountSmall(n.setup.Paths.Tmp, "640m")
	w.build(1)
	w.createWideRows()
	w.expectKilled("its temporary files", "ALTER TABLE wide "+strings.Repeat("ADD INDEX (v), ", 20)+"ALGORITHM = INPLACE")
}

func TestSpillFailsBeforeTheDataVolumeIsFull(t *testing.T) {
	w := newWorld(t, 1)
	w.instances["db-0"].mountVolume("700m")
	w.build(1)
	w.createWideRows()
	w.expectKilled("its temporary tables", "CREATE TEMPORARY TABLE t SELECT a.v FROM wide a, wide b")
	w.expectKilled("its transaction", largeTransaction(20)...)
}

func TestSpillFailsIfAReplicaHasNoRoom(t *testing.T) {
	w := newWorld(t, 2)
	n := w.instances["db-1"]
	n.mountSmall(n.setup.Paths.Tmp, "32m")
	w.build(2)
	w.createWideRows()
	// A sort file of 60 MB is not replicated, even if its transaction writes.
	w.must(w.inOneSession("db-0", "SET max_sort_length = 60000, sort_buffer_size = 2000000", "BEGIN",
		"UPDATE app.wide SET n = 1 WHERE id = 1", "SELECT id FROM app.wide ORDER BY REPEAT(v, 3)", "COMMIT"))
	w.expectKilled("a replica has no room", append(largeTransaction(1), "DO SLEEP(60)")...)
}

// expectApplierPause commits 200 MB on the source, for which the instance has no room until its /tmp grows.
func (w *world) expectApplierPause(name string, source *session, applierError func(*wire.Server) string) {
	w.t.Helper()
	n := w.instances[name]
	n.mountSmall(n.setup.Paths.Tmp, "192m")
	source.exec("CREATE TABLE large (id INT PRIMARY KEY, v TEXT CHARSET latin1)")
	source.exec(`INSERT INTO large WITH RECURSIVE c (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c WHERE n < 200)
		SELECT a.n * 200 + b.n, REPEAT('a', 5000) FROM c a, c b`)
	all := set(source.query("SELECT @@GLOBAL.gtid_executed"))
	stopped := w.await(name, "it reports why the applier has stopped", func(s *wire.Snapshot) bool {
		return strings.Contains(applierError(s.GetServer()), "would fill /tmp")
	})
	if set(stopped.GetGtid().GetExecuted()).Contains(all) {
		w.t.Fatal("the applier has finished the transaction")
	}
	w.must(unix.Mount("tmpfs", n.setup.Paths.Tmp, "tmpfs", unix.MS_REMOUNT, "size=512m"))
	last := w.await(name, "it has resumed", func(s *wire.Snapshot) bool {
		return set(s.GetGtid().GetExecuted()).Contains(all) && applierError(s.GetServer()) == ""
	})
	if rows := w.admin(name).query("SELECT COUNT(*) FROM app.large"); rows != "40000" || last.GetMysqldExits() > 0 {
		w.t.Fatalf("got %s rows and %d exits of mysqld, want 40000 and none", rows, last.GetMysqldExits())
	}
}

func TestSpillPausesAReadReplica(t *testing.T) {
	w := newWorld(t, 2)
	w.build(1)
	w.clone("db-1")
	w.catchUp("db-1")
	w.expectApplierPause("db-1", w.connect("db-0"), (*wire.Server).GetApplierError)
}

func TestSpillPausesTheFeed(t *testing.T) {
	w, o := followOutside(t)
	o.arrives()
	w.expectApplierPause("db-0", o.session, func(s *wire.Server) string { return s.GetFeed().GetApplierError() })
}
