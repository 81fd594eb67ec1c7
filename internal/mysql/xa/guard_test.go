// SPDX-License-Identifier: Apache-2.0

package xa

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// rig is a server whose starts the test guards by hand.
type rig struct {
	*mysqld.Server
	Guard

	t *testing.T
}

func newRig(t *testing.T) *rig {
	t.Helper()
	dir, err := os.MkdirTemp("", "kxa") //nolint:usetesting // the path of a socket is limited
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	data, socket := filepath.Join(dir, "data"), filepath.Join(dir, "s")
	mysqld.Initialize(t, "--no-defaults", "--initialize-insecure", "--datadir="+data, "--skip-log-bin")
	r := &rig{t: t, Server: mysqld.Start(t, socket,
		"--no-defaults", "--datadir="+data, "--socket="+socket, "--skip-networking", "--mysqlx=OFF", "--log-bin=binlog",
		"--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--innodb-buffer-pool-size=64M", "--performance-schema=OFF",
	)}
	is80 := strings.HasPrefix(r.Query(t, "SELECT @@version"), "8.0.")
	r.Guard = Guard{Datadir: data, Index: filepath.Join(data, "binlog.index"), Series80: func() bool { return is80 }}
	r.Query(t, "CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY)")
	return r
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (r *rig) arm() Outcomes {
	r.t.Helper()
	outcomes, err := r.Arm()
	must(r.t, err)
	return outcomes
}

func (r *rig) start(want []binlog.XID) {
	r.t.Helper()
	for xid, outcome := range r.arm() {
		if (outcome == binlog.Prepared) != slices.Contains(want, xid) {
			r.t.Fatalf("the guard expects the outcome %d for %s", outcome, xid)
		}
	}
	r.Server = r.StartAgain(r.t)
	var got, wanted []string
	for row := range strings.Lines(r.Query(r.t, "XA RECOVER CONVERT XID")) {
		fields := strings.Fields(row)
		got = append(got, fields[0]+" "+fields[3])
	}
	for _, x := range want {
		wanted = append(wanted, fmt.Sprintf("%d 0x%X", x.Format, x.Global+x.Branch))
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(wanted))) {
		r.t.Fatalf("%d of %d transactions are prepared: %q", len(got), len(want), got)
	}
}

func prepare(xid binlog.XID, row int) string {
	return fmt.Sprintf("XA START %[1]s; INSERT INTO app.t VALUES (%[2]d); XA END %[1]s; XA PREPARE %[1]s;", xid, row)
}

func TestGuardKeepsPreparedTransactionsOfAnyFormat(t *testing.T) {
	t.Parallel()
	r, random := newRig(t), rand.New(rand.NewPCG(1, 2))
	var xids []binlog.XID
	script := "CREATE UNDO TABLESPACE more ADD DATAFILE 'more.ibu';"
	for i := range 150 {
		formats := []uint32{0, 1, 7, 7, 7, 131077, 3e9, random.Uint32N(1 << 31)}
		xid := binlog.XID{Format: formats[i%len(formats)], Global: strings.Repeat("x", random.IntN(40)) + fmt.Sprint(i), Branch: "\xff\x00"[:i%3]}
		if i%5 == 0 {
			xid.Global, xid.Branch = fmt.Sprintf("\x00%03d", i), ""
		}
		xids = append(xids, xid)
		// Half of them are in an older binlog. The others reuse an XID, which alone can keep mysqld from starting.
		if i == 75 {
			script += "FLUSH BINARY LOGS; SET binlog_transaction_compression = ON;"
		}
		script += prepare(xid, i) + fmt.Sprintf("XA ROLLBACK %s;", xid) + prepare(xid, i)
	}
	executed := r.Query(t, script+"SELECT @@gtid_executed")
	r.Kill(t)

	r.arm() // interrupted before mysqld starts
	r.start(xids)
	r.Kill(t) // interrupted before Disarm
	r.start(xids)
	must(t, r.Disarm())
	r.Stop(t)
	r.start(xids)
	must(t, r.Disarm())

	if got := r.Query(t, "SELECT @@gtid_executed"); got != executed {
		t.Errorf("gtid_executed is %s instead of %s", got, executed)
	}
	script = ""
	for _, xid := range xids {
		script += fmt.Sprintf("XA COMMIT %s;", xid)
	}
	if got := r.Query(t, script+"SELECT COUNT(*) FROM app.t"); got != "150" {
		t.Errorf("the table has %s rows", got)
	}
	var log strings.Builder
	files, err := binlog.Files(r.Index)
	must(t, err)
	for _, file := range files[2:] {
		must(t, mysqld.Binlog(t, file, &log))
	}
	if commits := strings.Count(log.String(), "XA COMMIT"); commits != len(xids) || strings.Contains(log.String(), "XA START") {
		t.Errorf("the binlogs after the crash have %d commits, or the statements of a recovery", commits)
	}
}

// The XIDs are those of a Java transaction manager: one format, and longer than the server's own.
func TestGuardIsNotNeededWithoutConfusableXIDs(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	xids := []binlog.XID{{Format: 1, Global: "a"}, {Format: 131077, Global: strings.Repeat("b", 29), Branch: "1"}}
	r.Query(t, "INSERT INTO app.t VALUES (0);"+prepare(xids[0], 1)+prepare(xids[1], 2))
	r.Kill(t)
	if r.arm() != nil {
		t.Error("the start is guarded")
	}
	r.Server = r.StartAgain(t)
	// The last binlog lacks this one, and the undo tablespaces may.
	short := binlog.XID{Format: 300000, Global: "c"}
	r.Query(t, prepare(short, 3)+"FLUSH BINARY LOGS")
	r.Kill(t)
	if r.arm() == nil {
		t.Error("with a confusable XID, the start is not guarded")
	}
	r.start(append(xids, short))
}

func TestRowThatLooksLikeRedoIsNoLostTransaction(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	// Records for page 100 of an undo tablespace: the format 9, both lengths, the parts, and the state.
	const page = "f8ee64"
	row := "04" + page + "010009" + "04" + page + "010401" + "04" + page + "010800" +
		"1e" + page + "010c0080" + "61" + strings.Repeat("00", 2*longestPart-1) + "02" + page + "003807"
	r.Query(t, "SET GLOBAL innodb_max_dirty_pages_pct_lwm = 0, GLOBAL innodb_idle_flush_pct = 0, GLOBAL innodb_adaptive_flushing = OFF;"+
		"CREATE TABLE app.files (v BLOB); INSERT INTO app.files VALUES (x'"+row+"')")
	r.Kill(t)
	if outcomes := r.arm(); outcomes == nil || len(outcomes) > 0 {
		t.Errorf("got %#v, want a guarded start that expects no transaction", outcomes)
	}
	r.start(nil)
}
