// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/sqldump"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// Program is a trigger, view, procedure, function or event.
type Program struct {
	// Kind is the keyword, such as TRIGGER.
	Kind, Name string
	// Session is the SET statement for the settings that the program was created with, and keeps.
	Session string
	// Create does not qualify names in the program's own database. An event is created disabled.
	Create string
	// Enabled is true for an event that is enabled on this server. A replica shows none as enabled.
	Enabled bool
}

var (
	triggerHeader = regexp.MustCompile(`(?s)^(CREATE DEFINER=.*? TRIGGER )` + anyName + `( (?:BEFORE|AFTER) \w+ ON )` + anyName + `( FOR EACH ROW .*)$`)
	createDefiner = regexp.MustCompile(`^CREATE DEFINER=` + anyName + `(?:@` + anyName + `)?`)
	eventStatus   = regexp.MustCompile(`(?s)^(.*? ON COMPLETION (?:NOT )?PRESERVE )(ENABLE|DISABLE ON \w+|DISABLE)(.*)$`)
)

// anyName also matches an identifier that was printed with ANSI_QUOTES.
const anyName = `(?:` + quotedName + `|"(?:[^"]|"")+")`

// Moved returns a trigger with another name, for another table.
func (p Program) Moved(name, table string) Program {
	if m := triggerHeader.FindStringSubmatch(p.Create); m != nil {
		p.Name, p.Create = name, m[1]+identifier.Quote(name)+m[2]+identifier.Quote(table)+m[3]
	}
	return p
}

// Triggers returns the triggers of a table. Creating them in this order keeps the order in which they fire.
func Triggers(ctx context.Context, db *sql.DB, table Name) ([]Program, error) {
	return ReadPrograms(ctx, db, table.Database, ListTriggers, table.Database, table.Table)
}

// ListTriggers selects the kinds and names of the triggers for a database and a table.
const ListTriggers = `SELECT 'TRIGGER', TRIGGER_NAME FROM information_schema.TRIGGERS
	WHERE EVENT_OBJECT_SCHEMA = ? AND EVENT_OBJECT_TABLE = ? ORDER BY ACTION_ORDER, TRIGGER_NAME`

// Programs returns the routines, views and events of a database. Views that use fewer other views come first.
func Programs(ctx context.Context, db *sql.DB, database string) (all []Program, err error) {
	for _, list := range []string{
		`SELECT ROUTINE_TYPE, ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = ? ORDER BY 2`,
		`SELECT 'VIEW', TABLE_NAME FROM information_schema.VIEWS v WHERE TABLE_SCHEMA = ? ORDER BY (
			SELECT COUNT(*) FROM information_schema.VIEW_TABLE_USAGE u JOIN information_schema.VIEWS USING (TABLE_SCHEMA, TABLE_NAME)
			WHERE u.VIEW_SCHEMA = v.TABLE_SCHEMA AND u.VIEW_NAME = v.TABLE_NAME), 2`,
		`SELECT 'EVENT', EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA = ? ORDER BY 2`,
	} {
		programs, err := ReadPrograms(ctx, db, database, list, database)
		if err != nil {
			return nil, err
		}
		all = append(all, programs...)
	}
	return all, nil
}

// ReadPrograms returns the programs of a database that a query lists by kind and name.
func ReadPrograms(ctx context.Context, db *sql.DB, database, list string, args ...any) ([]Program, error) {
	names, err := Query(ctx, db, list, args...)
	if err != nil || len(names) == 0 {
		return nil, err
	}
	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer Discard(conn)
	return ReadProgramsIn(ctx, conn, database, names)
}

// ReadProgramsIn reads programs by kind and name. It changes the session's database. It leaves the results unconverted,
// as OpenReader does, or closes the session, so that rows can be read afterwards.
func ReadProgramsIn(ctx context.Context, conn *sql.Conn, database string, names [][]string) (programs []Program, _ error) {
	defer func() {
		if Exec(ctx, conn, "SET character_set_results = binary") != nil {
			Discard(conn)
		}
	}()
	// Without the conversion, a definition would arrive in the character set of the client that created it.
	if err := Exec(ctx, conn, "SET character_set_results = utf8mb4", "USE "+identifier.Quote(database)); err != nil {
		return nil, err
	}
	for _, name := range names {
		program, err := readProgram(ctx, conn, name[0], name[1])
		if err != nil {
			return nil, fmt.Errorf("read the definition of %s: %w", identifier.Quote(database, name[1]), err)
		}
		programs = append(programs, program)
	}
	return programs, nil
}

func readProgram(ctx context.Context, conn *sql.Conn, kind, name string) (Program, error) {
	show := "SHOW CREATE " + kind + " " + identifier.Quote(name)
	row, err := QueryRow(ctx, conn, show)
	if err != nil {
		return Program{}, err
	}
	p := parseProgram(kind, name, row)
	if isASCII(p.Create) && !strings.Contains(p.Create, "?") {
		return p, nil
	}
	if err := Exec(ctx, conn, "SET character_set_results = binary"); err != nil {
		return Program{}, err
	}
	if row, err = QueryRow(ctx, conn, show); err != nil {
		return Program{}, err
	}
	p.Create = withIntroducedStrings(p.Create, parseProgram(kind, name, row).Create, lexer.ParseMode(p.Session))
	return p, Exec(ctx, conn, "SET character_set_results = utf8mb4")
}

// Enable returns the statement that enables an event in the current database. Without the definer, the event would get
// the privileges of whoever runs the statement.
func (p Program) Enable() string {
	return "ALTER" + strings.TrimPrefix(createDefiner.FindString(p.Create), "CREATE") + " EVENT " + identifier.Quote(p.Name) + " ENABLE"
}

// parseProgram reads a row of SHOW CREATE, whose columns depend on the kind.
func parseProgram(kind, name string, row []string) Program {
	p := Program{Kind: kind, Name: name}
	session := func(mode, collation string) string {
		return "SET sql_mode = " + mysql.Quote(sqldump.CurrentModes(mode)) + ", collation_connection = " + mysql.Quote(collation)
	}
	switch kind {
	case "VIEW":
		p.Create, p.Session = row[1], session("", row[3])
	case "EVENT":
		p.Create, p.Session = row[3], session(row[1], row[5])+", time_zone = "+mysql.Quote(row[2])
		if m := eventStatus.FindStringSubmatch(p.Create); m != nil {
			p.Create, p.Enabled = sqldump.LoadableEvent(m[1]+"DISABLE"+m[3], row[1]), m[2] == "ENABLE"
		}
	default:
		p.Create, p.Session = row[2], session(row[1], row[4])
	}
	p.Create = sqldump.WithExactComment(p.Create, p.Session)
	return p
}
