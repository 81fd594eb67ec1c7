// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/guard"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

// runGuard kills at most one query or connection.
func runGuard(ctx context.Context, conn *sql.Conn, s *store, log logr.Logger) error {
	settings := s.settings(time.Now())
	var verifying []int64
	s.update(func(h *history) { verifying = h.Guard.Verifying() })
	sessions, err := readSessions(ctx, conn, settings.Guard, verifying)
	if err != nil {
		return err
	}
	var (
		target guard.Target
		found  bool
	)
	s.update(func(h *history) { target, found = h.Guard.Decide(sessions, settings, time.Now()) })
	if !found {
		return nil
	}
	// KILL names a connection, not a statement, so check at the last moment that the session has not moved on.
	sessions, err = querySessions(ctx, conn, among([]int64{target.Connection}))
	if err != nil || !guard.Confirm(target, sessions, s.settings(time.Now()).Guard) {
		return err
	}
	statement := "KILL QUERY ?"
	if target.Rule == signals.IdleTransaction {
		statement = "KILL CONNECTION ?"
	}
	// A KILL that reports an error may still have had its effect, so it is recorded and verified like any other.
	s.update(func(h *history) {
		h.Guard.Killed(target, time.Now().Round(0))
		h.urgent = true
	})
	log.Info("The query guard is interrupting a session", "rule", target.Rule, "user", target.User,
		"connection", target.Connection, "age", target.Age.String(), "statement", target.Text)
	if _, err := conn.ExecContext(ctx, statement, target.Connection); err != nil {
		return fmt.Errorf("interrupt connection %d: %w", target.Connection, err)
	}
	return nil
}

// readSessions returns the sessions that may break a rule, and those whose kill is being verified.
func readSessions(ctx context.Context, conn *sql.Conn, g signals.Guard, verifying []int64) ([]guard.Session, error) {
	var filters []string
	if g.MaxQueryTime > 0 {
		filters = append(filters, fmt.Sprintf("t.PROCESSLIST_COMMAND <> 'Sleep' AND t.PROCESSLIST_TIME >= %d", g.MaxQueryTime/time.Second))
	}
	if g.MaxIdleInTransaction > 0 {
		filters = append(filters, fmt.Sprintf("x.trx_id IS NOT NULL AND t.PROCESSLIST_TIME >= %d", g.MaxIdleInTransaction/time.Second))
	}
	if len(verifying) > 0 {
		filters = append(filters, among(verifying))
	}
	if len(filters) == 0 {
		return nil, nil
	}
	sessions, err := querySessions(ctx, conn, strings.Join(filters, " OR "))
	if err != nil {
		return nil, err
	}
	sessions = slices.DeleteFunc(sessions, func(s guard.Session) bool {
		return !statements.IsClient(s.User) ||
			slices.Contains([]string{naming.AccountShell, naming.AccountShellReader, naming.AccountLoader}, s.User)
	})
	return sessions, markBlockers(ctx, conn, sessions)
}

func among(connections []int64) string {
	var ids []string
	for _, id := range connections {
		ids = append(ids, strconv.FormatInt(id, 10))
	}
	return "t.PROCESSLIST_ID IN (" + strings.Join(ids, ",") + ")"
}

// sessionsQuery lists client sessions with their top-level statement. A client can falsify PROCESSLIST_TIME with SET
// TIMESTAMP, so the age of a statement comes from its timer, and idle time is capped by the age of the transaction.
const sessionsQuery = `SELECT t.PROCESSLIST_ID, COALESCE(t.PROCESSLIST_USER, ''), t.PROCESSLIST_COMMAND <=> 'Sleep',
	COALESCE(t.PROCESSLIST_STATE, ''), COALESCE(LEFT(t.PROCESSLIST_INFO, 1024), ''),
	COALESCE(s.EVENT_ID, 0), IF(s.END_EVENT_ID IS NULL, COALESCE(s.EVENT_NAME, ''), ''), COALESCE(s.TIMER_WAIT DIV 1000000000, 0),
	(SELECT COUNT(*) FROM performance_schema.events_statements_current n
		WHERE n.THREAD_ID = t.THREAD_ID AND n.NESTING_EVENT_LEVEL > 0 AND n.END_EVENT_ID IS NULL),
	x.trx_state <=> 'LOCK WAIT', x.trx_id IS NOT NULL, COALESCE(x.trx_rows_modified, 0),
	COALESCE(LEAST(t.PROCESSLIST_TIME, TIMESTAMPDIFF(SECOND, x.trx_started, NOW())), 0)
FROM performance_schema.threads t
LEFT JOIN information_schema.INNODB_TRX x ON x.trx_mysql_thread_id = t.PROCESSLIST_ID
LEFT JOIN performance_schema.events_statements_current s ON s.THREAD_ID = t.THREAD_ID AND s.NESTING_EVENT_LEVEL = 0
WHERE t.NAME = 'thread/sql/one_connection' AND t.PROCESSLIST_ID <> CONNECTION_ID() AND `

// sessionRow is a row of sessionsQuery.
type sessionRow struct {
	guard.Session

	// event is the instrument of the running statement. nested counts the statements of stored programs within it.
	state, text, event                       string
	nested, runningMilliseconds, idleSeconds int64
}

func querySessions(ctx context.Context, conn *sql.Conn, filter string) ([]guard.Session, error) {
	var (
		rows []sessionRow
		r    sessionRow
	)
	columns := []any{
		&r.Connection, &r.User, &r.Idle, &r.state, &r.text, &r.Event, &r.event, &r.runningMilliseconds, &r.nested,
		&r.Blocked, &r.Transaction, &r.ChangedRows, &r.idleSeconds,
	}
	if err := resultset.Each(ctx, conn, sessionsQuery+"("+filter+")", columns, func() { rows = append(rows, r) }); err != nil {
		return nil, fmt.Errorf("read the sessions: %w", err)
	}
	if err := addPreparedTexts(ctx, conn, rows); err != nil {
		return nil, fmt.Errorf("read the text of prepared statements: %w", err)
	}
	sessions := make([]guard.Session, 0, len(rows))
	for _, row := range rows {
		sessions = append(sessions, row.session())
	}
	return sessions, nil
}

// addPreparedTexts supplies the text of prepared statements, which MySQL 8.0 omits from performance_schema. It reads
// the deprecated process list only then, because that takes a global mutex.
func addPreparedTexts(ctx context.Context, conn *sql.Conn, rows []sessionRow) error {
	missing := map[int64]*sessionRow{}
	for i, r := range rows {
		if r.isPrepared() && r.text == "" {
			missing[r.Connection] = &rows[i]
		}
	}
	if len(missing) == 0 {
		return nil
	}
	var (
		connection int64
		text       string
	)
	return resultset.Each(ctx, conn, `SELECT ID, LEFT(INFO, 1024) FROM information_schema.PROCESSLIST WHERE INFO IS NOT NULL`,
		[]any{&connection, &text}, func() {
			if r := missing[connection]; r != nil {
				r.text = text
			}
		})
}

func (r sessionRow) isPrepared() bool {
	return r.event == "statement/com/Execute" || r.event == "statement/sql/execute_sql"
}

func (r sessionRow) session() guard.Session {
	s := r.Session
	if s.Idle {
		s.Age = time.Duration(r.idleSeconds) * time.Second
		return s
	}
	// While a prepared CALL runs, the text is that of a statement in the procedure. Canceling it would leave the
	// procedure half done.
	isSelect := r.event == "statement/sql/select" || r.isPrepared() && r.nested == 0 && guard.IsSelect(r.text)
	s.Age, s.Select = time.Duration(r.runningMilliseconds)*time.Millisecond, isSelect && !isCommitting(r.state)
	s.Text, s.Blocked = shorten(statements.Normalize(r.text)), s.Blocked || signals.WaitsForLock(r.state)
	return s
}

// isCommitting recognizes the commit of a SELECT whose stored function has changed rows.
func isCommitting(state string) bool {
	state = strings.ToLower(state)
	return strings.Contains(state, "commit") || strings.Contains(state, "semi-sync") || state == "query end"
}

// blockersQuery lists the connections that hold a row lock or a table's metadata lock that another session waits for.
// A row lock is attributed by its transaction, because the thread of an implicit lock is that of the waiter.
const blockersQuery = `SELECT x.trx_mysql_thread_id FROM performance_schema.data_lock_waits w
JOIN information_schema.INNODB_TRX x ON x.trx_id = w.BLOCKING_ENGINE_TRANSACTION_ID
UNION SELECT t.PROCESSLIST_ID FROM performance_schema.metadata_locks p
JOIN performance_schema.metadata_locks g ON g.OBJECT_TYPE = p.OBJECT_TYPE AND g.OBJECT_SCHEMA = p.OBJECT_SCHEMA
	AND g.OBJECT_NAME = p.OBJECT_NAME AND g.OWNER_THREAD_ID <> p.OWNER_THREAD_ID AND g.LOCK_STATUS = 'GRANTED'
JOIN performance_schema.threads t ON t.THREAD_ID = g.OWNER_THREAD_ID AND t.PROCESSLIST_ID IS NOT NULL
WHERE p.LOCK_STATUS = 'PENDING' AND p.OBJECT_TYPE = 'TABLE' AND (p.LOCK_TYPE IN ('EXCLUSIVE', 'SHARED_NO_READ_WRITE')
	OR p.LOCK_TYPE IN ('SHARED_NO_WRITE', 'SHARED_READ_ONLY') AND g.LOCK_TYPE IN ('SHARED_WRITE', 'SHARED_WRITE_LOW_PRIO'))`

// markBlockers reads the lock tables only if a transaction is idle, because that briefly stalls InnoDB's locking.
func markBlockers(ctx context.Context, conn *sql.Conn, sessions []guard.Session) error {
	if !slices.ContainsFunc(sessions, func(s guard.Session) bool { return s.Idle && s.Transaction }) {
		return nil
	}
	var connection int64
	blockers := map[int64]bool{}
	if err := resultset.Each(ctx, conn, blockersQuery, []any{&connection}, func() { blockers[connection] = true }); err != nil {
		return fmt.Errorf("read the lock waits: %w", err)
	}
	for i := range sessions {
		sessions[i].Blocks = blockers[sessions[i].Connection]
	}
	return nil
}
