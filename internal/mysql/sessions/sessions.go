// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// State is what an idle session holds.
type State struct {
	// Isolation is the level of its open transaction, such as READ COMMITTED, or empty without one.
	Isolation string
	// Locks includes user locks, table locks and open handlers.
	Locks           bool
	TemporaryTables bool
	// NamedStatements is true after PREPARE.
	NamedStatements bool
	ResourceGroup   bool
	UserVariables   []string
}

// ErrUntracked means that the server's settings would hide a part of the state.
var ErrUntracked = errors.New("performance_schema does not record transactions, locks and prepared statements, or temporary tables may have another engine than InnoDB")

const tracked = `SELECT NOT EXISTS (SELECT 1 FROM performance_schema.setup_consumers WHERE ENABLED = 'NO'
			AND NAME IN ('global_instrumentation', 'thread_instrumentation', 'events_transactions_current'))
		AND (SELECT COUNT(*) FROM performance_schema.setup_instruments WHERE ENABLED = 'YES'
			AND NAME IN ('transaction', 'wait/lock/metadata/sql/mdl', 'statement/sql/ha_open')) = 3
		AND NOT EXISTS (SELECT 1 FROM performance_schema.global_status WHERE VARIABLE_VALUE <> '0'
			AND VARIABLE_NAME IN ('Performance_schema_metadata_lock_lost', 'Performance_schema_prepared_statements_lost'))
		AND NOT EXISTS (SELECT 1 FROM information_schema.ENGINES WHERE SUPPORT IN ('YES', 'DEFAULT')
			AND ENGINE NOT IN ('InnoDB', 'PERFORMANCE_SCHEMA') AND NOT FIND_IN_SET(UPPER(ENGINE), UPPER(@@disabled_storage_engines)))`

// Reader reads a server with an account that has PROCESS, and SELECT on performance_schema.
type Reader struct{ DB *sql.DB }

// CheckTracking returns ErrUntracked if the results of Inspect must not be used.
func (r Reader) CheckTracking(ctx context.Context) error {
	var isTracked bool
	if err := r.DB.QueryRowContext(ctx, tracked).Scan(&isTracked); err != nil {
		return fmt.Errorf("check the instrumentation: %w", err)
	} else if !isTracked {
		return ErrUntracked
	}
	return nil
}

// Inspect returns the states by connection ID. It omits a session that has ended or is not instrumented.
func (r Reader) Inspect(ctx context.Context, ids []uint32) (map[uint32]*State, error) {
	states, threads := map[uint32]*State{}, map[uint64]*State{}
	var id uint32
	var thread uint64
	var grouped bool
	err := resultset.Each(ctx, r.DB, `SELECT PROCESSLIST_ID, THREAD_ID, COALESCE(RESOURCE_GROUP, 'USR_default') <> 'USR_default'
		FROM performance_schema.threads IGNORE INDEX (PROCESSLIST_ID) WHERE INSTRUMENTED = 'YES' AND PROCESSLIST_ID IN `+list(ids), []any{&id, &thread, &grouped}, func() {
		states[id] = &State{ResourceGroup: grouped}
		threads[thread] = states[id]
	})
	if err == nil {
		err = r.readThreads(ctx, threads)
	}
	if err == nil {
		err = resultset.Each(ctx, r.DB, `SELECT ID FROM information_schema.INNODB_SESSION_TEMP_TABLESPACES
			WHERE SPACE IN (SELECT SPACE FROM information_schema.INNODB_TEMP_TABLE_INFO)`, []any{&id}, func() {
			if s := states[id]; s != nil {
				s.TemporaryTables = true
			}
		})
	}
	if err != nil {
		return nil, fmt.Errorf("inspect sessions: %w", err)
	}
	return states, nil
}

// IDAttribute is the first connection attribute of a relayed session. It has the ID that the client knows.
const IDAttribute = "_router_connection_id"

// Find returns the connection ID of the one session with that attribute, or 0. The sessions themselves see only the
// attributes of those that come from the same address.
func (r Reader) Find(ctx context.Context, id uint32) (found uint32, _ error) {
	if err := r.DB.QueryRowContext(ctx, fmt.Sprintf(`SELECT IF(COUNT(*) = 1, MIN(PROCESSLIST_ID), 0) FROM performance_schema.session_connect_attrs
		WHERE ORDINAL_POSITION = 0 AND ATTR_NAME = '%s' AND ATTR_VALUE = '%d'`, IDAttribute, id)).Scan(&found); err != nil {
		return 0, fmt.Errorf("find a session: %w", err)
	}
	return found, nil
}

func list[T uint32 | uint64](ids []T) string {
	text := []byte("(0")
	for _, id := range ids {
		text = strconv.AppendUint(append(text, ','), uint64(id), 10)
	}
	return string(text) + ")"
}

// readThreads counts every HANDLER statement as a lock, because FLUSH TABLES releases the lock of one that is still
// open.
func (r Reader) readThreads(ctx context.Context, threads map[uint64]*State) error {
	var ids []uint64
	for thread := range threads {
		ids = append(ids, thread)
	}
	for query, note := range map[string]func(s *State, value string){
		`THREAD_ID, ISOLATION_LEVEL FROM performance_schema.events_transactions_current
			WHERE STATE = 'ACTIVE' AND THREAD_ID`: func(s *State, level string) { s.Isolation = level },
		`OWNER_THREAD_ID, '' FROM performance_schema.metadata_locks WHERE OWNER_THREAD_ID`: func(s *State, _ string) { s.Locks = true },
		`THREAD_ID, '' FROM performance_schema.events_statements_summary_by_thread_by_event_name
			WHERE EVENT_NAME = 'statement/sql/ha_open' AND COUNT_STAR > 0 AND THREAD_ID`: func(s *State, _ string) { s.Locks = true },
		`OWNER_THREAD_ID, '' FROM performance_schema.prepared_statements_instances IGNORE INDEX (OWNER_THREAD_ID)
			WHERE STATEMENT_NAME IS NOT NULL AND OWNER_THREAD_ID`: func(s *State, _ string) { s.NamedStatements = true },
		`THREAD_ID, VARIABLE_NAME FROM performance_schema.user_variables_by_thread FORCE INDEX (PRIMARY)
			WHERE THREAD_ID`: func(s *State, name string) { s.UserVariables = append(s.UserVariables, name) },
	} {
		var thread uint64
		var value string
		if err := resultset.Each(ctx, r.DB, "SELECT "+query+" IN "+list(ids), []any{&thread, &value}, func() { note(threads[thread], value) }); err != nil {
			return err
		}
	}
	return nil
}

// Variables returns the names of the system variables of a session. Each has its global value in JSON, or "" if it has
// none.
func (r Reader) Variables(ctx context.Context) (map[string]string, error) {
	var name string
	var isGlobal bool
	variables, global := map[string]string{}, []string{}
	err := resultset.Each(ctx, r.DB, `SELECT s.VARIABLE_NAME, g.VARIABLE_NAME IS NOT NULL FROM performance_schema.variables_by_thread s
		LEFT JOIN performance_schema.global_variables g USING (VARIABLE_NAME) WHERE s.THREAD_ID = PS_CURRENT_THREAD_ID()`, []any{&name, &isGlobal}, func() {
		if variables[name] = ""; isGlobal {
			global = append(global, "'"+name+"', @@GLOBAL."+name)
		}
	})
	var text []byte
	if err == nil {
		err = r.DB.QueryRowContext(ctx, "SELECT JSON_OBJECT("+strings.Join(global, ", ")+")").Scan(&text)
	}
	var values map[string]json.RawMessage
	if err == nil {
		err = json.Unmarshal(text, &values)
	}
	if err != nil {
		return nil, fmt.Errorf("list the variables of a session: %w", err)
	}
	for name, value := range values {
		variables[name] = string(value)
	}
	return variables, nil
}
