// SPDX-License-Identifier: Apache-2.0

package content

import (
	"maps"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// This file reduces a definition to its outline: what servers of consecutive series print alike.

// outlineTable omits expressions and literals. Series differ in how they print functions, and in the characters of
// labels and defaults that they can show.
func outlineTable(statement string) []string {
	return normalTable(withoutExpressions(literal.ReplaceAllString(statement, "${1}''")), nil)
}

// withoutExpressions empties the parentheses of generated columns, defaults, checks, key parts and partitions.
func withoutExpressions(statement string) string {
	var b strings.Builder
	var before lexer.Token
	l, kept, depth := lexer.New(statement, lexer.Mode{}), 0, 0
	for t := l.NextSQL(); t.Kind != lexer.End; before, t = t, l.NextSQL() {
		switch end := len(statement) - len(l.Rest()); {
		case depth > 0 && t.Is("("):
			depth++
		case depth > 0 && t.Is(")"):
			depth, kept = depth-1, end-1
		case t.Is("(") && before.Is("AS", "DEFAULT", "CHECK", "(", ",", "HASH", "RANGE", "LIST", "THAN", "IN"):
			b.WriteString(statement[kept:end])
			depth, kept = 1, end
		}
	}
	return b.String() + statement[kept:]
}

// isSystemAccount reports whether MySQL maintains an account. An upgrade changes those, and can add one.
func isSystemAccount(k Key) bool {
	return k.Kind == KindAccount && strings.HasPrefix(k.Name.Database, "mysql.") && k.Name.Table == "localhost"
}

// outlineGrant reduces a row of a grant table, and reports whether anything remains. Each series has its own dynamic
// privileges, which an upgrade and GRANT ALL add, and its own default plugin for an account without a password.
func outlineGrant(table string, row map[string]string) bool {
	if table == "user" {
		if row["Create_user_priv"] == "Y" { // every upgrade then grants these two, which it implies
			row["Create_role_priv"], row["Drop_role_priv"] = "Y", "Y"
		}
		maps.DeleteFunc(row, func(column, _ string) bool {
			return !strings.HasSuffix(column, "_priv") && !slices.Contains([]string{
				"authentication_string", "User_attributes", "account_locked", "password_expired", "password_lifetime",
				"ssl_type", "ssl_cipher", "x509_issuer", "x509_subject", "max_user_connections",
			}, column)
		})
	}
	return table != "global_grants"
}
