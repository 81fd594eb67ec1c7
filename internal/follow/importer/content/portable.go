// SPDX-License-Identifier: Apache-2.0

package content

import (
	"regexp"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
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

// Portable returns a CREATE TABLE statement for an unencrypted InnoDB table in a file of its own.
func Portable(t tables.Table) string {
	options := t.Definition.Options()
	return strings.TrimSuffix(t.Statement, options) + storageOption.ReplaceAllStringFunc(options, func(match string) string {
		switch {
		case match[0] == '\'' || match[0] == '`':
			return match
		case strings.HasPrefix(match, "ENGINE"):
			return "ENGINE=InnoDB"
		}
		return ""
	})
}

// Differences returns what the user must accept for a logical copy of some columns.
func Differences(limits []tables.Limit) []check.Difference {
	differences := make([]check.Difference, len(limits))
	for i, l := range limits {
		differences[i] = check.LogicalLimit(l.Table.Database, l.Table.Table, l.Column, string(l.Cause))
	}
	return differences
}
