// SPDX-License-Identifier: Apache-2.0

package script

import (
	"regexp"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// setsGTIDs matches only at the start of a statement, so it never changes data.
var setsGTIDs = regexp.MustCompile(`^SET @@(SESSION\.SQL_LOG_BIN|GLOBAL\.GTID_PURGED)\b`)

// adapt changes the statements of mysqldump that an account without global privileges cannot run.
func adapt(statement string, mode lexer.Mode) string {
	if setsGTIDs.MatchString(statement) {
		return "DO 0"
	}
	return withOwnDefiner(statement, mode)
}

// withOwnDefiner replaces the account in the DEFINER clause of a view or a stored program.
func withOwnDefiner(statement string, mode lexer.Mode) string {
	l := lexer.New(statement, mode)
	t := l.NextSQL()
	for t.Is("CREATE", "ALTER", "OR", "REPLACE", "ALGORITHM", "=", "UNDEFINED", "MERGE", "TEMPTABLE") {
		t = l.NextSQL()
	}
	if !t.Is("DEFINER") || !l.NextSQL().Is("=") {
		return statement
	}
	t = l.NextSQL()
	head, tail := strings.TrimSuffix(statement, t.Text+l.Rest()), l.Rest()
	for l.Next().Is("@", ".", "-") { // a host without quotes has several tokens
		l.Next()
		tail = l.Rest()
	}
	return head + "CURRENT_USER " + tail
}
