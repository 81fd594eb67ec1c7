// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/sqldump"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/inexact"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// IsUserSchema is content.UserSchemas for a name.
func IsUserSchema(name string) bool {
	return !slices.Contains([]string{"mysql", "sys", "information_schema", "performance_schema"}, name)
}

// MySQL error numbers.
const (
	errorTableDenied = 1142
	errorNoSuchTable = 1146
)

// Column returns the first column of a result.
func Column(ctx context.Context, db tables.Querier, query string, args ...any) ([]string, error) {
	rows, err := tables.Query(ctx, db, query, args...)
	values := make([]string, len(rows))
	for i, row := range rows {
		values[i] = row[0]
	}
	return values, err
}

// optional is Column for a table that a server may lack or hide.
func (s *Server) optional(ctx context.Context, query string, args ...any) ([]string, error) {
	values, err := Column(ctx, s.DB, query, args...)
	if tables.IsError(err, errorNoSuchTable, errorTableDenied) {
		return nil, nil
	}
	return values, err
}

// Inspect reads the facts of the check.
func (s *Server) Inspect(ctx context.Context) (f check.Source, err error) {
	f = check.Source{Version: s.Version, User: s.Login.User, Variables: map[string]string{}}
	variables, err := tables.Query(ctx, s.DB, "SHOW GLOBAL VARIABLES")
	if err != nil {
		return f, fmt.Errorf("read the source's variables: %w", err)
	}
	for _, row := range variables {
		f.Variables[row[0]] = row[1]
	}
	f.Variables["sql_mode"] = sqldump.CurrentModes(f.Variables["sql_mode"])
	if f.Grants, err = Column(ctx, s.DB, "SHOW GRANTS"); err != nil || len(check.Access(f)) > 0 {
		return f, err
	}
	if err = errors.Join(s.inspectBinlogs(ctx, &f), s.inspectObjects(ctx, &f)); err != nil {
		return f, fmt.Errorf("examine the source: %w", err)
	}
	return f, nil
}

func (s *Server) inspectBinlogs(ctx context.Context, f *check.Source) error {
	end, err := s.Point(ctx, s.DB)
	if err != nil {
		return err
	}
	f.Filtered = end.filtered
	first := binlog.Position{File: end.Position.File, Offset: int64(len(binlog.Magic))}
	second := binlog.Position{File: first.File, Offset: first.Offset + 1}
	if err := s.Login.Scan(ctx, first, second, func(binlog.GTID) binlog.Visitor { return nil }); err != nil {
		f.BinlogError = err.Error()
	}
	hours, err := s.optional(ctx, `SELECT value FROM mysql.rds_configuration WHERE name = 'binlog retention hours'`)
	if err != nil {
		return err
	}
	if len(hours) > 0 {
		f.RetentionHours = new(number(hours[0]))
	}
	f.Replicates, err = s.replicates(ctx)
	return err
}

func (s *Server) replicates(ctx context.Context) (bool, error) {
	channels, err := Column(ctx, s.DB, s.since(version.MySQL{Major: 8, Patch: 22}, "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"))
	if err != nil {
		return false, err
	}
	group, err := s.optional(ctx, `SELECT 1 FROM performance_schema.replication_group_members`)
	return len(channels) > 0 || len(group) > 1, err
}

func (s *Server) inspectObjects(ctx context.Context, f *check.Source) error {
	var errs []error
	list := func(query string, args ...any) []string {
		values, err := s.optional(ctx, query, args...)
		errs = append(errs, err)
		return values
	}
	f.ClonePlugin = len(list(`SELECT 1 FROM information_schema.PLUGINS WHERE PLUGIN_NAME = 'clone' AND PLUGIN_STATUS = 'ACTIVE'`)) > 0
	f.EnabledEvents = len(list(`SELECT 1 FROM information_schema.EVENTS WHERE STATUS = 'ENABLED' AND EVENT_SCHEMA`+content.UserSchemas)) > 0
	f.Cascades = len(list(`SELECT 1 FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA`+content.UserSchemas+`
		AND CONCAT(DELETE_RULE, UPDATE_RULE) REGEXP 'CASCADE|SET NULL' LIMIT 1`)) > 0
	f.PlainClients = slices.DeleteFunc(list(`SELECT DISTINCT PROCESSLIST_USER FROM performance_schema.threads
		WHERE CONNECTION_TYPE = 'TCP/IP' AND PROCESSLIST_USER <> ? ORDER BY 1`, s.Login.User), accounts.Omitted)
	for _, from := range []string{
		"VIEWS WHERE TABLE_SCHEMA", "ROUTINES WHERE ROUTINE_SCHEMA", "TRIGGERS WHERE TRIGGER_SCHEMA", "EVENTS WHERE EVENT_SCHEMA",
	} {
		for _, definer := range list(`SELECT DISTINCT DEFINER FROM information_schema.` + from + content.UserSchemas) {
			at := strings.LastIndexByte(definer, '@')
			f.Definers = append(f.Definers, accounts.Name(definer[:max(0, at)], definer[at+1:]))
		}
	}
	f.Definers = slices.Compact(slices.Sorted(slices.Values(f.Definers)))
	var further [6]error
	f.Databases, further[0] = s.Databases(ctx)
	f.Tables, further[1] = s.Tables(ctx)
	f.Accounts, further[2] = s.Accounts(ctx)
	f.Clocks, further[3] = s.Clocks(ctx)
	f.ZonedColumns, further[4] = inexact.ZonedColumns(ctx, s.DB)
	f.XA, further[5] = s.XA(ctx)
	return errors.Join(append(errs, further[:]...)...)
}

// Databases returns the databases to import. MySQL 5.7 also lists directories such as lost+found.
func (s *Server) Databases(ctx context.Context) ([]string, error) {
	return Column(ctx, s.DB, `SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT LIKE '#mysql50#%'
		AND SCHEMA_NAME`+content.UserSchemas)
}

// Tables returns the tables to import, in the order of their quoted names.
func (s *Server) Tables(ctx context.Context) ([]check.Table, error) {
	keys, err := tables.Query(ctx, s.DB, `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.COLUMNS
		WHERE COLUMN_KEY = 'PRI' AND TABLE_SCHEMA`+content.UserSchemas)
	if err != nil {
		return nil, fmt.Errorf("list the source's keys: %w", err)
	}
	keyed := map[[2]string]bool{}
	for _, row := range keys {
		keyed[[2]string(row)] = true
	}
	rows, err := tables.Query(ctx, s.DB, `SELECT TABLE_SCHEMA, TABLE_NAME, ENGINE, DATA_LENGTH, INDEX_LENGTH, UPPER(CREATE_OPTIONS)
		FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA`+content.UserSchemas)
	if err != nil {
		return nil, fmt.Errorf("list the source's tables: %w", err)
	}
	list := make([]check.Table, len(rows))
	for i, row := range rows {
		list[i] = check.Table{
			Database: row[0], Name: row[1], Engine: row[2], DataBytes: number(row[3]), IndexBytes: number(row[4]),
			Keyless: !keyed[[2]string(row)], Encrypted: strings.Contains(strings.ReplaceAll(row[5], `"`, `'`), `ENCRYPTION='Y'`),
		}
	}
	slices.SortFunc(list, func(a, b check.Table) int { return strings.Compare(a.String(), b.String()) })
	return list, nil
}

// Events returns the events of a database.
func Events(ctx context.Context, db *sql.DB, database string) ([]tables.Program, error) {
	return tables.ReadPrograms(ctx, db, database, `SELECT 'EVENT', EVENT_NAME FROM information_schema.EVENTS WHERE `+content.IsDatabase("EVENT_SCHEMA"), database)
}

// number returns 0 for NULL.
func number(text string) int64 {
	value, _ := strconv.ParseInt(text, 10, 64)
	return value
}
