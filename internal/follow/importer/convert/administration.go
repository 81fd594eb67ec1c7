// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/backup/history"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// refuseMixed stops the applier. The channel's filter would silently skip the whole statement.
const refuseMixed = "SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = " +
	"'one statement on the source has changed both an imported table and one in mysql or sys'"

// isAdministration reports whether a statement concerns only accounts, which the cutover copies, or the source's own
// caches, keys, plugins and files. Only REPAIR TABLE can change imported rows, which are then compared again.
func isAdministration(q binlog.Query) bool {
	l := lexer.New(q.Text, q.Mode)
	switch verb, noun := l.NextSQL(), l.NextSQL(); {
	case verb.Is("SET"):
		return noun.Is("PASSWORD", wordDefault)
	case verb.Is(wordCreate) && noun.Is(wordFunction):
		return isLoadable(l)
	case verb.Is(wordCreate, wordAlter, wordDrop, "RENAME"):
		return noun.Is("USER", "ROLE", "INSTANCE", "SERVER", "TABLESPACE", "UNDO", "LOGFILE", "RESOURCE", "AGGREGATE")
	default:
		return verb.Is("GRANT", "REVOKE", "FLUSH", "INSTALL", "UNINSTALL", "REPAIR") // InnoDB does not support REPAIR
	}
}

// isLoadable reads the rest of CREATE FUNCTION. Only a stored function has a list of parameters.
func isLoadable(l *lexer.Lexer) bool {
	library := false
	for t := l.NextSQL(); !t.Is("("); t = l.NextSQL() {
		if library = library || t.Is("SONAME"); t.Kind == lexer.End {
			return library
		}
	}
	return false
}

func isSystemSchema(name string) bool {
	return slices.Contains([]string{"mysql", "sys", "performance_schema"}, name)
}

// countObjects counts what a DDL statement changes in the system's schemas and in the others.
func countObjects(q binlog.Query) (system, imported int) {
	_, objects := history.Describe(q)
	for _, o := range objects {
		if isSystemSchema(o.Database) {
			system++
		}
	}
	return system, len(objects) - system
}
