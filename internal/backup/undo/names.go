// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// The kinds of a table's objects whose names must be unique within its database, as information_schema spells them.
const (
	kindCheck      = "CHECK"
	kindForeignKey = "FOREIGN KEY"
	kindTrigger    = "TRIGGER"
)

// maxName is the length of an identifier in characters.
const maxName = 64

// namer chooses names that no other table of a database uses.
type namer struct {
	db   *sql.DB
	salt string
	// owners has, for each kind and database, the table that uses each name in lower case.
	owners map[[2]string]map[string]string
}

func newNamer(db *sql.DB, salt string) *namer {
	return &namer{db: db, salt: salt, owners: map[[2]string]map[string]string{}}
}

// choose returns the name for a constraint or trigger of a table, and whether the table already has it.
func (n *namer) choose(ctx context.Context, kind, original string, i *item) (name string, exists bool, err error) {
	owners, err := n.read(ctx, kind, i.final.Database)
	if err != nil {
		return "", false, err
	}
	for _, name = range candidates(original, i.Name, i.final, n.salt) {
		if owner, taken := owners[strings.ToLower(name)]; !taken || owner == i.final.Table {
			owners[strings.ToLower(name)] = i.final.Table
			return name, taken, nil
		}
	}
	return name, false, nil // the server reports the collision
}

func (n *namer) read(ctx context.Context, kind, database string) (map[string]string, error) {
	key := [2]string{kind, database}
	if owners, known := n.owners[key]; known {
		return owners, nil
	}
	query, args := `SELECT CONSTRAINT_NAME, TABLE_NAME FROM information_schema.TABLE_CONSTRAINTS
		WHERE CONSTRAINT_SCHEMA = ? AND CONSTRAINT_TYPE = ?`, []any{database, kind}
	if kind == kindTrigger {
		query, args = `SELECT TRIGGER_NAME, EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = ?`, args[:1]
	}
	rows, err := tables.Query(ctx, n.db, query, args...)
	if err != nil {
		return nil, fmt.Errorf("list the names in use: %w", err)
	}
	n.owners[key] = map[string]string{}
	for _, row := range rows {
		n.owners[key][strings.ToLower(row[0])] = row[1]
	}
	return n.owners[key], nil
}

// candidates returns the names for a constraint or trigger in order of preference. A copy beside the original's place
// never takes the original name, even if it is free: the table could then not be restored with it later.
func candidates(original string, from, to tables.Name, salt string) (names []string) {
	if from == to || from.Database != to.Database {
		names = append(names, original)
	}
	derived := original + "_restored"
	if rest, found := strings.CutPrefix(original, from.Table+"_"); found && from.Table != to.Table {
		derived = to.Table + "_" + rest
	}
	if utf8.RuneCountInString(derived) <= maxName {
		names = append(names, derived)
	}
	suffix, letters := "_"+naming.ShortHash(salt, original, to.Table), []rune(original)
	return append(names, string(letters[:min(len(letters), maxName-len(suffix))])+suffix)
}
