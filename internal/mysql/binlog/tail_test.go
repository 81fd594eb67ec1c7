// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// unackedServer is a server whose commits wait for an acknowledgement that never arrives.
type unackedServer struct {
	*mysqld.Server
	datadir, index string
	start          func() *mysqld.Server
}

func newUnackedServer(t *testing.T, prepare string, more ...string) *unackedServer {
	t.Helper()
	options := append([]string{
		"--plugin-load-add=semisync_source.so", "--rpl-semi-sync-source-timeout=18446744073709551615", "--sync-binlog=1", "--skip-replica-start",
	}, more...)
	s, datadir := realServer(t, options...)
	u := &unackedServer{Server: s, datadir: datadir, index: filepath.Join(datadir, mycnf.BinlogIndex)}
	u.start = func() *mysqld.Server { return startServer(t, datadir, options...) }
	s.Query(t, prepare)
	s.Query(t, "SET GLOBAL rpl_semi_sync_source_enabled = 1")
	return u
}

// wait begins the statement and returns once it is in the binlog.
func (u *unackedServer) wait(t *testing.T, statement string) {
	t.Helper()
	before := u.scan(t)
	done := begin(t, u.Server, statement)
	eventually(t, statement+" is in the binlog", func() bool {
		if ended(done) {
			t.Fatalf("%s did not wait", statement)
		}
		return !u.scan(t).Equal(before)
	})
}

// begin runs the statement on another goroutine. done is closed when it finishes or the server exits.
func begin(t *testing.T, s *mysqld.Server, statement string) (done <-chan struct{}) {
	t.Helper()
	over := make(chan struct{})
	go func() {
		defer close(over)
		_, _ = s.Client(t, statement, "--user=root", "--socket="+s.Socket) // it may end with the server
	}()
	t.Cleanup(func() { <-over })
	return over
}

func ended(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	deadline := time.NewTimer(time.Minute) //nolint:forbidigo // a real server lives in real time
	defer deadline.Stop()
	again := time.NewTicker(5 * time.Millisecond) //nolint:forbidigo // a real server lives in real time
	defer again.Stop()
	for !ok() {
		select {
		case <-deadline.C:
			t.Fatalf("timed out waiting until %s", what)
		case <-again.C:
		}
	}
}

func (u *unackedServer) scan(t *testing.T) gtid.Set {
	t.Helper()
	r, err := Scan(u.index)
	if err != nil {
		t.Fatal(err)
	}
	return r.All()
}

// Commits that are waiting when a primary is killed are unacknowledged. After truncation, the restarted server has no
// trace of them, for every kind of statement and wherever the rewind was interrupted.
func TestCutRollsBackWaitingCommits(t *testing.T) {
	u := newUnackedServer(t, `CREATE DATABASE app; CREATE DATABASE gone; CREATE TABLE gone.t (id INT PRIMARY KEY);
		CREATE TABLE app.rows_ (id INT PRIMARY KEY); CREATE TABLE app.read_ (id INT PRIMARY KEY); CREATE TABLE app.altered (id INT PRIMARY KEY); CREATE TABLE app.dropped (id INT PRIMARY KEY);
		CREATE TABLE app.emptied (id INT PRIMARY KEY); INSERT INTO app.emptied VALUES (1); CREATE TABLE app.named (id INT PRIMARY KEY);
		CREATE TABLE app.xa (id INT PRIMARY KEY); XA START 'old'; INSERT INTO app.xa VALUES (1); XA END 'old'; XA PREPARE 'old'`)
	before, whole := u.scan(t), u.describe(t, u.Server)
	for _, statement := range []string{
		"INSERT INTO app.rows_ VALUES (1)", "INSERT INTO app.rows_ VALUES (2)",
		"SET gtid_next = 'AUTOMATIC:blue'; INSERT INTO app.rows_ VALUES (3)",
		"SET binlog_transaction_compression = ON; INSERT INTO app.rows_ VALUES (4)",
		"CREATE TABLE app.made (id INT PRIMARY KEY)", "CREATE TABLE app.copied AS SELECT * FROM app.read_",
		"ALTER TABLE app.altered ADD COLUMN c INT", "DROP TABLE app.dropped", "TRUNCATE TABLE app.emptied", "RENAME TABLE app.named TO app.renamed",
		"CREATE DATABASE fresh", "DROP DATABASE gone", "XA COMMIT 'old'",
		"XA START 'new'; INSERT INTO app.xa VALUES (2); XA END 'new'; XA PREPARE 'new'",
		"ANALYZE TABLE app.rows_", "FLUSH OPTIMIZER_COSTS", // the manager's no-op transaction
		"CREATE USER late@localhost", // last, because it blocks logins
	} {
		u.wait(t, statement)
	}
	discard := u.scan(t).Subtract(before)
	u.Kill(t)

	saved := filepath.Join(t.TempDir(), "7.binlog")
	var tail Tail
	for range 2 { // interrupted after it was saved
		var err error
		if tail, err = FindTail(u.index, discard); err != nil {
			t.Fatal(err)
		}
		if err := tail.Save(saved); err != nil {
			t.Fatal(err)
		}
	}
	for range 2 { // interrupted after it was truncated
		if err := Cut(tail.Path, tail.Offset); err != nil {
			t.Fatal(err)
		}
	}
	if got := u.scan(t); !got.Equal(before) {
		t.Errorf("the cut binlog holds %s, want %s", got, before)
	}
	back := u.start()
	if got := executed(t, back); !got.Equal(before) {
		t.Errorf("after the cut the server has executed %s, want %s", got, before)
	}
	if got := u.describe(t, back); got != whole {
		t.Errorf("after the cut it holds\n%s\nwant\n%s", got, whole)
	}
	checkSaved(t, saved, discard)
}

// describe returns the server's user-visible content.
func (u *unackedServer) describe(t *testing.T, s *mysqld.Server) string {
	t.Helper()
	return s.Query(t, `SELECT SCHEMA_NAME FROM information_schema.SCHEMATA ORDER BY 1;
		SELECT TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME FROM information_schema.COLUMNS WHERE TABLE_SCHEMA IN ('app', 'gone', 'fresh') ORDER BY 1, 2, 3;
		SELECT User FROM mysql.user ORDER BY 1; SELECT * FROM app.rows_; SELECT * FROM app.emptied; XA RECOVER`)
}

func checkSaved(t *testing.T, path string, want gtid.Set) {
	t.Helper()
	index := filepath.Join(t.TempDir(), mycnf.BinlogIndex)
	write(t, index, []byte(path+"\n"))
	if r, err := Scan(index); err != nil || !r.Found.Equal(want) {
		t.Errorf("saved was %s, want %s (%v)", r.Found, want, err)
	}
	var text strings.Builder
	if err := mysqld.Binlog(t, path, &text); err != nil || !strings.Contains(text.String(), "late") {
		t.Errorf("mysqlbinlog does not read what was saved: %v\n%s", err, &text)
	}
}

// Only transactions that recovery rolls back may be truncated. A non-transactional row would remain, and its GTID
// would be reused (HA rule C1).
func TestFindTailRefusesUnsafeTails(t *testing.T) {
	u := newUnackedServer(t, `CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY); CREATE TABLE app.my (id INT) ENGINE = MyISAM;
		CREATE TABLE app.dropped (id INT) ENGINE = MyISAM`)
	refused := func(what string, discard gtid.Set) {
		t.Helper()
		if _, err := FindTail(u.index, discard); !errors.Is(err, ErrNoTail) {
			t.Errorf("%s: FindTail() = %v, want ErrNoTail", what, err)
		}
	}
	before := u.scan(t)
	u.wait(t, "ANALYZE TABLE app.t")
	analyzed := u.scan(t).Subtract(before)
	u.Query(t, "FLUSH BINARY LOGS") // it does not wait for a statement without an XID (HA rule A2)
	refused("what is in the file before", analyzed)

	before = u.scan(t)
	u.wait(t, "INSERT INTO app.t VALUES (1)")
	first := u.scan(t).Subtract(before)
	u.wait(t, "INSERT INTO app.t VALUES (2)")
	both := u.scan(t).Subtract(before)
	if _, err := FindTail(u.index, both); err != nil {
		t.Errorf("all that waits: %v", err)
	}
	refused("nothing", gtid.Set{})
	refused("more than the end", u.scan(t))
	refused("all but the end", first)

	for _, statement := range []string{"INSERT INTO app.my VALUES (1)", "DROP TABLE app.dropped"} {
		before = u.scan(t)
		u.wait(t, statement)
		refused(statement, u.scan(t).Subtract(before))
	}
}

// A tail is always in the last file: waiting commits extend it beyond max_binlog_size, and FLUSH BINARY LOGS waits for
// them (HA rule D14).
func TestWaitingCommitsStayInLastFile(t *testing.T) {
	const limit = 4096
	u := newUnackedServer(t, "CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY, v TEXT); INSERT INTO app.t VALUES (0, REPEAT('x', 5000))",
		fmt.Sprintf("--max-binlog-size=%d", limit), "--performance-schema-consumer-events-waits-current=ON",
		"--performance-schema-instrument=wait/synch/cond/sql/MYSQL_BIN_LOG::prep_xids_cond=ON")
	files, before := u.files(t), u.scan(t)
	if len(files) < 2 {
		t.Fatalf("the server keeps to no limit: %v", files)
	}
	for id := 1; id <= 3; id++ {
		u.wait(t, fmt.Sprintf("INSERT INTO app.t VALUES (%d, REPEAT('x', %d))", id, limit))
	}
	flushed := begin(t, u.Server, "FLUSH BINARY LOGS")
	eventually(t, "FLUSH BINARY LOGS waits for the commits", func() bool {
		if ended(flushed) {
			t.Fatal("FLUSH BINARY LOGS did not wait for the commits")
		}
		return u.Query(t, "SELECT COUNT(*) FROM performance_schema.events_waits_current WHERE EVENT_NAME LIKE '%prep_xids_cond' AND END_EVENT_ID IS NULL") == "1"
	})
	discard := u.scan(t).Subtract(before)
	u.Kill(t)
	if got := u.files(t); !slices.Equal(got, files) {
		t.Errorf("the files are %v, and were %v before anything waited", got, files)
	}
	back := u.cut(t, discard)
	if got := executed(t, back); !got.Equal(before) {
		t.Errorf("after the cut the server has executed %s, want %s", got, before)
	}
	if got := back.Query(t, "SELECT id FROM app.t"); got != "0" {
		t.Errorf("after the cut it has the rows %q, want 0 alone", got)
	}
}

func (u *unackedServer) files(t *testing.T) []string {
	t.Helper()
	r, err := Scan(u.index)
	if err != nil {
		t.Fatal(err)
	}
	return r.Files
}

// cut truncates these transactions from the killed server's binlog and restarts it.
func (u *unackedServer) cut(t *testing.T, discard gtid.Set) *mysqld.Server {
	t.Helper()
	tail, err := FindTail(u.index, discard)
	if err != nil {
		t.Fatal(err)
	}
	if err := Cut(tail.Path, tail.Offset); err != nil {
		t.Fatal(err)
	}
	return u.start()
}

// A transaction that the engine has committed may not be in the redo log yet when the server is killed. Truncation
// then removes both the row and its GTID. If the row remains, so does the GTID (HA rules D8, C2).
func TestCutKeepsRowAndGTIDConsistent(t *testing.T) {
	u := newUnackedServer(t, "CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY, v INT, KEY (v))",
		"--innodb-log-writer-threads=OFF", "--innodb-flush-log-at-timeout=2700")
	for range 5 { // now and then the server writes the redo log for another reason
		before := u.scan(t)
		u.wait(t, "INSERT INTO app.t VALUES (1, 7)") // it is prepared, and the redo log has that
		discard := u.scan(t).Subtract(before)
		if got := u.Query(t, `SET GLOBAL innodb_flush_log_at_trx_commit = 0; SET GLOBAL rpl_semi_sync_source_enabled = 0;
			SELECT v FROM app.t FOR SHARE`); got != "7" {
			t.Fatalf("the engine has not committed: %q", got)
		}
		u.Kill(t)
		u.Server = u.cut(t, discard)
		want, stays := "0\n0", executed(t, u.Server).Contains(discard)
		if stays {
			want = "1\n1"
		}
		if got := u.Query(t, "SELECT COUNT(*) FROM app.t FORCE INDEX (PRIMARY); SELECT COUNT(*) FROM app.t FORCE INDEX (v)"); got != want {
			t.Fatalf("after the cut its table has %q rows, want %q: the GTID is there is %v", got, want, stays)
		}
		if !stays {
			return
		}
		u.Query(t, "TRUNCATE TABLE app.t; SET GLOBAL rpl_semi_sync_source_enabled = 1")
	}
	t.Error("the redo log was written each time before the server was killed")
}

// Recovery rolls back only statements that the engine has prepared, so every other kind must be recognized as
// non-transactional.
func TestScanDetectsNonTransactionalChanges(t *testing.T) {
	s, datadir := realServer(t)
	lasts := []string{
		"CREATE TABLE app.my (id INT) ENGINE=MyISAM", "INSERT INTO app.my VALUES (1)", "DROP TABLE app.my",
	}
	for _, statement := range slices.Concat(statements, []string{"DROP TABLE app.my"}) {
		s.Query(t, strings.TrimPrefix(statement, "- "))
		var last tx
		f := fileScan{found: newCollector(), substantial: newCollector(), ended: func(t tx) { last = t }}
		if err := f.scan(filepath.Join(datadir, "binlog.000001")); err != nil {
			t.Fatal(err)
		}
		if want := slices.Contains(lasts, statement); last.nonTransactional != want {
			t.Errorf("%s: nonTransactional is %v, want %v", statement, last.nonTransactional, want)
		}
	}
}
