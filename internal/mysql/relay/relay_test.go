// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
)

func TestRelay(t *testing.T) {
	t.Parallel()
	s := startServer(t)
	for name, test := range map[string]func(*testing.T, *legacy.Server){
		"logins end as they do directly":                   logins,
		"a login has limits":                               loginLimits,
		"a user is changed after a move":                   changeUser,
		"an idle session ends with either side":            eitherSideEnds,
		"a file and the types of parameters pass":          driverFeatures,
		"no transaction fails or is doubled":               ledger,
		"a cancel hits only its own session":               cancel,
		"what cannot move is closed with its cause":        causes,
		"a lock is waited for":                             gracePeriod,
		"a transaction that outlasts a drain is counted":   outlastsDrain,
		"a stop closes sessions between transactions":      stopsBetweenTransactions,
		"a held connection ends with its client":           abandonedConnections,
		"a parked session waits for a free connection":     waitsForAConnection,
		"state that does not fit closes only its session":  stateIsLimited,
		"an aborted drain returns the sessions":            abortedDrain,
		"a failure during a move closes the session":       failureDuringMove,
		"a session keeps the settings of its first server": keepsSettings,
	} {
		t.Run(name, func(t *testing.T) { test(t, s) })
	}
}

func logins(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	s.Exec(t, `CREATE USER good IDENTIFIED BY 'p'; CREATE USER none_set; CREATE USER expired IDENTIFIED BY 'p' PASSWORD EXPIRE;
		CREATE USER locked IDENTIFIED BY 'p' ACCOUNT LOCK; CREATE USER secure IDENTIFIED BY 'p' REQUIRE SSL;
		CREATE USER old IDENTIFIED WITH sha256_password BY 'p'; CREATE USER revoked IDENTIFIED BY 'p'`)
	must(t, r.front.open(t, "revoked:p", "").Ping())
	s.Exec(t, "ALTER USER revoked IDENTIFIED BY 'q'")
	for _, options := range []string{"", "?tls=skip-verify", "secret"} {
		for account, want := range map[string]bool{
			"good:p": true, "good:wrong": false, "good": false, "none_set": true, "none_set:p": false, "expired:p": false, "locked:p": false,
			"secure:p": options != "", "old:p": true, "old:wrong": false, "revoked:p": false,
		} {
			s.Exec(t, "FLUSH PRIVILEGES") // empties the cache of passwords
			uncached, cached := r.front.open(t, account, options).Ping(), r.front.open(t, account, options).Ping()
			direct := r.current.open(t, account, options).Ping()
			if got := fmt.Sprint(direct); fmt.Sprint(uncached) != got || fmt.Sprint(cached) != got || (direct == nil) != (want && options != "secret") {
				t.Errorf("%s/%s: %v, then %v, and directly %v", account, options, uncached, cached, direct)
			}
		}
	}
}

func expectError(t *testing.T, err error, number uint16) {
	t.Helper()
	if answer, _ := errors.AsType[protocol.ServerError](err); answer.Number != number {
		t.Errorf("the error is %v, want %d", err, number)
	}
}

func loginLimits(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s, func(c *Config) {
		c.Memory, c.LoginTimeout, c.HoldTimeout = NewMemory(1), time.Second, 500*time.Millisecond
		c.AdmitTimeout = func() time.Duration { return 500 * time.Millisecond }
	})
	for want, packet := range map[uint16][]byte{errorTimeout: nil, errorTooLarge: {1, 0, 0xf0, 1}, errorBadHandshake: {1, 0, 0, 1, 'x'}} {
		b, err := dial(t.Context(), r.front)
		must(t, err)
		limit(b.Stream, waitTimeout)
		_, err = b.Socket().Write(packet)
		must(t, err)
		_, err = b.receive()
		expectError(t, err, want)
		eventually(t, "the session has ended", func() bool { return r.count() == 0 })
	}
	c := r.front.logIn(t, basic)
	_, err := dial(t.Context(), r.front)
	expectError(t, err, errorTooManyConnections)
	c.close()
	eventually(t, "the session has ended", func() bool { return r.count() == 0 })
	r.SetTargets()
	_, err = dial(t.Context(), r.front)
	expectError(t, err, errorShutdown)
}

func abandonedConnections(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	r.SetTargets()
	socket, _, err := r.front.Dial(t.Context())
	must(t, err)
	eventually(t, "the connection is held", func() bool { return r.Sessions() == 1 })
	must(t, socket.Close())
	eventually(t, "the session has ended", func() bool { return r.Sessions() == 0 })
	if len(r.closed) > 0 {
		t.Errorf("it is counted as %s", <-r.closed)
	}
}

// waitsForAConnection: another client has taken the only one that the account may have.
func waitsForAConnection(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	eventually(t, "earlier sessions have ended", func() bool {
		return s.Value(t, "SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_USER = 'app'") == "0"
	})
	c := r.front.logIn(t, basic)
	r.drain(t.Context())
	s.Exec(t, "ALTER USER app WITH MAX_USER_CONNECTIONS 1")
	defer s.Exec(t, "ALTER USER app WITH MAX_USER_CONNECTIONS 0")
	const aborted = "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Aborted_connects'"
	other, before := r.current.logIn(t, basic), s.Value(t, aborted)
	r.SetTargets(r.next)
	eventually(t, "the server has refused the session", func() bool { return s.Value(t, aborted) != before })
	other.close()
	c.expect("SELECT 1", "[1]")
}

// stateIsLimited has room for the state of one of each pair of sessions.
func stateIsLimited(t *testing.T, s *legacy.Server) {
	t.Helper()
	for cause, command := range map[Cause]string{
		CauseUserVariable: "\x03SET @v = REPEAT('x', 100000)", CauseStatement: "\x16DO '" + strings.Repeat("x", 600_000) + "'",
	} {
		memory := NewMemory(10)
		r := startRouter(t, s, func(c *Config) { c.Memory = memory })
		pair := []client{r.front.logIn(t, basic), r.front.logIn(t, basic)}
		for _, c := range pair {
			_, err := c.call(command[0], []byte(command[1:]))
			must(t, errors.Join(err, c.run("DO 1")))
		}
		r.switchOver()
		if r.expectClosed(cause); (pair[0].run("DO 1") == nil) == (pair[1].run("DO 1") == nil) {
			t.Errorf("%s: not exactly one session has moved", string(cause))
		}
		pair[0].close()
		pair[1].close()
		eventually(t, "the memory is free", func() bool {
			memory.mu.Lock()
			defer memory.mu.Unlock()
			return memory.sessions == 0 && memory.state == 0
		})
	}
}

func changeUser(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	s.Exec(t, "CREATE USER second IDENTIFIED BY 'p'; GRANT ALL ON b.* TO second")
	c := r.front.logIn(t, basic|protocol.WithTLS)
	r.switchOver()
	hello, auth := protocol.Hello{Capabilities: c.capabilities, User: "second", Database: "b", Collation: 8}, protocol.Authentication{Password: "p", Encrypted: true}
	request := hello.EncodeChangeUser()
	for c.Sequence = 0; ; {
		must(t, c.Send(request))
		packet, err := c.receive()
		if must(t, err); packet[0] == protocol.ReplyOK {
			break
		}
		request, err = auth.Respond(packet)
		must(t, err)
	}
	r.switchOver()
	c.expect("SELECT CURRENT_USER(), DATABASE(), @@character_set_client", "[second@% b latin1]")
}

func eitherSideEnds(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	idle := r.front.logIn(t, basic)
	idle.exec("SET wait_timeout = 1")
	_, err := idle.receive()
	expectError(t, err, 4031)

	busy := r.front.logIn(t, basic)
	busy.Sequence = 0
	must(t, busy.Send([]byte("\x03DO SLEEP(1000)")))
	const sleeping = "SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_STATE = 'User sleep'"
	eventually(t, "the statement runs", func() bool { return s.Value(t, sleeping) == "1" })
	busy.close()
	eventually(t, "the server notices that the client has left", func() bool { return s.Value(t, sleeping) == "0" })
}

func driverFeatures(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	conn, err := r.front.open(t, "app:"+password, "a?tls=skip-verify&maxAllowedPacket=1000000").Conn(t.Context())
	must(t, err)
	s.Exec(t, "CREATE TABLE a.loaded (n INT)")
	mysql.RegisterReaderHandler("numbers", func() io.Reader { return strings.NewReader(strings.Repeat("1\n", 100_000)) })
	_, err = conn.ExecContext(t.Context(), "LOAD DATA LOCAL INFILE 'Reader::numbers' INTO TABLE loaded")
	must(t, err)
	const parameters = 9000 // their types are longer than a head
	statement, err := conn.PrepareContext(t.Context(), "SELECT COUNT(*) + LENGTH(?) FROM loaded WHERE n IN (?"+strings.Repeat(",?", parameters-1)+")")
	must(t, err)
	defer func() { _ = statement.Close() }()
	for range 2 {
		var got int
		arguments := append([]any{strings.Repeat("x", 3_000_000)}, slices.Repeat([]any{1}, parameters)...) // the first is sent in pieces
		if must(t, statement.QueryRowContext(t.Context(), arguments...).Scan(&got)); got != 3_100_000 {
			t.Errorf("the result is %d", got)
		}
		r.switchOver()
	}
}

// transfer is a transaction of some drivers' kind: it sets its isolation level first, and prepares each statement.
func transfer(ctx context.Context, conn *sql.Conn, id int64) error {
	tx, err := conn.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "INSERT INTO ledger VALUES (?)", id)
	return errors.Join(err, tx.Commit())
}

// startLoad runs transfers in sessions that never reconnect. The result stops it, and returns their number and the
// longest.
func (r *router) startLoad(clients int) (stop func() (int64, time.Duration)) {
	db, longest := r.front.open(r.t, "app:"+password, "a?tls=skip-verify"), make([]time.Duration, clients)
	var count atomic.Int64
	var stopped atomic.Bool
	var group sync.WaitGroup
	for i := range clients {
		conn, err := db.Conn(r.t.Context())
		must(r.t, err)
		group.Go(func() {
			defer func() { _ = conn.Close() }()
			for !stopped.Load() {
				began := time.Now()
				if err := transfer(r.t.Context(), conn, count.Add(1)); err != nil {
					r.t.Errorf("a transfer failed: %v", err)
					return
				}
				longest[i] = max(longest[i], time.Since(began))
			}
		})
	}
	return func() (int64, time.Duration) {
		stopped.Store(true)
		group.Wait()
		return count.Load(), slices.Max(longest)
	}
}

func ledger(t *testing.T, s *legacy.Server) {
	t.Helper()
	const clients, switchovers = 8, 10
	r := startRouter(t, s)
	s.Exec(t, "CREATE TABLE a.ledger (id INT)")
	stop := r.startLoad(clients)
	for i := range int64(switchovers) {
		r.switchOver()
		eventually(t, "all sessions have moved", func() bool { return r.moved.Load() == (i+1)*clients || t.Failed() })
	}
	count, _ := stop()
	if got := s.Value(t, "SELECT CONCAT(COUNT(*), ' ', COUNT(DISTINCT id)) FROM a.ledger"); got != fmt.Sprint(count, count) {
		t.Errorf("the ledger has %s rows and IDs, want %d", got, count)
	}
}

func cancel(t *testing.T, s *legacy.Server) {
	t.Helper()
	r, other := startRouter(t, s), startRouter(t, s)
	other.current.from = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}
	victim := r.front.logIn(t, basic)
	r.switchOver()
	for _, through := range []*router{r, other} {
		killer, ended := through.front.logIn(t, basic|protocol.QueryAttributes), make(chan struct{})
		go func() {
			defer close(ended)
			victim.expect("SELECT SLEEP(1000)", "[1]")
		}()
		eventually(t, "the statement runs", func() bool {
			return s.Value(t, "SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_STATE = 'User sleep'") == "1"
		})
		expectError(t, killer.run(fmt.Sprint("KILL QUERY ", victim.greeting.ID^1)), 1094)
		killer.exec(fmt.Sprint("/* driver */ KILL QUERY ", victim.greeting.ID))
		<-ended
	}
}

func causes(t *testing.T, s *legacy.Server) {
	t.Helper()
	s.Exec(t, "CREATE TABLE a.held (n INT); CREATE TABLE a.dropped (n INT); INSERT INTO a.held VALUES (1), (2)")
	query := func(statements ...string) func(client) { return func(c client) { c.exec(statements...) } }
	prepare := func(c client, text string) {
		_, err := c.call(protocol.CommandPrepare, []byte(text))
		must(t, err)
	}
	for _, test := range []struct {
		cause  Cause
		before func(client)
		// next, unless it is empty, is the command after the move.
		next string
	}{
		{CauseLock, query("DO GET_LOCK('l', 0)"), ""},
		{CauseLock, query("LOCK TABLES held READ"), ""},
		{CauseLock, query("HANDLER held OPEN"), ""},
		{CauseTemporaryTable, query("CREATE TEMPORARY TABLE brief (n INT)"), ""},
		{CauseStatement, query("PREPARE s FROM 'DO 1'"), ""},
		{CauseUserVariable, query("SET @`é` = 1"), ""},
		{CauseConnectionID, query("SELECT CONNECTION_ID()"), ""},
		{CauseRandomSeed, query("SET rand_seed1 = 1"), ""},
		{CausePreviousResults, query("UPDATE held SET n = n + 2"), "\x03\x00\x01SELECT '" + strings.Repeat("x", 3*protocol.HeadSize) + "', ROW_COUNT()"},
		{CausePreviousResults, query("DO 1 / 0"), "\x03\x00\x01SHOW WARNINGS"},
		{CauseStatement, func(c client) { prepare(c, "SELECT * FROM dropped"); c.exec("DROP TABLE dropped") }, "\x17\x01\x00\x00\x00\x00\x01\x00\x00\x00"},
		{CauseStatement, func(c client) { prepare(c, "SELECT '1' || '2'"); c.exec("SET sql_mode = 'PIPES_AS_CONCAT'") }, ""},
		{CauseStatement, func(c client) {
			for id := range byte(2 * maxStatementText / maxTypes) {
				prepare(c, "DO 1")
				named := protocol.AppendText([]byte{id + 1, 0, 0, 0, 8, 1, 0, 0, 0, 1, 1, 1, 6, 0}, strings.Repeat("n", maxTypes-100))
				_, err := c.call(protocol.CommandExecute, named)
				must(t, err)
			}
		}, ""},
		{CauseCursor, func(c client) {
			prepare(c, "SELECT * FROM held")
			_, err := c.call(protocol.CommandExecute, []byte("\x01\x00\x00\x00\x01\x01\x00\x00\x00"))
			must(t, err)
		}, ""},
		{CauseLogin, func(client) { s.Exec(t, "ALTER USER app ACCOUNT LOCK") }, ""},
	} {
		r := startRouter(t, s)
		c := r.front.logIn(t, basic|protocol.QueryAttributes)
		test.before(c)
		if r.switchOver(); test.next != "" {
			_, err := c.call(test.next[0], []byte(test.next[1:]))
			expectError(t, err, errorShutdown)
		}
		if r.expectClosed(test.cause); test.next == "" {
			_, err := c.receive()
			expectError(t, err, errorShutdown)
		}
	}
	s.Exec(t, "ALTER USER app ACCOUNT UNLOCK")
}

func gracePeriod(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s, func(c *Config) { c.GracePeriod = waitTimeout })
	c := r.front.logIn(t, basic)
	c.exec("DO GET_LOCK('gracePeriod', 0)", "CREATE TEMPORARY TABLE brief (n INT)")
	finish := r.beginDrain()
	c.expect("SELECT RELEASE_LOCK('gracePeriod')", "[1]")
	c.exec("DROP TEMPORARY TABLE brief")
	finish()
	c.expect("SELECT IS_FREE_LOCK('gracePeriod')", "[1]")
}

func abortedDrain(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	idle, busy := r.front.logIn(t, basic), r.front.logIn(t, basic)
	idle.exec("SET @x = 1")
	busy.exec("BEGIN")
	ctx, abort := context.WithCancel(t.Context())
	var draining sync.WaitGroup
	draining.Go(func() { r.drain(ctx) })
	eventually(t, "the idle session is parked", func() bool { return r.load() == 1 })
	abort()
	draining.Wait()
	r.SetTargets(r.current)
	busy.exec("COMMIT", "DO 1")
	if idle.expect("SELECT @x", "[1]"); r.moved.Load() != 1 {
		t.Errorf("%d sessions have moved, want the idle one", r.moved.Load())
	}
	r.Disconnect(r.current)
	r.expectClosed(CauseFailure)
}

// outlastsDrain: the drain settles beside a transaction, which its server then ends.
func outlastsDrain(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	c := r.front.logIn(t, basic)
	c.exec("BEGIN")
	r.Drain(t.Context(), r.current, holdingAfter(func() { r.SetTargets() }, func() {
		s.Exec(t, fmt.Sprint("KILL ", r.serverIDOn(r.current, c.greeting.ID)))
	}))
	r.expectClosed(CauseDeadline)
}

func stopsBetweenTransactions(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	idle, busy := r.front.logIn(t, basic), r.front.logIn(t, basic)
	busy.exec("BEGIN")
	var stopping sync.WaitGroup
	stopping.Go(func() { r.Stop(t.Context(), 0) })
	r.expectClosed(CauseStopping)
	busy.exec("DO 1", "COMMIT")
	if stopping.Wait(); idle.run("DO 1") == nil || busy.run("DO 1") == nil {
		t.Error("a session has survived")
	}
}

func failureDuringMove(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	c := r.front.logIn(t, basic)
	c.exec("SET TRANSACTION READ ONLY")
	id, calls := r.serverIDOn(r.current, c.greeting.ID), 0
	r.current.beforeInspect = func() {
		if calls++; calls == 2 { // the state has been read
			s.Exec(t, fmt.Sprint("KILL ", id))
			eventually(t, "the session has ended", func() bool {
				return s.Value(t, "SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_ID = ?", id) == "0"
			})
		}
	}
	r.switchOver()
	if r.expectClosed(CauseUnknown); c.run("DO 1") == nil {
		t.Error("the session has survived")
	}
}

func keepsSettings(t *testing.T, s *legacy.Server) {
	t.Helper()
	r := startRouter(t, s)
	c := r.front.logIn(t, basic)
	c.exec("SET div_precision_increment = 4") // the default
	s.Exec(t, "SET GLOBAL max_allowed_packet = 1000 * 1024 * 1024")
	r.current.beforeInspect = sync.OnceFunc(func() { s.Exec(t, "SET GLOBAL div_precision_increment = 2") })
	r.switchOver()
	c.expect("SELECT 1 / 3", "[0.3333]")
	s.Exec(t, "SET GLOBAL div_precision_increment = DEFAULT")
}

// It is not parallel, because it counts the allocations of the process.
func TestLargePacketsPassInBoundedMemory(t *testing.T) {
	c := startRouter(t, startServer(t)).front.logIn(t, basic|protocol.DeprecateEOF)
	chunk := bytes.Repeat([]byte{'0'}, protocol.MaxPayload)
	before := largeAllocations()
	// The statement fills two packets exactly, so an empty one follows.
	const start, end = "\x03SELECT '", "' AS v"
	for _, part := range [][]byte{
		[]byte("\xff\xff\xff\x00" + start), chunk[len(start):], []byte("\xff\xff\xff\x01"), chunk[len(end):], []byte(end + "\x00\x00\x00\x02"),
	} {
		_, err := c.Socket().Write(part)
		must(t, err)
	}
	var sizes []int
	for size := protocol.MaxPayload; len(sizes) < 5 || size == protocol.MaxPayload; sizes = append(sizes, size) {
		var err error
		size, err = c.Next()
		for left := size; err == nil && left > 0; left -= protocol.HeadSize {
			_, err = c.Take(protocol.HeadSize)
		}
		must(t, err)
	}
	const lengthSize = 9
	if want := []int{protocol.MaxPayload, protocol.MaxPayload - len(start+end) + lengthSize}; !slices.Equal(sizes[2:4], want) {
		t.Errorf("the packets have %d bytes, want a row of %d", sizes, want)
	}
	c.expect("SELECT 1", "[1]")
	if count := largeAllocations() - before; count > 0 {
		t.Errorf("%d objects of more than 32 KiB were allocated", count)
	}
}

func largeAllocations() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs-by-size:bytes"}}
	metrics.Read(sample)
	counts := sample[0].Value.Float64Histogram().Counts
	return counts[len(counts)-1]
}
