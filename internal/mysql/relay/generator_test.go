// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"encoding/binary"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

var seeds = flag.Uint64("seeds", 20, "number of sessions that the generator moves")

// Each pattern has alternatives in braces. The statements of a line are as likely as those of another.
var patterns = []string{
	"SET @{x|Y|z.1} = {1|-5|18446744073709551615|1.50|-0.0|1e300|0.1e0|'text'|''|NULL|x'ff00'|_latin1 x'e9'|'é' COLLATE utf8mb4_bin|CAST(7 AS DECIMAL)|CAST(NULL AS SIGNED)|JSON_ARRAY(1)|CAST('2020-01-01' AS DATE)}",
	"SELECT @x, @y, @z.1, COLLATION(@x), @x / 3, @y = 'TEXT'",
	"SET {sql_mode = ''|sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES'|sql_mode = DEFAULT|time_zone = '+09:00'|div_precision_increment = 9|lc_time_names = de_DE|lc_messages = fr_FR}",
	"SET {NAMES latin1|NAMES utf8mb4 COLLATE utf8mb4_bin|NAMES binary|character_set_results = NULL|character_set_results = utf16|collation_connection = latin1_bin}",
	"SET {autocommit = 0|autocommit = 1|sql_select_limit = 0|sql_select_limit = DEFAULT|foreign_key_checks = 0|auto_increment_increment = 3|insert_id = 900|timestamp = 1000.5|timestamp = DEFAULT|long_query_time = 0.25|optimizer_switch = 'mrr=off'|max_error_count = 0|sql_safe_updates = 1}",
	"SET {|SESSION} TRANSACTION {ISOLATION LEVEL READ COMMITTED|ISOLATION LEVEL SERIALIZABLE|READ ONLY|READ WRITE}",
	"{SET @@transaction_isolation = 'READ-COMMITTED'|SET @@transaction_read_only = 1|SET transaction_read_only = 0}",
	"SELECT @@sql_mode, @@time_zone, @@collation_connection, @@character_set_client, @@autocommit, @@transaction_isolation, @@long_query_time, @@optimizer_switch LIMIT 1",
	"SELECT 1 / 3, MONTHNAME('2020-03-01'), FROM_UNIXTIME(0), @@timestamp < 2000, DATABASE(), CURRENT_ROLE(), LAST_INSERT_ID(), \"quoted\"",
	"{BEGIN|COMMIT|COMMIT|ROLLBACK}",
	"{USE a|use `b`|/* c */ USE b;|USE missing|DO 1; USE b}",
	"{SET ROLE reader; USE a|SET ROLE NONE; USE b|SELECT * FROM secret.t}", // MySQL 8.0.32 loses privileges without the USE
	"INSERT INTO t (n) VALUES {(1)|(2), (3)|('x')|(1.5)}",
	"{UPDATE t SET n = n + 1 WHERE id > 0|DELETE FROM t WHERE id = 1|SELECT * FROM t|SELECT SQL_CALC_FOUND_ROWS * FROM t LIMIT 1|SELECT missing|nonsense|DO 1 / 0|CALL p()}",
	"{SELECT ROW_COUNT()|SELECT FOUND_ROWS()|SHOW WARNINGS|SELECT @@warning_count|SHOW COUNT(*) ERRORS|GET DIAGNOSTICS @x = NUMBER}",
	"{SELECT ROW_COUNT()|SELECT FOUND_ROWS()|DO LAST_INSERT_ID(77)|SELECT 1; SELECT 2}",
}

// rarePatterns keep a session from moving, or use what did.
var rarePatterns = []string{
	"{DO GET_LOCK('l', 0)|SELECT RELEASE_ALL_LOCKS()|LOCK TABLES t READ|UNLOCK TABLES|HANDLER t OPEN|HANDLER t READ NEXT}",
	"{CREATE TEMPORARY TABLE t (id INT, n INT)|DROP TEMPORARY TABLE t|PREPARE s FROM 'SELECT 1'|EXECUTE s|DEALLOCATE PREPARE s}",
	"{XA START 'x'|XA END 'x'; XA ROLLBACK 'x'|SET rand_seed1 = 1, rand_seed2 = 2}",
}

const preparedPatterns = "{SELECT ?, DATABASE()|SELECT id, n FROM t WHERE id > ?|INSERT INTO t (n) VALUES (?)|SELECT FOUND_ROWS(), ?|SET @x = ?|SELECT missing, ?|SELECT 'é' || ?}"

const schema = `DROP TABLE IF EXISTS %[1]s.t; CREATE TABLE %[1]s.t (id INT PRIMARY KEY AUTO_INCREMENT, n INT); INSERT INTO %[1]s.t (n) VALUES (%[2]d), (0);
	DROP PROCEDURE IF EXISTS %[1]s.p; CREATE PROCEDURE %[1]s.p() BEGIN SELECT %[2]d; SET @y = %[2]d; END`

func pick[T any](random *rand.Rand, list ...T) T { return list[random.IntN(len(list))] }

func expand(random *rand.Rand, pattern string) string {
	before, rest, found := strings.Cut(pattern, "{")
	if !found {
		return pattern
	}
	alternatives, rest, _ := strings.Cut(rest, "}")
	return before + pick(random, strings.Split(alternatives, "|")...) + expand(random, rest)
}

// twin is one of two sessions that get the same commands.
type twin struct {
	client

	statements []uint32
}

// send returns the packets of the reply, without the ID of a statement.
func (w *twin) send(command []byte) (packets []string, _ error) {
	r := newReply(command[0], w.capabilities)
	w.Sequence = 0
	if err := w.Send(command); err != nil {
		return nil, err
	}
	for !r.isOver() {
		packet, err := w.Receive(maxAnswer)
		before := r.phase
		if err == nil {
			err = r.next(len(packet), packet)
		}
		if err != nil {
			return packets, err
		} else if before == atPrepared && !r.failed {
			w.statements = append(w.statements, r.statement)
			clear(packet[1:5])
		} else if r.hasStatus && !r.failed && (r.isOver() || r.phase == atResult) {
			packet = w.withoutLeftovers(command[0], packet)
		}
		packets = append(packets, string(packet))
	}
	if len(packets) == 1 && strings.HasPrefix(packets[0], unknownStatement) { // the message has the ID, also in SHOW ERRORS
		_, err := w.query("DO 0")
		return []string{unknownStatement}, err
	}
	if r.failed && command[0] == protocol.CommandFetch && !strings.Contains(packets[0], "router") {
		_, err := w.query("DO 0")
		return []string{packets[0][:3]}, err
	}
	return packets, nil
}

// unknownStatement begins error 1243.
const unknownStatement = "\xff\xdb\x04"

// withoutLeftovers removes what an OK or EOF packet repeats from earlier commands; see ADR 0102.
func (w *twin) withoutLeftovers(command byte, packet []byte) []byte {
	const stateChanged = 0x40
	warnings := len(packet) - 4
	if len(packet) > 5 {
		warnings = 5
	}
	if command != protocol.CommandQuery && command != protocol.CommandExecute {
		clear(packet[warnings : warnings+2])
	}
	if database := regexp.MustCompile("\x00\x04\x01\x02\x01[ab]$").Find(packet); len(packet) == 7+len(database) && database != nil {
		packet[4] &^= stateChanged
		return packet[:7]
	}
	return packet
}

// generate returns a command for each twin.
func generate(random *rand.Rand, statements int) func(*twin) []byte {
	query := func(pattern string) func(*twin) []byte {
		text := expand(random, pattern)
		return func(w *twin) []byte { return append([]byte{protocol.CommandQuery}, w.queryArgument(text)...) }
	}
	fixed := func(command byte, argument string) func(*twin) []byte {
		return func(*twin) []byte { return append([]byte{command}, argument...) }
	}
	switch n := random.IntN(100); {
	case n < 2:
		return query(pick(random, rarePatterns...))
	case n < 7:
		return pick(random, fixed(protocol.CommandPing, ""), fixed(protocol.CommandInitDB, "b"), fixed(protocol.CommandInitDB, "a"),
			fixed(protocol.CommandSetOption, "\x01\x00"), fixed(protocol.CommandResetAll, ""))
	case n < 14:
		return fixed(protocol.CommandPrepare, expand(random, preparedPatterns))
	case n < 32 && statements > 0:
		return generateUse(random, random.IntN(statements))
	}
	return query(pick(random, patterns...))
}

// generateUse gives a statement a cursor always or never. MySQL 9.7 sends a malformed result if one had a cursor
// before.
func generateUse(random *rand.Rand, index int) func(*twin) []byte {
	const executions = 16
	n, hasTypes := random.IntN(executions+4), random.IntN(2) == 0
	return func(w *twin) []byte {
		head := func(command byte) []byte {
			return binary.LittleEndian.AppendUint32([]byte{command}, w.statements[index])
		}
		if n >= executions {
			return [][]byte{
				head(protocol.CommandClose), head(protocol.CommandReset), append(head(protocol.CommandFetch), 9, 0, 0, 0), append(head(protocol.CommandFetch), 1, 0, 0, 0),
			}[n-executions]
		}
		command, types := append(head(protocol.CommandExecute), map[bool]byte{true: 1}[index%4 == 3], 1, 0, 0, 0), []byte{1, 1, 0}
		if w.capabilities.Has(protocol.QueryAttributes) {
			command, types = append(command, 1), append(types, 0)
		}
		if !hasTypes {
			types = []byte{0}
		}
		return slices.Concat(command, []byte{0}, types, []byte{byte(n)})
	}
}

func TestMovedSessionAnswersAsAnUndisturbedOneOrIsClosed(t *testing.T) {
	t.Parallel()
	const commands = 80
	plain, behind := startServer(t), startServer(t)
	r, direct := startRouter(t, behind), instanceOf(t, plain)
	causes, compared := map[Cause]int{}, 0
	for seed := range *seeds {
		random, c := rand.New(rand.NewPCG(seed, 0)), basic
		for _, optional := range []protocol.Capabilities{
			protocol.WithTLS, protocol.DeprecateEOF, protocol.QueryAttributes, protocol.OptionalMetadata, protocol.SessionTracking,
		} {
			c |= pick(random, 0, optional)
		}
		for _, statements := range []string{fmt.Sprintf(schema, "a", 1), fmt.Sprintf(schema, "b", 2)} {
			plain.Exec(t, statements)
			behind.Exec(t, statements)
		}
		undisturbed, moved := &twin{client: direct.logIn(t, c)}, &twin{client: r.front.logIn(t, c)}
		var history []string
		for range commands {
			command := generate(random, len(moved.statements))
			var finish func()
			if random.IntN(5) == 0 {
				finish, history = r.beginBriefDrain(), append(history, "-- the drain begins")
			}
			if finish != nil && random.IntN(2) == 0 { // otherwise the command comes first, as a rule
				finish()
				finish, history = nil, append(history, "-- the drain has ended")
			}
			history = append(history, fmt.Sprintf("%q", command(moved)))
			want, err := undisturbed.send(command(undisturbed))
			if err != nil {
				t.Fatalf("seed %d, capabilities %x:\n%s\ngives %q and %v without the relay", seed, c, strings.Join(history, "\n"), want, err)
			}
			got, err := moved.send(command(moved))
			if finish != nil {
				finish()
			}
			if err != nil || len(got) == 1 && strings.Contains(got[0], "the router could not move") {
				causes[<-r.closed]++
				break
			} else if compared++; !slices.Equal(got, want) {
				t.Errorf("seed %d, capabilities %x:\n%s\ngives %q\nwant  %q", seed, c, strings.Join(history, "\n"), got, want)
				break
			}
		}
		undisturbed.close()
		moved.close()
		eventually(t, "the session has ended", func() bool { return r.count() == 0 })
		for len(r.closed) > 0 {
			causes[<-r.closed]++
		}
	}
	t.Logf("%d commands, %d moves, closed for %#v", compared, r.moved.Load(), causes)
	if r.moved.Load() < int64(*seeds) || causes[CauseRestore]+causes[CauseUnknown] > int(*seeds/10) {
		t.Error("too few sessions have moved")
	}
}

func (r *router) count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.sessions)
}

// load counts the sessions that are not parked.
func (r *router) load() (sum int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, n := range r.Relay.load {
		sum += n
	}
	return sum
}

// beginBriefDrain is beginDrain with the next instance as a target, and is aborted if the session is in a transaction.
func (r *router) beginBriefDrain() (finish func()) {
	ctx, cancel := context.WithCancel(r.t.Context())
	r.SetTargets(r.next)
	from, done := r.current, make(chan error, 1)
	go func() {
		r.Drain(ctx, from, holdingAfter(func() {}, func() {}))
		done <- ctx.Err()
	}()
	r.awaitAsked(from)
	time.AfterFunc(5*shortIdle, cancel) // a slow machine may take longer than this to ask
	return func() {
		defer cancel()
		if <-done == nil {
			r.current, r.next = r.next, r.current
		}
	}
}
