// SPDX-License-Identifier: Apache-2.0

package content

import (
	"regexp"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

const (
	quotedText = `'(?:[^'\\]|\\.|'')*'`
	quotedName = "`(?:[^`]|``)+`"
)

// storageOption matches the options that depend on the source's files or engines. It also matches quoted text, so that
// nothing inside it is taken for an option.
var storageOption = regexp.MustCompile(quotedText + `|` + quotedName + `|\bENGINE ?= ?\w+|\bROW_FORMAT=FIXED|` +
	`\b(?:DATA DIRECTORY|INDEX DIRECTORY|ENCRYPTION) ?= ?` + quotedText + `|\bTABLESPACE (?:= )?` + quotedName)

var (
	engine = regexp.MustCompile(`\bENGINE=\w+`)
	// blockSize is a hint for MyISAM, but for InnoDB the size of compressed pages. The group is kept.
	blockSize = regexp.MustCompile(`(` + quotedText + `|` + quotedName + `)| KEY_BLOCK_SIZE=\d+`)
	// partitionName matches a name that the source prints without quotes, although the cluster may reserve it. A quoted
	// text has no line break.
	partitionName = regexp.MustCompile(`(\n[ (]+(?:SUB)?PARTITION )(\w+) ([A-Z_]+ (?:=|LESS|IN|DIRECTORY))`)
)

// Portable returns a CREATE TABLE statement for an unencrypted InnoDB table in a file of its own.
func Portable(t tables.Table) string {
	options := t.Definition.Options()
	head := strings.TrimSuffix(t.Statement, options)
	if engine.FindString(options) != "ENGINE=InnoDB" {
		head, options = blockSize.ReplaceAllString(head, "$1"), blockSize.ReplaceAllString(options, "$1")
	}
	options = partitionName.ReplaceAllString(options, "$1`$2` $3")
	return head + storageOption.ReplaceAllStringFunc(options, func(match string) string {
		switch {
		case match[0] == '\'' || match[0] == '`':
			return match
		case strings.HasPrefix(match, "ENGINE"):
			return "ENGINE=InnoDB"
		}
		return ""
	})
}
