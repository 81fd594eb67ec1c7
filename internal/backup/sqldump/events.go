// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// LoadableEvent removes ON COMPLETION NOT PRESERVE, which is the default, from a CREATE EVENT statement if its SQL mode
// has HIGH_NOT_PRECEDENCE. MySQL prints the clause, but cannot parse it in that mode.
func LoadableEvent(statement, sqlMode string) string {
	if !strings.Contains(sqlMode, "HIGH_NOT_PRECEDENCE") {
		return statement
	}
	l := lexer.New(statement, lexer.ParseMode(sqlMode))
	for t := l.Next(); t.Kind != lexer.End && !t.Is("DO"); t = l.Next() {
		if rest, found := strings.CutPrefix(l.Rest(), " ON COMPLETION NOT PRESERVE"); found {
			return strings.TrimSuffix(statement, l.Rest()) + rest
		}
	}
	return statement
}
