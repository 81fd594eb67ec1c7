// SPDX-License-Identifier: Apache-2.0

//nolint:thelper // the cases of TestFeed are not helpers
package feed

import (
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// TestFeed runs each case with the listed values of the source's gtid_mode. The cases share only the servers.
func TestFeed(t *testing.T) {
	r := newRig(t)
	for _, c := range []struct {
		name, modes string
		run         func(*testing.T, *rig)
	}{
		{"SendsEveryKindOfTransaction", "ON OFF", testKinds},
		{"StreamsLargeEvents", "OFF", testLargeEvents},
		{"ResumesAfterBrokenConnections", "OFF ON", testBrokenConnections},
		{"Pauses", "ON OFF", testPause},
		{"WaitsForTheApplier", "OFF", testWindow},
		{"ReportsDiverged", "OFF ON", testDiverged},
		{"ReportsPurgedBinlogs", "ON OFF", testPurged},
		{"ResumesFromCheckpoints", "OFF", testCheckpoints},
		{"ReportsChangedSource", "OFF", testChangedSource},
		{"SurvivesSourceCrash", "OFF", testSourceCrash},
		{"WithholdsDamagedTransaction", "ON", testDamage},
		{"WithholdsUncommittedTransaction", "ON", testUncommitted},
		{"AllowsLocalGTIDs", "ON", testLocal},
		{"LogsInToSource", "ON", testSourceLogin},
		{"RefusesUnauthenticatedClients", "ON", testFollowerLogin},
		{"ServesBesideDeadFollowers", "ON", testDeadFollowers},
	} {
		for mode := range strings.FieldsSeq(c.modes) {
			t.Run(c.name+"/"+mode, func(t *testing.T) {
				r.reset(t, mode)
				c.run(t, r)
			})
		}
	}
	// A graceful stop takes seconds.
	r.source.Kill(t)
	r.follower.Kill(t)
}

func testKinds(t *testing.T, r *rig) {
	r.follow(t)
	kinds := []string{
		"BEGIN;" + insert + "SAVEPOINT s;" + insert + "ROLLBACK TO s;" + insert + "COMMIT",
		"CREATE TABLE d.m (v INT) ENGINE = MyISAM; INSERT INTO d.m VALUES (1); DROP TABLE d.m",
		"CREATE PROCEDURE d.p() BEGIN COMMIT; END; DROP PROCEDURE d.p",
		"XA START 'a';" + insert + "XA END 'a'; XA PREPARE 'a'; XA COMMIT 'a'",
		"XA START 'b';" + insert + "XA END 'b'; XA PREPARE 'b'; XA ROLLBACK 'b'",
		"XA START 'c';" + insert + "XA END 'c'; XA COMMIT 'c' ONE PHASE",
		"FLUSH BINARY LOGS; FLUSH BINARY LOGS",
	}
	if r.source.series >= 80 {
		kinds = append(kinds, "SET binlog_transaction_compression = ON; INSERT INTO d.t VALUES (REPEAT('z', 99999))")
		kinds = append(kinds, "CREATE TABLE d.c SELECT 1 AS v; DROP TABLE d.c")
	}
	if r.source.series >= 84 && r.gtidMode == "ON" {
		kinds = append(kinds, "SET gtid_next = 'AUTOMATIC:blue';"+insert)
	}
	for _, checksum := range []string{"CRC32", "NONE", "CRC32"} {
		r.source.exec(t, "SET GLOBAL binlog_checksum = "+checksum)
		for _, statements := range kinds {
			r.source.exec(t, statements)
		}
		r.awaitEqual(t)
		if checksum == "NONE" {
			r.awaitHeartbeat(t)
			r.follow(t)
		}
	}
	end := r.source.position(t)
	r.await(t, "the source's position", func() bool { return r.feed.Status().Source.Position == end })
	if status := r.awaitState(t, Streaming); status.LastError.State != "" && status.LastError.State != NoFollower {
		t.Errorf("the feed reports %v", status.LastError)
	}
}

func testLargeEvents(t *testing.T, r *rig) {
	r.source.exec(t, "INSERT INTO d.t VALUES (REPEAT('abc', 6 << 20))")
	probe := &heapProbe{}
	r.wrap = func(conn net.Conn) net.Conn { return hookedConn{conn, probe.sample} }
	r.follow(t)
	r.awaitEqual(t)
	if peak := probe.peak.Load(); peak == 0 || peak > 12<<20 {
		t.Errorf("the heap had %d bytes while an event of 18 MiB was sent", peak)
	}
}

// heapProbe measures the live heap after every 8 MiB.
type heapProbe struct{ written, peak atomic.Uint64 }

func (p *heapProbe) sample(size int) error {
	if p.written.Add(uint64(size)) > 8<<20 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		p.written.Store(0)
		p.peak.Store(max(p.peak.Load(), stats.HeapAlloc))
	}
	return nil
}

type hookedConn struct {
	net.Conn
	beforeWrite func(size int) error
}

func (c hookedConn) Write(p []byte) (int, error) {
	if err := c.beforeWrite(len(p)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

func testBrokenConnections(t *testing.T, r *rig) {
	rows := strings.Repeat("INSERT INTO d.t VALUES (REPEAT(UUID(), 100));", 10)
	r.source.exec(t, strings.Repeat("BEGIN;"+rows+"COMMIT;", 30))
	r.wrap = func(conn net.Conn) net.Conn {
		left := 200_000
		return hookedConn{conn, func(size int) error {
			if left -= size; left < 0 {
				return net.ErrClosed
			}
			return nil
		}}
	}
	r.follow(t)
	r.awaitEqual(t)
}

func testPause(t *testing.T, r *rig) {
	r.source.exec(t, strings.Repeat(insert, 5))
	r.serve(t)
	r.feed.PauseAt(gtid.Set{})
	r.follower.exec(t, "START REPLICA")
	for _, set := range []gtid.Set{{}, r.gtids(t, "1-2"), r.gtids(t, "1-5")} {
		r.feed.PauseAt(set)
		if sent := r.awaitState(t, Paused).Sent; !sent.Equal(set) {
			t.Fatalf("the feed paused at %s, want %s", sent, set)
		}
		r.await(t, "the applier", func() bool { return r.follower.executed(t).Equal(set) })
	}
	r.source.exec(t, insert)
	r.awaitHeartbeat(t)
	r.expectSent(t, r.gtids(t, "1-5"))
	r.feed.Resume()
	r.awaitEqual(t)
}

func testWindow(t *testing.T, r *rig) {
	r.source.exec(t, strings.Repeat(insert, 3))
	r.config.Window = 1
	r.serve(t)
	r.follower.exec(t, "START REPLICA")
	for _, numbers := range []string{"1", "1-2", "1-3"} {
		set := r.gtids(t, numbers)
		r.await(t, "the applier", func() bool { return r.follower.executed(t).Contains(set) })
		r.awaitHeartbeat(t)
		r.expectSent(t, set)
		r.feed.Applied(set)
	}
}

func commitAs(id gtid.Set, statements string) string {
	return fmt.Sprintf("SET gtid_next = '%s'; BEGIN; %s COMMIT", id, statements)
}

func testDiverged(t *testing.T, r *rig) {
	extra := r.gtids(t, "3")
	r.source.exec(t, insert)
	r.follower.exec(t, commitAs(extra, insert))
	r.follow(t)
	if cause := r.awaitState(t, Diverged).LastError.Cause; !strings.Contains(cause, extra.String()) {
		t.Errorf("the cause %q does not name %s", cause, extra)
	}
	// The source now uses that GTID for another transaction.
	r.source.exec(t, strings.Repeat(insert, 3))
	end := r.source.position(t)
	r.await(t, "another attempt", func() bool {
		status := r.feed.Status()
		return status.Source.Position == end && status.LastErrorAt.After(status.Source.At)
	})
	r.awaitState(t, Diverged)
	r.expectSent(t, extra)
}

func testLocal(t *testing.T, r *rig) {
	var local atomic.Pointer[gtid.Set]
	local.Store(&gtid.Set{})
	r.config.Local = func(gtid.Set) gtid.Set { return *local.Load() }
	noOp := gtid.MustParse(otherUUID + ":1")
	if r.follower.series >= 84 {
		noOp = gtid.MustParse(otherUUID + ":noop:1")
	}
	r.follower.exec(t, commitAs(noOp, ""))
	r.follow(t)
	r.awaitState(t, Diverged)
	local.Store(&noOp)
	r.awaitEqual(t)
}

// purge retries, because the source keeps a file until the dump thread of a closed connection has exited.
func (r *rig) purge(t *testing.T) {
	t.Helper()
	file := r.source.position(t).File
	r.await(t, "the purge", func() bool {
		r.source.exec(t, "PURGE BINARY LOGS TO '"+file+"'")
		return r.source.row(t, "SHOW BINARY LOGS")[0] == file
	})
}

func testPurged(t *testing.T, r *rig) {
	r.source.exec(t, insert+"FLUSH BINARY LOGS;"+insert)
	r.serve(t)
	r.purge(t)
	r.follow(t)
	r.awaitState(t, BinlogsPurged)
	r.expectSent(t, gtid.Set{})
	if r.gtidMode == "ON" && r.source.series >= 80 {
		// Loading a dump file creates a gap without an error on the connection.
		r.reset(t, "ON")
		r.follow(t)
		r.awaitEqual(t)
		r.source.exec(t, "SET GLOBAL gtid_purged = '+"+otherUUID+":1'")
		r.awaitState(t, BinlogsPurged)
	}
}

func testCheckpoints(t *testing.T, r *rig) {
	value := func(n int) string { return fmt.Sprintf("INSERT INTO d.t VALUES (%d);", n) }
	r.source.exec(t, value(1)+"FLUSH BINARY LOGS;"+value(2)+value(3)+value(4))
	r.follower.exec(t, commitAs(r.gtids(t, "3"), value(3)))
	r.follow(t)
	r.awaitEqual(t)
	r.purge(t)

	// A new feed serves a follower that is behind the newest checkpoint and has a gap.
	r.config.Numbering = &Numbering{UUID: importUUID, Checkpoints: r.feed.Status().Checkpoints}
	r.follower.exec(t, "STOP REPLICA; RESET REPLICA; TRUNCATE d.t; RESET BINARY LOGS AND GTIDS")
	r.follower.exec(t, commitAs(r.gtids(t, "1"), value(1)))
	r.follower.exec(t, commitAs(r.gtids(t, "4"), value(4)))
	r.follow(t)
	r.awaitEqual(t)
	r.source.setGTIDMode(t, "ON")
	r.awaitEqual(t)
	r.expectSent(t, r.gtids(t, "1-7"))
}

func testChangedSource(t *testing.T, r *rig) {
	r.source.exec(t, insert)
	valid, start := r.config, r.config.Numbering.Checkpoints[0].Position
	from := func(c Checkpoint) *Numbering { return &Numbering{UUID: importUUID, Checkpoints: []Checkpoint{c}} }
	shifted := func(by int64) Checkpoint {
		return Checkpoint{Position: binlog.Position{File: start.File, Offset: start.Offset + by}}
	}
	for _, c := range []struct {
		uuid      string
		numbering *Numbering
		want      State
	}{
		{otherUUID, valid.Numbering, SourceChanged},
		{valid.Source.UUID, from(shifted(1 << 20)), SourceChanged},
		{valid.Source.UUID, from(Checkpoint{Position: start, FileCreated: 1}), SourceChanged},
		{valid.Source.UUID, from(shifted(1)), BinlogsUnreadable},
		{valid.Source.UUID, nil, SourceUnsupported},
	} {
		r.config.Source.UUID, r.config.Numbering = c.uuid, c.numbering
		r.follow(t)
		r.awaitState(t, c.want)
		r.expectSent(t, gtid.Set{})
	}
}

// The source restarts with GTIDs, and the numbering continues.
func testSourceCrash(t *testing.T, r *rig) {
	r.follow(t)
	r.awaitEqual(t)
	r.source.Kill(t)
	restart := sync.OnceFunc(r.source.start)
	defer restart()
	r.awaitState(t, SourceUnreachable)
	r.awaitHeartbeat(t)
	restart()
	r.awaitEqual(t)
	r.awaitState(t, Streaming)
}

func testDamage(t *testing.T, r *rig) {
	r.source.exec(t, "BEGIN;"+insert+"INSERT INTO d.t VALUES (REPEAT('a', 500000)); COMMIT")
	end := r.source.position(t)
	file, err := os.OpenFile(filepath.Join(r.source.data, end.File), os.O_WRONLY, 0)
	must(t, err)
	defer func() { _ = file.Close() }()
	_, err = file.WriteAt([]byte("b"), end.Offset-1000)
	must(t, err)
	r.follow(t)
	r.await(t, "the error", func() bool { return r.feed.Status().LastError.State == BinlogsUnreadable })
	r.expectSent(t, gtid.Set{})
	_, err = file.WriteAt([]byte("a"), end.Offset-1000)
	must(t, err)
	r.awaitEqual(t)
}

func testUncommitted(t *testing.T, r *rig) {
	const release = "SET GLOBAL rpl_semi_sync_source_enabled = OFF"
	r.follower.exec(t, "SET GLOBAL rpl_semi_sync_replica_enabled = ON")
	defer r.follower.exec(t, "SET GLOBAL rpl_semi_sync_replica_enabled = OFF")
	r.source.exec(t, "SET GLOBAL rpl_semi_sync_source_timeout = 3600000, GLOBAL rpl_semi_sync_source_enabled = ON")
	defer r.source.exec(t, release)
	committed := make(chan error, 1)
	go func() {
		_, err := r.source.db.Exec(insert)
		committed <- err
	}()
	r.follow(t)
	waits := func() bool { return r.source.row(t, "SHOW STATUS LIKE 'Rpl_semi_sync_source_wait_sessions'")[1] == "1" }
	r.await(t, "a waiting commit", waits)
	r.awaitState(t, Streaming)
	r.awaitHeartbeat(t)
	r.awaitHeartbeat(t)
	r.expectSent(t, gtid.Set{})
	if !waits() || r.follower.row(t, "SHOW STATUS LIKE 'Rpl_semi_sync_replica_status'")[1] != "OFF" {
		t.Error("the feed takes part in semi-synchronous replication")
	}
	r.source.exec(t, release)
	must(t, <-committed)
	r.awaitEqual(t)
}

func testSourceLogin(t *testing.T, r *rig) {
	const both = "REPLICATION SLAVE, REPLICATION CLIENT"
	type login struct {
		plugin, password, privileges string
		tls                          *tls.Config
		want                         State
	}
	cases := []login{
		{"", "another", both, nil, AccessDenied},
		{"", password, "REPLICATION SLAVE", nil, AccessDenied},
		{"", password, "REPLICATION CLIENT", nil, AccessDenied},
		{"", password, both, &tls.Config{}, SourceUnreachable},
	}
	// The build of 5.7 creates no certificate or key.
	if r.source.series >= 80 {
		cases = append(cases, login{"WITH sha256_password", password, both, nil, Streaming},
			login{"", password, both, &tls.Config{InsecureSkipVerify: true}, Streaming})
	}
	for _, c := range cases {
		r.source.exec(t, fmt.Sprintf(`SET sql_log_bin = 0; DROP USER IF EXISTS u; CREATE USER u IDENTIFIED %s BY '%s';
GRANT %s ON *.* TO u`, c.plugin, c.password, c.privileges))
		r.config.Source.User, r.config.Source.TLS = "u", c.tls
		r.follow(t)
		if text := fmt.Sprintf("%+v %+v", r.awaitState(t, c.want), r.config); strings.Contains(text, password) {
			t.Errorf("the password is in %s", text)
		}
	}
}

func testFollowerLogin(t *testing.T, r *rig) {
	strict := r.serverTLS
	defer func() { r.serverTLS = strict }()
	lax, err := strict.GetConfigForClient(nil)
	must(t, err)
	lax.ClientAuth, lax.VerifyConnection = tls.VerifyClientCertIfGiven, nil
	for _, r.serverTLS = range []*tls.Config{strict, lax} {
		r.serve(t)
		for name, login := range map[string]protocol.Login{
			"no TLS":         {User: User},
			"no certificate": {User: User, TLS: &tls.Config{InsecureSkipVerify: true}},
			"another user":   {User: User + "2", TLS: r.clientTLS},
		} {
			login.Address = r.address()
			if _, err := protocol.Dial(t.Context(), login); err == nil {
				t.Errorf("a client with %s was admitted", name)
			}
		}
	}
}

func testDeadFollowers(t *testing.T, r *rig) {
	r.source.exec(t, "INSERT INTO d.t VALUES (REPEAT('a', 8 << 20))") // more than a socket buffers
	r.serve(t)
	for range maxFollowers {
		dead, err := protocol.Dial(t.Context(), protocol.Login{Address: r.address(), User: User, TLS: r.clientTLS})
		must(t, err)
		t.Cleanup(dead.Close)
		must(t, dead.DumpByGTID(0, new(binlog.GTIDs).Encode()))
		_, err = dead.Events().Read(make([]byte, 1))
		must(t, err)
	}
	r.follower.exec(t, "START REPLICA")
	r.awaitEqual(t)
	r.follower.exec(t, "STOP REPLICA")
	r.awaitState(t, NoFollower)
}
