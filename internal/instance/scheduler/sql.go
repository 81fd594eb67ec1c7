// SPDX-License-Identifier: Apache-2.0

package scheduler

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const table = "mysql." + naming.TableEvents

// whileWritable guards each replicated change. The manager lifts super_read_only briefly on a closed server, where its
// account could then create an errant transaction. read_only stays on meanwhile.
const whileWritable = "@@global.read_only = 0"

// baseSession makes times unambiguous, and overrides the user's defaults that would change the results.
const baseSession = `SET SESSION time_zone = '+00:00', lock_wait_timeout = 1, sql_select_limit = 18446744073709551615,
	sql_big_selects = 1, sql_safe_updates = 0, sql_mode = '', sql_log_bin = 1, timestamp = DEFAULT, NAMES utf8mb4`

// session is one connection, which is closed after the pass.
type session struct{ *sql.Conn }

// server is the state of mysqld.
type server struct {
	now                int64
	writable, hasTable bool
}

func (s session) begin(ctx context.Context) (state server, err error) {
	if _, err := s.ExecContext(ctx, baseSession); err != nil {
		return state, fmt.Errorf("prepare the session: %w", err)
	}
	err = s.QueryRowContext(ctx, `SELECT UNIX_TIMESTAMP(), `+whileWritable+`, COUNT(*) FROM information_schema.TABLES
		WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = ?`, naming.TableEvents).Scan(&state.now, &state.writable, &state.hasTable)
	if err != nil {
		return state, fmt.Errorf("read the server's state: %w", err)
	}
	return state, nil
}

func (s session) events(ctx context.Context) ([]event, error) {
	events, err := queryAll(ctx, s, `SELECT EVENT_SCHEMA, EVENT_NAME, STATUS, FLOOR(UNIX_TIMESTAMP(LAST_ALTERED)), DEFINER, SQL_MODE,
		TIME_ZONE, CHARACTER_SET_CLIENT, COLLATION_CONNECTION FROM information_schema.EVENTS`, func(e *event) []any {
		return []any{&e.schema, &e.name, &e.status, &e.lastAltered, &e.definer, &e.sqlMode, &e.timeZone, &e.characterSet, &e.collation}
	})
	if len(events) == 0 {
		return nil, err
	}
	withdrawn, err := admin.ReadWithdrawn(ctx, s)
	for i, e := range events {
		events[i].withdrawn = withdrawn.HasEvent(e.schema, e.definer)
	}
	return events, err
}

func (s session) records(ctx context.Context) ([]record, error) {
	return queryAll(ctx, s, `SELECT event_schema, event_name, enabled, last_altered, cluster FROM `+table, func(r *record) []any {
		return []any{&r.schema, &r.name, &r.enabled, &r.lastAltered, &r.cluster}
	})
}

func queryAll[T any](ctx context.Context, s session, query string, fields func(*T) []any) ([]T, error) {
	var all []T
	var one T
	if err := resultset.Each(ctx, s, query, fields(&one), func() { all = append(all, one) }); err != nil {
		return nil, fmt.Errorf("read the scheduled events: %w", err)
	}
	return all, nil
}

// createTable checks read_only immediately before, because DDL cannot have a condition.
func (s session) createTable(ctx context.Context) error {
	if state, err := s.begin(ctx); err != nil || !state.writable {
		return err
	}
	_, err := s.ExecContext(ctx, `CREATE TABLE IF NOT EXISTS `+table+` (
		event_schema VARCHAR(64) NOT NULL, event_name VARCHAR(64) NOT NULL, enabled BOOLEAN NOT NULL,
		last_altered BIGINT NOT NULL, cluster VARCHAR(320) NOT NULL, PRIMARY KEY (event_schema, event_name)
		) ENGINE = InnoDB, ROW_FORMAT = DYNAMIC, CHARSET = utf8mb4, COLLATE = utf8mb4_bin,
		COMMENT = 'State of the scheduled events on the primary; maintained by the MySQL operator'`)
	if err != nil {
		return fmt.Errorf("create %s: %w", table, err)
	}
	return nil
}

func (s session) store(ctx context.Context, p plan) error {
	for _, r := range p.store {
		if _, err := s.ExecContext(ctx, `REPLACE INTO `+table+` SELECT ?, ?, ?, ?, ? FROM DUAL WHERE `+whileWritable,
			r.schema, r.name, r.enabled, r.lastAltered, r.cluster); err != nil {
			return fmt.Errorf("record event %s: %w", r.eventID, err)
		}
	}
	for _, id := range p.remove {
		if _, err := s.ExecContext(ctx, `DELETE FROM `+table+` WHERE event_schema = ? AND event_name = ? AND `+whileWritable,
			id.schema, id.name); err != nil {
			return fmt.Errorf("remove the record of event %s: %w", id, err)
		}
	}
	return nil
}

// alter enables or disables an event on this server only. It reproduces the session that defined the event. Otherwise
// the event would get the manager's account as its definer, and a modification time that no longer matches its record.
func (s session) alter(ctx context.Context, e event, action string) (err error) {
	at := strings.LastIndex(e.definer, "@")
	if at < 0 {
		return fmt.Errorf("alter event %s: its definer %q has no host", e.eventID, e.definer)
	}
	statement := "ALTER DEFINER = " + identifier.Quote(e.definer[:at]) + "@" + identifier.Quote(e.definer[at+1:]) + " EVENT " + e.String() + " " + action
	var encoded []byte
	if err := s.QueryRowContext(ctx, `SELECT CAST(CONVERT(? USING `+identifier.Quote(e.characterSet)+`) AS BINARY)`, statement).Scan(&encoded); err != nil {
		return fmt.Errorf("alter event %s: %w", e.eventID, err)
	}
	if strings.Count(string(encoded), "?") != strings.Count(statement, "?") { // the character set lacks a character of a name
		encoded, e.characterSet = []byte(statement), "utf8mb4"
	}
	defer func() {
		_, reset := s.ExecContext(ctx, baseSession)
		err = errors.Join(err, reset)
	}()
	_, err = s.ExecContext(ctx, `SET SESSION sql_log_bin = 0, timestamp = ?, sql_mode = ?, time_zone = ?, character_set_client = ?,
		collation_connection = ?`, e.lastAltered, e.sqlMode, e.timeZone, e.characterSet, e.collation)
	if err == nil {
		_, err = s.ExecContext(ctx, string(encoded))
	}
	if err != nil {
		return fmt.Errorf("alter event %s: %w", e.eventID, err)
	}
	return nil
}

// setScheduler sets event_scheduler to ON or OFF.
func (s session) setScheduler(ctx context.Context, value string) error {
	if _, err := s.ExecContext(ctx, `SET GLOBAL event_scheduler = ?`, value); err != nil {
		return fmt.Errorf("set event_scheduler: %w", err)
	}
	return nil
}
