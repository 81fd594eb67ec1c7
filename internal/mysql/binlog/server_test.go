// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// initialized is a data directory that is copied for each server, because initializing one takes longer than most of
// these tests.
var initialized string // the tests of this package run one after the other

func TestMain(m *testing.M) {
	m.Run()
	_ = os.RemoveAll(initialized) // none was made if it is empty
}

func newDatadir(t *testing.T, path string) {
	t.Helper()
	if initialized == "" {
		dir, err := os.MkdirTemp("", "kbl") //nolint:usetesting // it outlives this test
		if err != nil {
			t.Fatal(err)
		}
		mysqld.Initialize(t, "--no-defaults", "--initialize-insecure", "--datadir="+dir, "--skip-log-bin")
		if err := os.Remove(filepath.Join(dir, "auto.cnf")); err != nil { // each server has a server_uuid of its own
			t.Fatal(err)
		}
		initialized = dir
	}
	if err := os.CopyFS(path, os.DirFS(initialized)); err != nil {
		t.Fatal(err)
	}
}

// realServer starts a server with binlogs, and with more options, and returns its datadir.
func realServer(t *testing.T, more ...string) (s *mysqld.Server, datadir string) {
	t.Helper()
	// Not t.TempDir: the path of a socket may have at most 107 characters.
	dir, err := os.MkdirTemp("", "kbl") //nolint:usetesting // see above
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	datadir = filepath.Join(dir, "data")
	newDatadir(t, datadir)
	return startServer(t, datadir, more...), datadir
}

func startServer(t *testing.T, datadir string, more ...string) *mysqld.Server {
	t.Helper()
	dir := filepath.Dir(datadir)
	socket := filepath.Join(dir, "s")
	return mysqld.Start(t, socket, append([]string{
		"--no-defaults", "--datadir=" + datadir, "--socket=" + socket, "--pid-file=" + filepath.Join(dir, "pid"),
		"--skip-networking", "--mysqlx=OFF", "--log-bin=binlog", "--log-bin-index=" + mycnf.BinlogIndex, "--innodb-buffer-pool-size=64M",
		"--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--server-id=1",
	}, more...)...)
}

// statements cover every way in which a transaction can end. Each line is one GTID unless it begins with a dash.
var statements = []string{
	"CREATE DATABASE app",
	"CREATE TABLE app.t (id INT PRIMARY KEY, v LONGTEXT)",
	"INSERT INTO app.t VALUES (1, 'a'), (2, 'b')",
	"- BEGIN; INSERT INTO app.t VALUES (3, 'c'); SAVEPOINT s; INSERT INTO app.t VALUES (4, 'd'); ROLLBACK TO s; INSERT INTO app.t VALUES (5, 'e'); COMMIT",
	"CREATE TABLE app.copy AS SELECT * FROM app.t",
	"CREATE TABLE app.my (id INT) ENGINE=MyISAM",
	"INSERT INTO app.my VALUES (1)",
	"ANALYZE TABLE app.t",
	"OPTIMIZE TABLE app.t",
	"FLUSH OPTIMIZER_COSTS",
	"CREATE USER u@localhost",
	"GRANT SELECT ON app.* TO u@localhost",
	"- XA START 'x'; INSERT INTO app.t VALUES (10, 'x'); XA END 'x'; XA PREPARE 'x'",
	"XA COMMIT 'x'",
	"- XA START 'y'; INSERT INTO app.t VALUES (11, 'y'); XA END 'y'; XA COMMIT 'y' ONE PHASE",
	"- SET SESSION binlog_transaction_compression=ON; INSERT INTO app.t VALUES (20, REPEAT('z', 100000))",
	"- SET gtid_next='AUTOMATIC:blue'; INSERT INTO app.t VALUES (30, 'tagged')",
	"- SET gtid_next='AUTOMATIC:a_tag_of_thirty_two_characters_x'; INSERT INTO app.t VALUES (31, 'tagged')",
	"- SET gtid_next='11111111-2222-3333-4444-555555555555:77'; BEGIN; COMMIT",
	"- SET gtid_next='aaaaaaaa-2222-3333-4444-555555555555:only_tags:9223372036854775000'; BEGIN; COMMIT",
	"ALTER TABLE app.t ADD COLUMN w INT",
	"TRUNCATE TABLE app.copy",
	"- UPDATE app.t SET v = REPEAT('y', 300000)",
	"DROP TABLE app.copy",
}

func executed(t *testing.T, s *mysqld.Server) gtid.Set {
	t.Helper()
	return gtid.MustParse(strings.ReplaceAll(s.Query(t, "SELECT @@GLOBAL.gtid_executed"), "\n", ""))
}

func TestScanFindsWhatTheServerExecuted(t *testing.T) {
	s, datadir := realServer(t)
	index := filepath.Join(datadir, mycnf.BinlogIndex)
	for i, statement := range statements {
		before := executed(t, s)
		s.Query(t, strings.TrimPrefix(statement, "- "))
		r, err := Scan(index)
		if err != nil {
			t.Fatalf("after %q: %v", statement, err)
		}
		after := executed(t, s)
		if !r.All().Equal(after) {
			t.Fatalf("after %q: scanned %s, executed %s", statement, r.All(), after)
		}
		if r.Truncated {
			t.Errorf("after %q: the file is reported as truncated", statement)
		}
		substantial := !after.Subtract(before).Intersect(r.Substantial).IsEmpty()
		if want := !isNoOp(statement); substantial != want {
			t.Errorf("after %q: substantial is %v, want %v", statement, substantial, want)
		}
		if i%5 == 4 {
			s.Query(t, "FLUSH BINARY LOGS")
		}
	}
	some, err := ScanFrom(index, "binlog.000004")
	if err != nil {
		t.Fatal(err)
	}
	if some.Files[0] != "binlog.000004" || !some.All().Equal(executed(t, s)) || some.Previous.IsEmpty() {
		t.Errorf("from the fourth file: %v, previous %s, all %s", some.Files, some.Previous, some.All())
	}
	if whole, err := ScanFrom(index, "binlog.999999"); err != nil || whole.Files[0] != "binlog.000001" {
		t.Errorf("from a file that is not there: %v, %v", whole.Files, err)
	}
	s.Query(t, "PURGE BINARY LOGS TO 'binlog.000003'")
	r, err := Scan(index)
	if err != nil {
		t.Fatal(err)
	}
	if !r.All().Equal(executed(t, s)) {
		t.Errorf("after a purge: scanned %s, executed %s", r.All(), executed(t, s))
	}
	if r.Previous.IsEmpty() || r.Files[0] != "binlog.000003" {
		t.Errorf("after a purge the oldest file is %s with Previous_gtids %s", r.Files[0], r.Previous)
	}
	// A single instance must still start after a crash if a binlog was deleted by hand.
	remove(t, filepath.Join(datadir, r.Files[1]))
	if r, err := Scan(index); err != nil || !r.All().Equal(executed(t, s)) {
		t.Errorf("without one of its files: scanned %s, %v, executed %s", r.All(), err, executed(t, s))
	}
	remove(t, filepath.Join(datadir, r.Files[len(r.Files)-1]))
	if r, err := Scan(index); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("without the newest of its files: scanned %s, %v, want an error", r.All(), err)
	}
}

func remove(t *testing.T, path string) {
	t.Helper()
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
}

func isNoOp(statement string) bool {
	for _, word := range []string{"ANALYZE", "OPTIMIZE", "FLUSH", "- SET gtid_next='1", "- SET gtid_next='aaaa"} {
		if strings.HasPrefix(statement, word) {
			return true
		}
	}
	return false
}

// A transaction counts only when its last event is in the file, wherever the file is truncated.
func TestScanIgnoresPartialTransaction(t *testing.T) {
	s, datadir := realServer(t)
	path := filepath.Join(datadir, "binlog.000001")
	var ends []end
	for _, statement := range append([]string{"SELECT 1"}, statements...) {
		s.Query(t, strings.TrimPrefix(statement, "- "))
		ends = append(ends, end{fileSize(t, path), executed(t, s)})
	}
	scanTruncations(t, path, ends, Scan)
}

// end is the size of a file when it held exactly this set.
type end struct {
	size int64
	set  gtid.Set
}

// scanTruncations scans the file truncated at many offsets after the first of ends.
func scanTruncations(t *testing.T, path string, ends []end, scan func(index string) (Result, error)) {
	t.Helper()
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	index, cut := filepath.Join(dir, mycnf.BinlogIndex), filepath.Join(dir, "cut")
	write(t, index, []byte("./cut\n"))
	write(t, cut, whole)
	// Go backwards, so that each truncation shortens the previous file.
	for i, next := len(ends)-1, int64(len(whole)); i >= 0; i, next = i-1, ends[i].size-1 {
		for _, size := range places(ends[i].size, next) {
			if err := os.Truncate(cut, size); err != nil {
				t.Fatal(err)
			}
			r, err := scan(index)
			if err != nil {
				t.Fatalf("cut at %d: %v", size, err)
			}
			if !r.All().Equal(ends[i].set) {
				t.Fatalf("cut at %d: scanned %s, want %s", size, r.All(), ends[i].set)
			}
			if r.Truncated == (size == ends[i].size) {
				t.Fatalf("cut at %d: truncated is %v", size, r.Truncated)
			}
		}
	}
}

// places returns the offsets to truncate at, last first: every byte at the start of a transaction, and growing steps
// through long rows. Each offset costs a full scan, so testing all of them would take minutes.
func places(begin, last int64) []int64 {
	var out []int64
	for size := begin; size <= last; size++ {
		if size-begin > 300 {
			size += (size - begin) / 20
		}
		out = append(out, min(size, last))
	}
	slices.Reverse(out)
	return out
}

func write(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}
