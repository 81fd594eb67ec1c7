// SPDX-License-Identifier: Apache-2.0

package history

import (
	"cmp"

	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

const (
	wordAlter     = "ALTER"
	wordDrop      = "DROP"
	wordRename    = "RENAME"
	wordTruncate  = "TRUNCATE"
	wordTable     = "TABLE"
	wordPartition = "PARTITION"
	wordIndex     = "INDEX"
)

// Describe returns the kind of a statement and the objects that it changes. The kind consists of constants of this
// file, and is empty for a statement that changes nothing, such as BEGIN or FLUSH.
func Describe(statement binlog.Query) (kind string, objects []listing.Object) {
	t := newTokens(statement)
	if t.take("BEGIN", "COMMIT", "ROLLBACK", "SAVEPOINT", "XA", "FLUSH", "ANALYZE", "OPTIMIZE", "REPAIR") != "" {
		return "", nil
	}
	if verb := t.take("CREATE", wordAlter, wordDrop, wordRename); verb != "" {
		return describeDefinition(verb, t)
	}
	if t.take(wordTruncate) != "" {
		t.take(wordTable)
		return "TRUNCATE TABLE", t.object()
	}
	// A session with binlog_format=STATEMENT logs these instead of rows.
	if verb := t.take("INSERT", "REPLACE", "UPDATE", "DELETE"); verb != "" {
		t.skipAll("LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "QUICK", "IGNORE", "INTO", "FROM")
		return verb + " statement", t.objects()
	}
	return cmp.Or(t.take("GRANT", "REVOKE"), "other statement"), nil
}

func describeDefinition(verb string, t *tokens) (string, []listing.Object) {
	// Options such as DEFINER and ALGORITHM come before the type.
	noun := t.find(wordTable, "TABLES", "DATABASE", "SCHEMA", wordIndex, "VIEW", "TRIGGER", "PROCEDURE", "FUNCTION", "EVENT",
		"LIBRARY", "USER", "ROLE", "TABLESPACE", "INSTANCE", "SERVER")
	t.skipAll("IF", "NOT", "EXISTS")
	kind := verb + " " + noun
	switch noun {
	case wordTable, "TABLES":
		if verb == wordAlter {
			return describeAlterTable(t)
		}
		return verb + " TABLE", t.objects()
	case "DATABASE", "SCHEMA":
		return verb + " DATABASE", []listing.Object{{Database: databaseName(t)}}
	case wordIndex:
		t.find("ON")
		return kind, t.object()
	case "TRIGGER":
		return kind, triggerAndTable(t)
	case "VIEW":
		return kind, t.objects()
	case "PROCEDURE", "FUNCTION", "EVENT", "LIBRARY":
		return kind, t.object()
	case "":
		return verb + " statement", nil
	}
	return kind, nil
}

// databaseName allows for ALTER DATABASE without a name.
func databaseName(t *tokens) string {
	if t.take("DEFAULT", "CHARACTER", "COLLATE", "READ") != "" {
		return t.statement.Database
	}
	name := t.name()
	if t.take("=") != "" {
		return t.statement.Database // it was an option that is not a reserved word
	}
	return name
}

func triggerAndTable(t *tokens) []listing.Object {
	trigger := t.object()
	if len(trigger) == 0 || t.find("ON") == "" {
		return trigger
	}
	t.statement.Database = trigger[0].Database
	return append(trigger, t.object()...)
}

// describeAlterTable names the first clause that removes data, and the other table of a RENAME or an EXCHANGE.
func describeAlterTable(t *tokens) (string, []listing.Object) {
	objects := t.object()
	var loss string
	for t.current.Kind != lexer.End {
		switch verb := t.find(wordDrop, wordTruncate, wordRename, "WITH"); verb {
		case wordDrop, wordTruncate:
			loss = cmp.Or(loss, describeLoss(verb, t))
		case wordRename:
			if t.take("COLUMN", wordIndex, "KEY") == "" {
				t.take("TO", "AS", "=")
				objects = append(objects, t.object()...)
			}
		default:
			if t.take(wordTable) != "" {
				objects = append(objects, t.object()...)
			}
		}
	}
	return "ALTER TABLE" + loss, objects
}

func describeLoss(verb string, t *tokens) string {
	switch {
	case t.take(wordPartition) != "":
		return ", " + verb + " PARTITION"
	case verb == wordDrop && t.take(wordIndex, "KEY", "PRIMARY", "FOREIGN", "CHECK", "CONSTRAINT", "DEFAULT") == "":
		return ", DROP COLUMN"
	}
	return ""
}
