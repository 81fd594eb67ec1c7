// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strconv"
	"strings"
)

// This file recovers the labels and defaults that SHOW CREATE TABLE does not print exactly.

// recovery is the work on one column.
type recovery struct {
	column

	db Querier
	// scratch is nil unless temporary tables may be created on the server.
	scratch *sql.DB
	table   Name
	// unknown has the indexes of the tokens of doubtful labels, by the number that stands for each in a row.
	unknown map[uint64]int
}

// recoverLiterals corrects the table's statement.
func recoverLiterals(ctx context.Context, db Querier, scratch *sql.DB, t *Table) error {
	var statement strings.Builder
	rest := t.Shown
	for _, c := range t.columns {
		shown := c.text.String()
		r := recovery{column: c, db: db, scratch: scratch, table: t.Name}
		r.findDoubtfulLabels()
		if err := r.readDefault(ctx); isUnavailable(err) {
			t.Limits = append(t.Limits, t.limit(c, HiddenDefault))
		} else if err != nil {
			return fmt.Errorf("read the default of column %s: %w", c.name, err)
		}
		if err := r.readLabels(ctx); err != nil {
			return fmt.Errorf("read the labels of column %s: %w", c.name, err)
		}
		if len(r.unknown) > 0 {
			t.Limits = append(t.Limits, t.limit(c, HiddenLabel))
		}
		if before, after, found := strings.Cut(rest, "\n  "+shown); found {
			statement.WriteString(before + "\n  " + c.text.String())
			rest = after
		}
	}
	t.Statement = statement.String() + rest
	return nil
}

// isUnavailable reports whether the server does not offer a way of reading a literal, at least to this account.
func isUnavailable(err error) bool {
	const denied, syntax, tableDenied, readOnly, noDefault, readOnlySession, timeout = 1044, 1064, 1142, 1290, 1364, 1792, 3024
	return IsError(err, denied, syntax, tableDenied, readOnly, noDefault, readOnlySession, timeout)
}

func (r *recovery) findDoubtfulLabels() {
	r.unknown = map[uint64]int{}
	number := uint64(1)
	for _, at := range r.text.labels {
		switch label := r.text.tokens[at]; {
		case !r.mayDiffer(label):
		case r.charset == "binary" && label[0] == '\'': // MySQL 5.7 prints the bytes
			r.text.tokens[at] = r.exactLiteral(label, unescape(label))
		default:
			r.unknown[number] = at
			if label[0] == 'x' && len(label)%2 == 0 { // later versions omit the leading zero of each byte
				r.text.tokens[at] = "x'0" + label[2:]
			}
		}
		if r.dataType == "set" {
			number <<= 1
		} else {
			number++
		}
	}
}

// nullRow is a FROM clause with one row, even for an empty table.
func (r *recovery) nullRow() string {
	return " FROM (SELECT 1) one LEFT JOIN " + r.table.String() + " t ON FALSE"
}

// readDefault selects from a materialized copy of the null row. In the row itself, the default of a NOT NULL column
// would be NULL.
func (r *recovery) readDefault(ctx context.Context) error {
	at := r.text.defaultAt
	if at == 0 || !r.mayDiffer(r.text.tokens[at]) {
		return nil
	}
	value := "DEFAULT(v)"
	if r.kind == kindFloat {
		value += " * 1e0"
	}
	row, err := QueryRow(ctx, r.db, "SELECT CAST(DEFAULT(v) AS UNSIGNED), "+value+" FROM (SELECT t."+r.name+" v"+r.nullRow()+" LIMIT 1) d")
	if err == nil {
		r.text.tokens[at] = r.exactLiteral(r.text.tokens[at], row[1])
		r.learn(row)
	}
	return err
}

// learn takes values of the column, each as its number and its text.
func (r *recovery) learn(rows ...[]string) {
	for _, row := range rows {
		number, _ := strconv.ParseUint(row[0], 10, 64) // NULL has no label
		if r.dataType != "set" || bits.OnesCount64(number) == 1 {
			r.learnLabel(number, row[1])
			continue
		}
		if labels := strings.Split(row[1], r.comma()); len(labels) == bits.OnesCount64(number) {
			for _, label := range labels {
				r.learnLabel(number&-number, label)
				number &= number - 1
			}
		}
	}
}

func (r *recovery) comma() string {
	return cmp.Or(map[string]string{"utf16": "\x00,", "utf16le": ",\x00", "utf32": "\x00\x00\x00,"}[r.charset], ",")
}

func (r *recovery) learnLabel(number uint64, label string) {
	if at, found := r.unknown[number]; found {
		r.text.tokens[at] = r.exactLiteral(r.text.tokens[at], label)
		delete(r.unknown, number)
	}
}

func (r *recovery) unknownNumbers(separator string) string {
	var numbers []string
	for _, number := range slices.Sorted(maps.Keys(r.unknown)) {
		numbers = append(numbers, strconv.FormatUint(number, 10))
	}
	return strings.Join(numbers, separator)
}

func (r *recovery) readLabels(ctx context.Context) error {
	for _, read := range []func(context.Context) error{r.labelsFromRecursion, r.labelsFromTemporaryTable, r.labelsFromRows} {
		if len(r.unknown) == 0 {
			break
		}
		if err := read(ctx); err != nil && !isUnavailable(err) {
			return err
		}
	}
	return nil
}

// labelsFromRecursion stores numbers in a recursive query, whose column has the type of its first row on MySQL 9.7.
// Earlier versions make it a VARCHAR, in which the number 0 does not become the empty string.
func (r *recovery) labelsFromRecursion(ctx context.Context) error {
	rows, err := Query(ctx, r.db, "WITH RECURSIVE r AS (SELECT 0 depth, ~0 n, t."+r.name+" v"+r.nullRow()+
		" UNION ALL SELECT 1, j.n, j.n FROM r, JSON_TABLE('[0,"+r.unknownNumbers(",")+"]', '$[*]' COLUMNS (n BIGINT UNSIGNED PATH '$')) j"+
		" WHERE depth = 0) SELECT n, v FROM r WHERE depth = 1 ORDER BY n")
	if len(rows) > 0 && rows[0][1] == "" {
		r.learn(rows...)
	}
	return err
}

// labelsFromTemporaryTable works on a read-only server too, and writes no binlog in the row format.
func (r *recovery) labelsFromTemporaryTable(ctx context.Context) error {
	if r.scratch == nil {
		return nil
	}
	conn, err := r.scratch.Conn(ctx)
	if err != nil {
		return err
	}
	defer Discard(conn)
	labels := Name{r.table.Database, "keelson_labels_of_column"}.String()
	err = Exec(ctx, conn, "CREATE TEMPORARY TABLE "+labels+" (id BIGINT AUTO_INCREMENT PRIMARY KEY) ENGINE = InnoDB SELECT "+
		r.name+" v FROM "+r.table.String()+" LIMIT 0", "INSERT INTO "+labels+" (v) VALUES ("+r.unknownNumbers("), (")+")")
	if err != nil {
		return err
	}
	rows, err := Query(ctx, conn, "SELECT CAST(v AS UNSIGNED), v FROM "+labels)
	r.learn(rows...)
	return err
}

// labelsFromRows reads the whole table if a label is unused. It ends before the session's StallTimeout.
func (r *recovery) labelsFromRows(ctx context.Context) error {
	for wanted := len(r.unknown); wanted > 0; wanted = len(r.unknown) {
		condition := " IN (" + r.unknownNumbers(", ") + ")"
		if r.dataType == "set" {
			condition = " & (" + r.unknownNumbers(" | ") + ")"
		}
		rows, err := Query(ctx, r.db, fmt.Sprintf("SELECT /*+ MAX_EXECUTION_TIME(%d) */ DISTINCT %s, CAST(%s AS BINARY) FROM %s WHERE %[2]s%[5]s LIMIT %d",
			StallTimeout.Milliseconds()/2, r.expression(), r.name, r.table, condition, wanted))
		if r.learn(rows...); err != nil || len(rows) < wanted || len(r.unknown) == wanted {
			return err
		}
	}
	return nil
}
