// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// contents maps a statement to its result. Two servers with equal contents are the same to their users.
type contents map[string]string

// differences lists the statements whose results differ.
func (c contents) differences(got contents) []string {
	all := maps.Clone(c)
	maps.Copy(all, got)
	var lines []string
	for _, statement := range slices.Sorted(maps.Keys(all)) {
		want, wanted := c[statement]
		if found, exists := got[statement]; want != found || wanted != exists {
			lines = append(lines, fmt.Sprintf("%s\n  source:   %q\n  restored: %q", statement, want, found))
		}
	}
	return lines
}

// inspector reads the contents of a server in one session.
type inspector struct {
	*session
	found contents
}

var (
	// impliedCharacterSet is printed only for a column whose definition named the collation, as a dump's does.
	impliedCharacterSet = regexp.MustCompile(` CHARACTER SET \w+ COLLATE `)
	autoIncrement       = regexp.MustCompile(`AUTO_INCREMENT=\d+`)
	eventStatus         = regexp.MustCompile(` (ENABLE|DISABLE( ON \w+)?) DO `)
)

const ownSchemas = `NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`

// contents reads every object and row of the primary, and asks the questions in each database that has the tables.
func (w *world) contents(questions []string) contents {
	w.t.Helper()
	in := inspector{session: w.admin(w.ha.primary), found: contents{}}
	in.db.SetMaxIdleConns(1)
	defer func() { w.must(in.db.Close()) }()
	in.exec(`SET SESSION show_gipk_in_create_table_and_information_schema = ON, group_concat_max_len = 100000,
		information_schema_stats_expiry = 0, max_execution_time = 0, sql_quote_show_create = ON`)
	in.server()
	in.accounts()
	for _, schema := range in.list(`SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME ` + ownSchemas) {
		in.schema(schema[0])
	}
	for _, schema := range in.list(`SELECT TABLE_SCHEMA FROM information_schema.TABLES WHERE TABLE_NAME = 'article'`) {
		in.exec("USE " + identifier.Quote(schema[0]))
		for _, question := range questions {
			// A question about an index that does not exist yet must fail in the same way.
			if err := in.try(question); err != nil {
				in.found[schema[0]+": "+question] = err.Error()
			} else {
				in.found[schema[0]+": "+question] = in.query(question)
			}
		}
	}
	return in.found
}

func (in inspector) list(query string) [][]string {
	var rows [][]string
	for line := range strings.Lines(in.query(query)) {
		rows = append(rows, strings.Split(strings.TrimSuffix(line, "\n"), "\t"))
	}
	return rows
}

func (in inspector) ask(statement string) { in.found[statement] = in.query(statement) }

func (in inspector) askUnordered(statement string) {
	in.found[statement] = strings.Join(slices.Sorted(slices.Values(in.rows(statement))), "\n")
}

func (in inspector) server() {
	in.askUnordered(`SELECT component_urn FROM mysql.component`)
	in.askUnordered(`SELECT * FROM mysql.plugin`)
	in.askUnordered(`SELECT NAME, ZIP_PAGE_SIZE, AUTOEXTEND_SIZE FROM information_schema.INNODB_TABLESPACES WHERE SPACE_TYPE = 'General'`)
	in.askUnordered(`SELECT * FROM information_schema.ST_SPATIAL_REFERENCE_SYSTEMS WHERE SRS_ID > 32767`)
	in.askUnordered(`SELECT TABLE_SCHEMA, TABLE_NAME, ENGINE, ROW_FORMAT FROM information_schema.TABLES WHERE TABLE_SCHEMA ` + ownSchemas)
	in.askUnordered(`SELECT TRIGGER_SCHEMA, TRIGGER_NAME, ACTION_ORDER FROM information_schema.TRIGGERS`)
}

func (in inspector) accounts() {
	for _, row := range in.list(`SELECT User, Host FROM mysql.user WHERE User NOT LIKE '` + naming.AccountManager + `%'`) {
		account := mysql.Quote(row[0]) + "@" + mysql.Quote(row[1])
		in.askUnordered("SHOW GRANTS FOR " + account)
		if row[0] != owner { // a restore gives it the password in the Secret
			in.ask("SHOW CREATE USER " + account)
			in.ask("SELECT User_attributes FROM mysql.user WHERE User = " + mysql.Quote(row[0]))
		}
	}
}

func (in inspector) schema(name string) {
	in.ask("SHOW CREATE DATABASE " + identifier.Quote(name))
	of := " = " + mysql.Quote(name)
	for _, query := range []string{
		`SELECT IF(TABLE_TYPE = 'VIEW', 'VIEW', 'TABLE'), TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA` + of,
		`SELECT ROUTINE_TYPE, ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA` + of,
		`SELECT 'TRIGGER', TRIGGER_NAME FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA` + of,
		`SELECT 'EVENT', EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA` + of,
	} {
		for _, object := range in.list(query) {
			kind, quoted := object[0], identifier.Quote(name)+"."+identifier.Quote(object[1])
			statement := "SHOW CREATE " + kind + " " + quoted
			in.ask(statement)
			switch text := in.found[statement]; kind {
			case "TRIGGER": // the last column is the time of creation
				in.found[statement] = text[:strings.LastIndexByte(text, '\t')]
			case "EVENT":
				// The scheduler, which does not run here, decides on the status. The last column is the database's
				// collation, which mysqldump does not keep for an event.
				in.found[statement] = eventStatus.ReplaceAllString(text[:strings.LastIndexByte(text, '\t')], " DO ")
			case "TABLE", "VIEW":
				in.found[statement] = autoIncrement.ReplaceAllStringFunc(impliedCharacterSet.ReplaceAllString(text, " COLLATE "), in.nextID)
				in.table(name, object[1], quoted)
			}
		}
	}
}

// nextID returns the value that a counter leads to. An applier advances it by one, and a client by the increment.
func (in inspector) nextID(counter string) string {
	return "next ID " + in.query("SELECT 1 + CEIL(("+strings.TrimPrefix(counter, "AUTO_INCREMENT=")+
		" - 1) / @@auto_increment_increment) * @@auto_increment_increment")
}

// table reads all columns, including the invisible ones.
func (in inspector) table(schema, name, quoted string) {
	var values []string
	for _, column := range in.list(`SELECT COLUMN_NAME, COLUMN_TYPE, COLLATION_NAME FROM information_schema.COLUMNS
		WHERE TABLE_SCHEMA = ` + mysql.Quote(schema) + ` AND TABLE_NAME = ` + mysql.Quote(name) + ` ORDER BY ORDINAL_POSITION`) {
		in.found["column "+strconv.Itoa(len(values))+" of "+quoted] = strings.Join(column, " ")
		values = append(values, "IFNULL(HEX(CAST("+identifier.Quote(column[0])+" AS BINARY)), 'NULL')")
	}
	rows := in.rows("SELECT " + strings.Join(values, ", ") + " FROM " + quoted)
	in.found["rows of "+quoted] = strings.Join(slices.Sorted(slices.Values(rows)), "\n")
}
