// SPDX-License-Identifier: Apache-2.0

package compare

import (
	"regexp"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
)

// catalog has a query for each aspect. Its first two columns are the object and the column, and it ends with the column
// that has the database. The engine is omitted, because an import converts it, and so is the status of an event, which
// depends on the server's role.
var catalog = map[string]string{
	"collation":  `'', '', DEFAULT_COLLATION_NAME FROM $SCHEMATA WHERE SCHEMA_NAME`,
	"table":      `TABLE_NAME, '', TABLE_TYPE, TABLE_COLLATION, TABLE_COMMENT FROM $TABLES WHERE TABLE_SCHEMA`,
	"row format": `TABLE_NAME, '', ROW_FORMAT FROM $TABLES WHERE ROW_FORMAT IN ('Compressed', 'Redundant') AND TABLE_SCHEMA`,
	"indexes": `TABLE_NAME, '', INDEX_NAME, SEQ_IN_INDEX, COLUMN_NAME, NON_UNIQUE, SUB_PART, COLLATION, INDEX_TYPE,
		COALESCE(/*!80000 IS_VISIBLE, */ 'YES') FROM $STATISTICS WHERE TABLE_SCHEMA`,
	"partitions": `TABLE_NAME, '', PARTITION_NAME, PARTITION_METHOD, PARTITION_DESCRIPTION FROM $PARTITIONS
		WHERE PARTITION_NAME IS NOT NULL AND TABLE_SCHEMA`,
	"foreign keys": `TABLE_NAME, '', CONSTRAINT_NAME, UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME, UPDATE_RULE, DELETE_RULE
		FROM $REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA`,
	"view": `TABLE_NAME, '', CHECK_OPTION, DEFINER, SECURITY_TYPE FROM $VIEWS WHERE TABLE_SCHEMA`,
	"routine": `ROUTINE_NAME, '', DEFINER, SQL_MODE, IS_DETERMINISTIC, SECURITY_TYPE, ROUTINE_COMMENT, COLLATION_CONNECTION
		FROM $ROUTINES WHERE ROUTINE_SCHEMA`,
	"trigger": `TRIGGER_NAME, '', DEFINER, SQL_MODE, EVENT_OBJECT_TABLE, EVENT_MANIPULATION, ACTION_TIMING, ACTION_ORDER,
		COLLATION_CONNECTION FROM $TRIGGERS WHERE EVENT_OBJECT_SCHEMA`,
	// The name of a zone says nothing if it is SYSTEM, so the times are converted, in winter and in summer.
	"event": `EVENT_NAME, '', DEFINER, SQL_MODE, INTERVAL_VALUE, INTERVAL_FIELD, ON_COMPLETION,
		CONVERT_TZ(COALESCE(STARTS, EXECUTE_AT), TIME_ZONE, '+00:00'), CONVERT_TZ(STARTS + INTERVAL 6 MONTH, TIME_ZONE, '+00:00')
		FROM $EVENTS WHERE EVENT_SCHEMA`,
	"privileges":        `Table_name, '', User, Table_priv FROM mysql.tables_priv` + unlocked + `Db`,
	"column privileges": `Table_name, Column_name, User, Column_priv FROM mysql.columns_priv` + unlocked + `Db`,
}

// unlocked omits accounts that cannot log in. An import locks one that the source drops, because it may be a definer.
const unlocked = ` JOIN mysql.user USING (User, Host) WHERE account_locked = 'N' AND `

var (
	// spellings removes what versions print differently for the same thing.
	spellings = strings.NewReplacer("utf8mb3", "utf8", "geometrycollection", "geomcollection", "year(4)", "year",
		"DEFAULT_GENERATED on", "on", "ALLOW_INVALID_DATES", "INVALID_DATES",
		"DEFAULT_GENERATED", "", ",NO_AUTO_CREATE_USER", "", "NO_AUTO_CREATE_USER", "")
	displayWidth = regexp.MustCompile(`int\(\d+\)( unsigned)?$`)
	nextID       = regexp.MustCompile(`(?m)^\) ENGINE=\w+ AUTO_INCREMENT=(\d+)`)
	check        = regexp.MustCompile(`(?m)^  CONSTRAINT .* CHECK \(.*\)`)
	body         = regexp.MustCompile(`(?s) (SET NEW\.|DO ).*`)
)

func (r reader) list(query string) [][]string {
	return r.query("SELECT " + strings.ReplaceAll(query, "$", "information_schema.") + " = " + r.database)
}

func (r reader) readCatalog() {
	for aspect, query := range catalog {
		for _, row := range r.list(query) {
			r.add(Key{row[0], row[1], aspect}, spellings.Replace(strings.Join(row[2:], " | ")))
		}
	}
}

// readPrograms runs the routines. Triggers and events would write, so it reads their original text.
func (r reader) readPrograms() {
	for _, row := range r.list(`ROUTINE_NAME, IF(ROUTINE_TYPE = 'FUNCTION', 'SELECT ', 'CALL ') FROM $ROUTINES WHERE ROUTINE_SCHEMA`) {
		r.add(Key{Object: row[0], Aspect: "result"}, r.query(row[1] + generate.Quote(row[0]) + "()")[0]...)
	}
	for _, row := range r.list(`TRIGGER_NAME FROM $TRIGGERS WHERE EVENT_OBJECT_SCHEMA`) {
		r.addText(Key{Object: row[0], Aspect: "body"}, body, r.query("SHOW CREATE TRIGGER " + generate.Quote(row[0]))[0][2])
	}
	for _, row := range r.list(`EVENT_NAME FROM $EVENTS WHERE EVENT_SCHEMA`) {
		r.addText(Key{Object: row[0], Aspect: "body"}, body, r.query("SHOW CREATE EVENT " + generate.Quote(row[0]))[0][3])
	}
}

func (r reader) addText(key Key, part *regexp.Regexp, text string) {
	for _, found := range part.FindAllString(text, -1) {
		r.add(key, strings.TrimSpace(found))
	}
}
