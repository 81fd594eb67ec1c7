// SPDX-License-Identifier: Apache-2.0

package top

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	driver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

const (
	errTooManyConnections = 1040

	// sessionsQuery also recognizes a commit by its lock, because only the first of a group waits for the acknowledgement
	// itself.
	sessionsQuery = statements.Select + `THREAD_ID, PROCESSLIST_ID, COALESCE(PROCESSLIST_USER, ''), COALESCE(PROCESSLIST_HOST, ''),
		COALESCE(PROCESSLIST_TIME, 0), IF(PROCESSLIST_COMMAND = 'Sleep', '', COALESCE(PROCESSLIST_INFO, PROCESSLIST_COMMAND, '')),
		COALESCE(PROCESSLIST_COMMAND, ''), NAME,
		LOWER(COALESCE(PROCESSLIST_STATE, '')) REGEXP 'semi-sync|handler commit|query end' OR THREAD_ID IN (
			SELECT COALESCE(OWNER_THREAD_ID, 0) FROM performance_schema.metadata_locks
			WHERE OBJECT_TYPE = 'COMMIT' AND LOCK_TYPE = 'INTENTION_EXCLUSIVE' AND LOCK_STATUS = 'GRANTED')
		FROM performance_schema.threads WHERE PROCESSLIST_ID <> CONNECTION_ID()`
	limitsQuery = statements.Select + `@@GLOBAL.max_connections, User, IF(MIN(n) = 0, 0, MAX(n)) FROM (
		SELECT User, IF(max_user_connections > 0, max_user_connections, @@GLOBAL.max_user_connections) AS n FROM mysql.user) u
		GROUP BY User`

	threadConnection = "thread/sql/one_connection"
	threadEvent      = "thread/sql/event_worker"
	threadWorker     = "thread/sql/replica_worker"
)

// thread is a row of sessionsQuery.
type thread struct {
	activity.Session

	command, kind string
	committing    bool
}

// protection says why the session must not be killed, or returns "".
func (t thread) protection() string {
	switch {
	case strings.HasPrefix(t.command, "Binlog Dump") || t.kind != threadConnection && t.kind != threadEvent:
		return "it belongs to replication or to mysqld"
	case !statements.IsClient(t.User) || isTaskAccount(t.User):
		return "it belongs to the operator"
	case t.committing:
		return "it is committing, and its changes could become visible before a replica has acknowledged them"
	}
	return ""
}

// isTaskAccount recognizes the accounts of imports, table restores and initial SQL, which count as clients.
func isTaskAccount(user string) bool {
	return user == naming.AccountLoader || user == naming.AccountImporter || strings.HasPrefix(user, "keelson-init-")
}

// readThreads returns the sessions by thread ID.
func readThreads(ctx context.Context, db resultset.Querier, filter string) (map[uint64]thread, error) {
	var (
		id uint64
		t  thread
	)
	threads := map[uint64]thread{}
	columns := []any{&id, &t.ID, &t.User, &t.Host, &t.Seconds, &t.Text, &t.command, &t.kind, &t.committing}
	err := resultset.Each(ctx, db, sessionsQuery+filter, columns, func() {
		t.User, t.Host, t.Text = statements.Printable(t.User), statements.Printable(t.Host), statements.Normalize(t.Text)
		t.Protected = t.protection()
		threads[id] = t
	})
	if err != nil {
		return nil, fmt.Errorf("read the sessions: %w", err)
	}
	return threads, nil
}

// Sessions returns the current sessions with their limits and lock queues, and the last deadlock.
func Sessions(ctx context.Context, paths layout.Paths) (s activity.Snapshot, err error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	db, err := connect(ctx, paths)
	if errors.Is(err, &driver.MySQLError{Number: errTooManyConnections}) {
		return activity.Snapshot{Full: true}, nil
	}
	if err != nil {
		return s, err
	}
	defer func() { _ = db.Close() }() // it only read
	waits, waitsErr := readWaits(ctx, db)
	threads, err := readThreads(ctx, db, "")
	if err != nil {
		return s, err
	}
	for id, t := range threads {
		if t.kind != threadConnection {
			continue
		}
		s.Connections++
		if statements.IsClient(t.User) {
			_, t.Blocked = waits[id]
			s.Sessions = append(s.Sessions, t.Session)
		}
	}
	slices.SortFunc(s.Sessions, longestFirst)
	s.Queues = queues(waits, threads)
	limitsErr := addLimits(ctx, db, &s)
	s.Deadlock, err = readDeadlock(ctx, db)
	if failed := errors.Join(waitsErr, limitsErr, err); failed != nil {
		s.Error = statements.Printable(strings.ReplaceAll(failed.Error(), "\n", "; "))
	}
	return s, nil
}

func addLimits(ctx context.Context, db resultset.Querier, s *activity.Snapshot) error {
	var (
		user  string
		limit int
	)
	s.UserLimits = map[string]int{}
	err := resultset.Each(ctx, db, limitsQuery, []any{&s.MaxConnections, &user, &limit}, func() {
		s.UserLimits[statements.Printable(user)] = limit
	})
	if err != nil {
		return fmt.Errorf("read the connection limits: %w", err)
	}
	return nil
}

// queues groups the waiting sessions by the session at the end of their chain of waits. It omits applier workers that
// wait for each other, which is their normal work.
func queues(waits map[uint64]wait, threads map[uint64]thread) []activity.Queue {
	byRoot := map[uint64]activity.Queue{}
	for waiting := range waits {
		root := waiting
		for range len(waits) { // without the bound, a deadlock that is not yet resolved would loop forever
			w, blocked := waits[root]
			if !blocked {
				break
			}
			root = w.blocking
		}
		if threads[waiting].kind == threadWorker && threads[root].kind == threadWorker {
			continue
		}
		q := byRoot[root]
		byRoot[root] = activity.Queue{Root: threads[root].Session, Waiting: q.Waiting + 1, Seconds: max(q.Seconds, threads[waiting].Seconds)}
	}
	return slices.SortedFunc(maps.Values(byRoot), func(a, b activity.Queue) int {
		return cmp.Or(cmp.Compare(b.Waiting, a.Waiting), longestFirst(a.Root, b.Root))
	})
}

// Kill closes a client's connection, and returns what the session was doing.
func Kill(ctx context.Context, paths layout.Paths, id uint64) (activity.Session, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	db, err := connect(ctx, paths)
	if err != nil {
		return activity.Session{}, err
	}
	defer func() { _ = db.Close() }() // KILL has returned
	threads, err := readThreads(ctx, db, fmt.Sprintf(" AND PROCESSLIST_ID = %d", id))
	if len(threads) == 0 {
		return activity.Session{}, cmp.Or(err, errors.New("the session does not exist"))
	}
	s := slices.Collect(maps.Values(threads))[0].Session
	if s.Protected != "" {
		return s, errors.New("refused because " + s.Protected)
	}
	if _, err := db.ExecContext(ctx, "KILL CONNECTION ?", id); err != nil {
		return s, fmt.Errorf("close the connection: %w", err)
	}
	return s, nil
}
