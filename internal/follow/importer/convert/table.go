// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/innodb"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// table converts one statement that defines a table or an index.
type table struct {
	upgrade
	// otherEngine is true if the statement names an engine that InnoDB replaces.
	otherEngine bool
	// definitions are the columns, keys and constraints of CREATE TABLE.
	definitions tokens
}

// convertTable makes a table what a logical copy would: unencrypted InnoDB in a file of its own. Any other statement
// stays as it is.
func (u upgrade) convertTable(l tokens) {
	t, verb := &table{upgrade: u}, l.at(0)
	l = l.from(1).without("TEMPORARY", "UNIQUE", "FULLTEXT", "SPATIAL")
	if verb.Is(wordCreate) && l.at(0).Is(wordIndex) {
		t.convertKey(l)
		t.convertOptions(l.from(l.find("(")))
	}
	if !verb.Is(wordCreate, wordAlter) || !l.at(0).Is(wordTable) {
		return
	}
	l = l.from(1).without("IF", "NOT", "EXISTS")
	l = l.from(l.afterName(0))
	l = l.part(0, l.find("SELECT", "LIKE", "ORDER"))
	if i := l.find(wordPartition); i < len(l) {
		t.convertPartitions(l.from(i))
		l = l.part(0, i)
	}
	if verb.Is(wordAlter) {
		l.each(t.convertAlteration)
	} else {
		t.convertCreation(l)
	}
	t.resetBlockSizes(l)
}

// resetBlockSizes removes a hint of MyISAM, which for InnoDB is the size of compressed pages in KiB.
func (t *table) resetBlockSizes(l tokens) {
	for i, word := range l {
		if t.otherEngine && word.Is("KEY_BLOCK_SIZE") {
			if value := l.from(i + 1).without("="); strings.Trim(value.at(0).Text, "0123456789") == "" {
				value.part(0, 1).replace("0")
			}
		}
	}
}

func (t *table) convertCreation(l tokens) {
	if l.at(0).Is("(") && !l.at(1).Is("SELECT", "LIKE", "WITH", "(") {
		t.definitions, l = l.inside(0), l.from(l.after(0))
	}
	l.part(0, l.find("AS", wordTable)).each(t.convertOptions)
	t.definitions.each(t.convertDefinition)
}

func (t *table) convertAlteration(l tokens) {
	switch rest := l.from(1).without("COLUMN"); {
	case l.at(0).Is(wordAdd) && rest.at(0).Is("("):
		rest.inside(0).each(t.convertDefinition)
	case l.at(0).Is(wordAdd, "CHANGE", "MODIFY"):
		if t.convertDefinition(rest); rest.isRemoved() {
			l.remove()
		}
	case !l.at(0).Is(wordDrop, wordAlter, "RENAME", "DISCARD", "IMPORT"):
		t.convertOptions(l)
	}
}

func (t *table) convertPartitions(l tokens) {
	for i := range l.outer() {
		if l[i].Is("(") && l.at(i+1).Is(wordPartition, "SUBPARTITION") {
			l.inside(i).each(func(partition tokens) {
				t.convertOptions(partition.from(2)) // after its name
				t.convertPartitions(partition)
			})
		}
	}
}

func (t *table) convertOptions(l tokens) {
	for i := range l.outer() {
		option := l.from(i)
		name := option.without("DATA", wordIndex) // the first word of the two DIRECTORY options
		if value := name.from(1).without("="); len(value) > 0 && !option[:1].isRemoved() {
			t.convertOption(name.at(0), option[:len(option)-len(value)+1])
		}
	}
}

// convertOption takes the tokens up to the value. The cluster chooses the algorithm and the lock, because what is
// possible depends on the engine, the version and the table's earlier changes.
func (t *table) convertOption(name lexer.Token, option tokens) {
	switch value := option.from(len(option) - 1); {
	case name.Is("ENGINE") && innodb.EngineFor(value.at(0)) != "":
		value.replace(" InnoDB ")
		t.otherEngine = true
	case name.Is("ROW_FORMAT") && value.at(0).Is("FIXED"), name.Is("ALGORITHM") && value.at(0).Is("INSTANT", "INPLACE"), name.Is("LOCK"):
		value.replace(wordDefault)
	case name.Is("TABLESPACE", "DIRECTORY", "ENCRYPTION"):
		option.remove()
	case name.Is("CONNECTION"):
		value.replace("''") // mysqld would log the password of a FEDERATED table with the refused statement
	}
}

// convertDatabase removes the encryption that new tables would inherit.
func convertDatabase(l tokens) {
	if !l.at(1).Is("DATABASE", "SCHEMA") {
		return
	}
	for i, t := range l {
		if value := l.from(i + 1).without("="); t.Is("ENCRYPTION") && value.at(0).Kind == lexer.String {
			value[:1].replace("'N'")
		}
	}
}
