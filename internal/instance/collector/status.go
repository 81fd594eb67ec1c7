// SPDX-License-Identifier: Apache-2.0

package collector

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

// exportedVariables are the system variables that are exported. Each exists in every supported series.
const exportedVariables = `innodb_buffer_pool_size innodb_log_buffer_size innodb_redo_log_capacity key_buffer_size
	long_query_time max_connections max_prepared_stmt_count max_user_connections open_files_limit read_only slow_query_log
	super_read_only table_definition_cache table_open_cache thread_cache_size`

// readStatus exports every numeric status variable. performance_schema.global_status lacks the Com_* variables.
func readStatus(ctx context.Context, db *sql.DB, b *batch) error {
	var name, text sql.NullString
	err := resultset.Each(ctx, db, "SHOW GLOBAL STATUS", []any{&name, &text}, func() {
		if value, ok := parseValue(text.String); ok {
			b.addStatus(metricWord(name.String), value)
		}
	})
	if err != nil {
		return fmt.Errorf("read the status variables: %w", err)
	}
	return nil
}

// addStatus adds a status variable under the name that mysqld_exporter gives it.
func (b *batch) addStatus(name string, value float64) {
	for _, f := range [...]struct{ prefix, metric string }{
		{"com_", "commands_total"},
		{"handler_", "handlers_total"},
		{"connection_errors_", "connection_errors_total"},
		{"innodb_rows_", "innodb_row_ops_total"},
		{"performance_schema_", "performance_schema_lost_total"},
	} {
		if label, found := strings.CutPrefix(name, f.prefix); found {
			b.add(prefixStatus+f.metric, value, label)
			return
		}
	}
	pages, found := strings.CutPrefix(name, "innodb_buffer_pool_pages_")
	if !found {
		b.add(prefixStatus+name, value)
		return
	}
	switch pages {
	case "data", "free", "misc", "old":
		b.add(prefixStatus+"buffer_pool_pages", value, pages)
	case "dirty":
		b.add(prefixStatus+"buffer_pool_dirty_pages", value)
	case "total": // the sum of the states
	default:
		b.add(prefixStatus+"buffer_pool_page_changes_total", value, pages)
	}
}

// metricWord converts text to lower case, with an underscore for each character that a metric name cannot have.
func metricWord(text string) string {
	return strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || '0' <= r && r <= '9' {
			return r
		}
		return '_'
	}, strings.ToLower(text))
}

// parseValue converts a value as mysqld_exporter does. ok is false for other text.
func parseValue(text string) (value float64, ok bool) {
	switch strings.ToLower(text) {
	case "on", "yes":
		return 1, true
	case "off", "no", "disabled", "connecting":
		return 0, true
	}
	if value, err := strconv.ParseFloat(text, 64); err == nil {
		return value, true
	}
	// The first layout is that of the certificate's validity.
	for _, layout := range []string{"Jan _2 15:04:05 2006 MST", time.DateTime} {
		if at, err := time.Parse(layout, text); err == nil {
			return float64(at.Unix()), true
		}
	}
	return 0, false
}

// readVariables names its variables, because listing all would also format gtid_executed under a lock.
func readVariables(ctx context.Context, db *sql.DB, b *batch) error {
	var innodb, release, comment string
	names := strings.Fields(exportedVariables)
	values, columns := make([]float64, len(names)), []any{&innodb, &release, &comment}
	for i := range values {
		columns = append(columns, &values[i])
	}
	query := statements.Select + "@@innodb_version, @@version, @@version_comment, @@GLOBAL." + strings.Join(names, ", @@GLOBAL.")
	err := resultset.Each(ctx, db, query, columns, func() {
		b.add(versionInfo, 1, innodb, release, comment)
		for i, name := range names {
			b.add(prefixVariables+name, values[i])
		}
	})
	if err != nil {
		return fmt.Errorf("read the system variables: %w", err)
	}
	return nil
}
