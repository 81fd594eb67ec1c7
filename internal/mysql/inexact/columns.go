// SPDX-License-Identifier: Apache-2.0

package inexact

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// ZonedColumns returns the database, table and name of each generated column whose values may depend on the
// session's time zone. An applier computes them again, but a binlog states a transaction's zone only if its first write
// uses it.
func ZonedColumns(ctx context.Context, db resultset.Querier) ([][]string, error) {
	zoned, _, err := SessionColumns(ctx, db)
	return zoned, err
}

// usesVariables matches what depends on div_precision_increment, lc_time_names, default_week_format or
// block_encryption_mode.
var usesVariables = regexp.MustCompile(` / |\b(aes_decrypt|aes_encrypt|dayname|monthname|week)\(|\bdate_format\(.*%[abMW]`)

// SessionColumns returns the ZonedColumns, and the other stored generated columns whose values may depend on a variable
// of the session. A binlog does not state those variables for row events.
func SessionColumns(ctx context.Context, db resultset.Querier) (zoned, others [][]string, _ error) {
	rows, err := resultset.Strings(ctx, db, `SELECT TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME, DATA_TYPE, COALESCE(GENERATION_EXPRESSION, ''), EXTRA
		FROM information_schema.COLUMNS WHERE (DATA_TYPE = 'timestamp' OR GENERATION_EXPRESSION <> '')
		AND TABLE_SCHEMA NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema')`)
	timestamps := map[[2]string][]string{}
	for _, row := range rows {
		if row[3] == "timestamp" {
			timestamps[[2]string(row)] = append(timestamps[[2]string(row)], identifier.Quote(strings.ToLower(row[2])))
		}
	}
	for _, row := range rows {
		// CAST(c AT TIME ZONE '+00:00' AS DATETIME) is the same in every session.
		expression := strings.ReplaceAll(strings.ToLower(row[4]), "` at time zone ", " ")
		uses := func(text string) bool { return strings.Contains(expression, text) }
		if row[4] != "" && (row[3] == "timestamp" || uses("from_unixtime(") || slices.ContainsFunc(timestamps[[2]string(row)], uses)) {
			zoned = append(zoned, row[:3])
		} else if strings.Contains(row[5], "STORED") && usesVariables.MatchString(row[4]) {
			others = append(others, row[:3])
		}
	}
	return zoned, others, err
}
