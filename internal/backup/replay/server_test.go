// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equalDatadirs(t *testing.T) (sourceDir, targetDir string) {
	t.Helper()
	dir, err := os.MkdirTemp("", "kmy") //nolint:usetesting // the path of a socket has at most 107 characters
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	sourceDir, targetDir = filepath.Join(dir, "source"), filepath.Join(dir, "target")
	mysqld.Initialize(t, "--no-defaults", "--initialize-insecure", "--datadir="+sourceDir, "--skip-log-bin")
	must(t, os.CopyFS(targetDir, os.DirFS(sourceDir)))
	return sourceDir, targetDir
}

func start(t *testing.T, datadir string, flags ...string) (*mysqld.Server, *sql.DB) {
	t.Helper()
	socket := datadir + ".sock"
	server := mysqld.Start(t, socket, append([]string{
		"--no-defaults", "--datadir=" + datadir, "--socket=" + socket, "--skip-networking", "--mysqlx=OFF",
		"--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--skip-replica-start",
	}, flags...)...)
	db, err := sql.Open("mysql", "root@unix("+socket+")/")
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return server, db
}

// everyKind writes each kind of transaction that a binlog can hold. FILLER stands for one that ends a batch.
const everyKind = `CREATE DATABASE d; USE d;
	CREATE TABLE t (id INT PRIMARY KEY, v LONGBLOB);
	CREATE TABLE counters (id INT PRIMARY KEY, n BIGINT); INSERT INTO counters VALUES (0, 0), (1, 0), (2, 0), (3, 0);
	CREATE TABLE plain (id INT PRIMARY KEY) ENGINE = MyISAM; INSERT INTO plain VALUES (1);
	XA START 'b'; INSERT INTO t VALUES (5, 'spans batches'); XA END 'b'; XA PREPARE 'b';
	INSERT INTO t VALUES (1, REPEAT('x', 17 << 20)); XA COMMIT 'b';
	SET binlog_format = STATEMENT; CREATE TEMPORARY TABLE spans (id INT); INSERT INTO spans VALUES (6);
	FILLER INSERT INTO t SELECT id, 'temporary' FROM spans; DROP TEMPORARY TABLE spans; SET binlog_format = ROW;
	CREATE TABLE copy AS SELECT * FROM counters;
	XA START 'a'; INSERT INTO t VALUES (2, 'xa'); XA END 'a'; XA PREPARE 'a'; XA COMMIT 'a';
	SET binlog_transaction_compression = ON; INSERT INTO t VALUES (3, REPEAT('y', 100000));
	SET gtid_next = 'AUTOMATIC:packed'; INSERT INTO t VALUES (4, REPEAT('z', 100000));
	SET binlog_transaction_compression = OFF; ALTER TABLE copy ADD note TEXT;
	SET gtid_next = 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:7'; BEGIN; COMMIT; SET gtid_next = 'AUTOMATIC';
	FLUSH BINARY LOGS;`

// writeConcurrently runs updates whose result depends on their order, with and without tags and across a rotation.
func writeConcurrently(t *testing.T, server *mysqld.Server) {
	t.Helper()
	var writers sync.WaitGroup
	for writer := range 4 {
		var script strings.Builder
		if writer%2 == 0 {
			script.WriteString("SET gtid_next = 'AUTOMATIC:blue';")
		}
		for i := range 100 {
			fmt.Fprintf(&script, "UPDATE d.counters SET n = (n * 3 + %d) %% 1000003 WHERE id = %d;", writer+1, i%4)
			// These sizes cross 16384, where the transaction length in a tagged GTID event needs another byte.
			fmt.Fprintf(&script, "INSERT INTO d.t VALUES (%d, REPEAT('v', %d));", 1000*(writer+1)+i, 16030+50*writer+i)
			if writer == 1 && i == 50 {
				script.WriteString("FLUSH BINARY LOGS;")
			}
		}
		writers.Go(func() {
			if out, err := server.Client(t, script.String(), "--user=root", "--socket="+server.Socket); err != nil {
				t.Errorf("write: %v: %s", err, out)
			}
		})
	}
	writers.Wait()
}

func readBinlogs(t *testing.T, datadir string) (files [][]byte) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(datadir, "binlog.0*"))
	must(t, err)
	for _, path := range paths {
		file, err := os.ReadFile(path)
		must(t, err)
		files = append(files, file)
	}
	return files
}

const testBatch = 1 << 20

func startTarget(t *testing.T, datadir string) (*mysqld.Server, Replay) {
	t.Helper()
	target, db := start(t, datadir, append(ServerFlags(1<<30), "--skip-log-bin")...)
	t.Cleanup(func() { target.Kill(t) })
	return target, Replay{DB: db, Datadir: datadir, BatchBytes: testBatch, Statement: func(binlog.Statement) {}}
}

// run replays files, and checks the progress and the result unless it fails.
func run(t *testing.T, r Replay, wanted gtid.Set, files ...[]byte) error {
	t.Helper()
	var read, done int64
	r.Wanted, r.Position = wanted, func() int64 { return read }
	r.Progress = func(position int64) {
		if position < done {
			t.Errorf("the progress fell from %d to %d", done, position)
		}
		done = position
	}
	applied, err := r.Run(t.Context(), func(_ context.Context, add func(io.Reader) error) error {
		for _, file := range files {
			if err := add(bytes.NewReader(file)); err != nil {
				return err
			}
			read += int64(len(file))
		}
		return nil
	})
	if err == nil && (!applied.Equal(wanted) || done != read && !wanted.IsEmpty()) {
		t.Errorf("applied %s and %d bytes, want %s and %d", applied, done, wanted, read)
	}
	return err
}

func TestReplayReproducesSource(t *testing.T) {
	const state = `CHECKSUM TABLE d.t, d.counters, d.plain, d.copy; SELECT @@gtid_executed`
	sourceDir, targetDir := equalDatadirs(t)

	began := time.Now()
	source, _ := start(t, sourceDir, "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=0")
	source.Query(t, strings.Replace(everyKind, "FILLER", "INSERT INTO t VALUES (7, '"+strings.Repeat("f", testBatch)+"');", 1))
	writeConcurrently(t, source)
	executed := func() gtid.Set { return gtid.MustParse(source.Query(t, `SELECT @@gtid_executed`)) }
	wanted, wantedState := executed(), source.Query(t, state)
	source.Query(t, `DROP TABLE d.plain`)
	drop := executed().Subtract(wanted)
	source.Query(t, `DELETE FROM d.t WHERE id = 3`)
	all := executed()
	files := readBinlogs(t, sourceDir)
	source.Kill(t)

	t.Run("Scan lists every transaction", func(t *testing.T) {
		var ids []string
		for _, file := range files {
			var found []plan.Transaction
			err := Scan(bytes.NewReader(file), func(tx plan.Transaction) { found = append(found, tx) })
			must(t, err)
			for _, tx := range found {
				ids = append(ids, tx.GTID)
				if tx.Committed.Before(began) || tx.Committed.After(time.Now()) {
					t.Errorf("%s was committed at %s, outside the test", tx.GTID, tx.Committed)
				}
			}
		}
		if got := gtid.MustParse(strings.Join(ids, ",")); !got.Equal(all) || int64(len(ids)) != all.Count() {
			t.Errorf("Scan found %d transactions %s, want %s", len(ids), got, all)
		}
	})

	target, r := startTarget(t, targetDir)
	must(t, run(t, r, wanted, slices.Concat(files[:2], files)...)) // overlapping runs repeat transactions
	if got := target.Query(t, state); got != wantedState {
		t.Errorf("the target has\n%s\nwant\n%s", got, wantedState)
	}
	left, err := filepath.Glob(filepath.Join(targetDir, relayLogBase+"-*"))
	if got := target.Query(t, `SHOW REPLICA STATUS; SHOW STATUS LIKE 'Innodb_redo_log_enabled'`); err != nil || len(left) > 0 || got != "Innodb_redo_log_enabled\tON" {
		t.Errorf("the replay left the files %v (%v) and the state %q", left, err, got)
	}
	must(t, run(t, r, gtid.Set{}, files...))
	t.Run("damage is refused", func(t *testing.T) { checkDamage(t, r, files[len(files)-1], all.Subtract(wanted)) })

	target.Query(t, `DROP TABLE d.plain`)
	if err = run(t, r, drop, files...); !task.IsPermanent(err) || !strings.Contains(err.Error(), "d.plain") {
		t.Errorf("the replay of a failing transaction = %v, want a permanent error that names the table", err)
	}
}

func checkDamage(t *testing.T, r Replay, file []byte, wanted gtid.Set) {
	t.Helper()
	flip := func(at int) []byte {
		damaged := bytes.Clone(file)
		damaged[at] ^= 1
		return damaged
	}
	const xidEvent = 31
	for name, damaged := range map[string][]byte{
		"empty":              nil,
		"magic number":       flip(0),
		"format description": flip(30),
		"last event":         flip(len(file) - 6),
		"partial event":      file[:len(file)-1],
		"missing commit":     file[:len(file)-xidEvent],
	} {
		if err := Scan(bytes.NewReader(damaged), func(plan.Transaction) {}); !errors.Is(err, binlog.ErrDamaged) {
			t.Errorf("%s: Scan() = %v, want ErrDamaged", name, err)
		}
		if err := run(t, r, wanted, damaged); !errors.Is(err, binlog.ErrDamaged) {
			t.Errorf("%s: Run() = %v, want ErrDamaged", name, err)
		}
	}
}

// A server numbers its XIDs from the start after each restart, and so does each new primary.
func TestReplayAppliesTransactionsWithRepeatedXIDs(t *testing.T) {
	sourceDir, targetDir := equalDatadirs(t)
	var wanted gtid.Set
	for range 2 {
		source, _ := start(t, sourceDir, "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=0")
		wanted = gtid.MustParse(source.Query(t, `CREATE DATABASE IF NOT EXISTS d; USE d;
			CREATE TABLE IF NOT EXISTS t (id SERIAL PRIMARY KEY);`+strings.Repeat(`INSERT INTO t () VALUES ();`, 100)+
			`SELECT @@gtid_executed`))
		source.Stop(t)
	}

	target, r := startTarget(t, targetDir)
	must(t, run(t, r, wanted, readBinlogs(t, sourceDir)...))
	if got := target.Query(t, `SELECT COUNT(*) FROM d.t`); got != "200" {
		t.Errorf("%s rows; want 200", got)
	}
}

func TestReplayReportsADuplicateKeyWithoutItsValue(t *testing.T) {
	sourceDir, targetDir := equalDatadirs(t)
	source, _ := start(t, sourceDir)
	wanted := gtid.MustParse(source.Query(t, `CREATE DATABASE d; USE d; CREATE TABLE t (card CHAR(9) PRIMARY KEY); INSERT t VALUES ('hunter2');
		SET sql_log_bin = 0; DELETE FROM t; SET sql_log_bin = 1; INSERT t VALUES ('hunter2'); SELECT @@gtid_executed`))
	source.Stop(t)

	_, r := startTarget(t, targetDir)
	err := run(t, r, wanted, readBinlogs(t, sourceDir)...)
	uuid, _, _ := strings.Cut(wanted.String(), ":")
	if want := "error 1062 in transaction " + uuid + ":4 on table d.t: Duplicate entry [redacted];"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestReplayAppliesAFinalTransactionWithoutACommitEvent(t *testing.T) {
	sourceDir, targetDir := equalDatadirs(t)
	source, _ := start(t, sourceDir, "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=0")
	var ends []gtid.Set
	for _, statements := range []string{
		`CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY); FLUSH PRIVILEGES`,
		`INSERT INTO d.t VALUES (1); ANALYZE TABLE d.t`,
		`FLUSH OPTIMIZER_COSTS`,
		`XA START 'a'; INSERT INTO d.t VALUES (2); XA END 'a'; XA PREPARE 'a'`,
	} {
		source.Query(t, statements)
		ends = append(ends, gtid.MustParse(source.Query(t, `SELECT @@gtid_executed`)))
	}
	files := readBinlogs(t, sourceDir)
	source.Kill(t)

	target, r := startTarget(t, targetDir)
	var applied gtid.Set
	for _, end := range ends {
		must(t, run(t, r, end.Subtract(applied), files...))
		if applied = gtid.MustParse(target.Query(t, `SELECT @@gtid_executed`)); !applied.Equal(end) {
			t.Fatalf("the target has %s; want %s", applied, end)
		}
	}
	if got := target.Query(t, `XA COMMIT 'a'; SELECT COUNT(*) FROM d.t`); got != "2" {
		t.Errorf("%s rows after the prepared transaction was committed; want 2", got)
	}
}
