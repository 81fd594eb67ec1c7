// SPDX-License-Identifier: Apache-2.0

package imported

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
)

// InZone returns a program of the source with the cluster's name for its time zone. Only an event has one.
func InZone(p tables.Program, systemZone string) tables.Program {
	const setting = ", time_zone = "
	p.Session = strings.NewReplacer(setting+mysql.Quote(timezone.System), setting+mysql.Quote(systemZone),
		setting+"'posix/", setting+"'").Replace(p.Session)
	return p
}

// MoveEvent gives a cloned event the zone of InZone, and keeps its instants. In the cluster's SYSTEM, it would recur
// without the source's daylight saving, and its statements would see another local time.
func MoveEvent(ctx context.Context, db *sql.DB, database string, event tables.Program, systemZone string) error {
	const expired = 1589 // it would never run again
	moved := InZone(event, systemZone)
	if moved.Session == event.Session {
		return nil
	}
	err := InSession(ctx, db, "USE "+identifier.Quote(database), event.Session, "SET @stored = @@time_zone", moved.Session,
		strings.TrimSuffix(event.Enable(), "ENABLE")+convertedSchedule(event))
	if err != nil && !tables.IsError(err, expired) {
		return fmt.Errorf("set the time zone of event %s: %w", tables.Name{Database: database, Table: event.Name}, err)
	}
	return nil
}

// convertedSchedule returns the clause ON SCHEDULE, with its times converted from the zone in @stored.
func convertedSchedule(event tables.Program) string {
	l := lexer.New(event.Create, lexer.ParseMode(event.Session))
	previous := l.NextSQL()
	for previous.Kind != lexer.End && !previous.Is("ON") {
		previous = l.NextSQL()
	}
	words := []string{previous.Text}
	for t := l.NextSQL(); t.Kind != lexer.End && !t.Is("ON"); previous, t = t, l.NextSQL() {
		if previous.Is("AT", "STARTS", "ENDS") {
			t.Text = "CONVERT_TZ(" + t.Text + ", @stored, @@time_zone)"
		}
		words = append(words, t.Text)
	}
	return strings.Join(words, " ")
}
