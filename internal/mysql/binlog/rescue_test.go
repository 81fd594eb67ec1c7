// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// rescued calls Rescue and returns what mysqlbinlog can read of the result.
func rescued(t *testing.T, index string, lost gtid.Set) (names string, found gtid.Set) {
	t.Helper()
	dir := t.TempDir()
	paths, err := Rescue(index, lost, filepath.Join(dir, "7-"))
	if err != nil {
		t.Fatal(err)
	}
	var readable []string
	for _, path := range paths {
		names += filepath.Base(path) + " "
		if err := mysqld.Binlog(t, path, io.Discard); err == nil {
			readable = append(readable, path)
		}
	}
	all := filepath.Join(dir, mycnf.BinlogIndex)
	write(t, all, []byte(strings.Join(readable, "\n")))
	r, err := ScanRelay(all) // the saved files are not contiguous
	if err != nil {
		t.Fatal(err)
	}
	return names, r.Found
}

// Only the transactions that no other instance has are saved, because they stay on the volume.
func TestRescue(t *testing.T) {
	const foreign = "11111111-2222-3333-4444-555555555555:"
	s, datadir := realServer(t)
	s.Query(t, "CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY); FLUSH BINARY LOGS; INSERT INTO app.t VALUES (1)")
	s.Query(t, "SET gtid_next = '"+foreign+"77'; INSERT INTO app.t VALUES (2)")
	s.Query(t, "INSERT INTO app.t VALUES (3)")
	s.Query(t, "SET gtid_next = '"+foreign+"78'; INSERT INTO app.t VALUES (4)")
	s.Query(t, "FLUSH BINARY LOGS; INSERT INTO app.t VALUES (5); FLUSH BINARY LOGS")
	s.Query(t, "SET gtid_next = '"+foreign+"79'; INSERT INTO app.t VALUES (6)")
	s.Kill(t)
	write(t, filepath.Join(datadir, "binlog.000005"), nil) // an empty file that only sets the next file number
	index, want := filepath.Join(datadir, mycnf.BinlogIndex), gtid.MustParse(foreign+"77-79")
	check := func(wantNames string) {
		t.Helper()
		// 79 was written after the set was computed.
		if names, found := rescued(t, index, gtid.MustParse(foreign+"77-78")); names != wantNames || !found.Equal(want) {
			t.Errorf("saved %s in %s; want %s in %s", found, names, want, wantNames)
		}
	}
	check("7-binlog.000004 7-binlog.000002 ")
	write(t, filepath.Join(datadir, "binlog.000003"), []byte("the disk has lost it"))
	check("7-binlog.000004 7-binlog.000003 7-binlog.000002 ")
	check("7-binlog.000004 7-binlog.000002 ") // the damaged file was moved; a repeated call succeeds
}

// binlog.1000000 is newer than binlog.999999. Sorted as text, the search would start at the oldest file and save
// nothing.
func TestRescueSortsFilesByNumber(t *testing.T) {
	const foreign = "11111111-2222-3333-4444-555555555555:"
	s, datadir := realServer(t)
	s.Query(t, "CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY); FLUSH BINARY LOGS")
	s.Query(t, "SET gtid_next = '"+foreign+"77'; INSERT INTO app.t VALUES (2)")
	s.Kill(t)
	for old, name := range map[string]string{"binlog.000001": "binlog.999999", "binlog.000002": "binlog.1000000"} {
		if err := os.Rename(filepath.Join(datadir, old), filepath.Join(datadir, name)); err != nil {
			t.Fatal(err)
		}
	}
	index, lost := filepath.Join(datadir, mycnf.BinlogIndex), gtid.MustParse(foreign+"77")
	if names, found := rescued(t, index, lost); !found.Equal(lost) {
		t.Errorf("saved %s in %q, want %s", found, names, lost)
	}
}

// A commit that waits for its acknowledgement during a rotation is missing from the next file's Previous_gtids, but
// must still be saved.
func TestRescueFindsCommitMissingFromPreviousGTIDs(t *testing.T) {
	s, datadir := realServer(t, "--plugin-load-add=semisync_source.so", "--loose-rpl-semi-sync-source-timeout=18446744073709551615")
	s.Query(t, "CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY)")
	s.Query(t, "XA START 'x'; INSERT INTO app.t VALUES (1); XA END 'x'; XA PREPARE 'x'")
	s.Query(t, "SET GLOBAL rpl_semi_sync_source_enabled = 1")
	before := executed(t, s)
	begin(t, s, "XA COMMIT 'x'")
	eventually(t, "the commit waits", func() bool {
		return s.Query(t, "SELECT COUNT(*) FROM performance_schema.processlist WHERE STATE LIKE 'Waiting for semi-sync ACK%'") == "1"
	})
	s.Query(t, "FLUSH BINARY LOGS")
	s.Kill(t)
	r, err := Scan(filepath.Join(datadir, mycnf.BinlogIndex))
	if err != nil {
		t.Fatal(err)
	}
	lost := r.Found.Subtract(before)
	if names, found := rescued(t, filepath.Join(datadir, mycnf.BinlogIndex), lost); lost.IsEmpty() || !found.Equal(lost) {
		t.Errorf("saved %s in %q, want %s", found, names, lost)
	}
}

// Transactions that a replica has received but not applied are only in its relay logs. They must be saved in a form
// that mysqlbinlog accepts.
func TestRescueFromRelayLogs(t *testing.T) {
	p := realPair(t)
	before := p.execute(t, "CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY)")
	p.replica.Query(t, "STOP REPLICA IO_THREAD; START REPLICA IO_THREAD")
	p.execute(t, "INSERT INTO app.t VALUES (1)")
	p.replica.Query(t, "FLUSH RELAY LOGS")
	lost := p.execute(t, "INSERT INTO app.t VALUES (2); CREATE DATABASE other").Subtract(before)
	p.replica.Kill(t)
	if names, found := rescued(t, p.relay, lost); !found.Equal(lost) {
		t.Errorf("saved %s in %s; want %s", found, names, lost)
	}
}
