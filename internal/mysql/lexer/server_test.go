// SPDX-License-Identifier: Apache-2.0

package lexer

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// randomQueries returns statements that select numbers between strings, names and comments. Some of those are not
// escaped, so only the server can tell which numbers are SQL.
func randomQueries(r *rand.Rand, mode Mode) string {
	var text strings.Builder
	text.WriteString("SELECT " + pick(r, "", "/*+ ; */") + "100")
	for number := 101; number < 106; number++ {
		quote, valid := pick(r, "'", `"`, "`"), randomToken(r, mode).Text
		filler := pick(r, valid, valid, "/*!50100 "+valid+"*/", quote+noise(r)+quote, `'\', 200 #'`+"\n", `"\", 201 #"`+"\n",
			"/* /* , 204 */", "--0", "--\x7f, 202\n", "*/* , 203 */1")
		fmt.Fprintf(&text, " %s %s %d", filler, pick(r, ",", "; SELECT"), number)
	}
	return text.String()
}

// selected returns the values that the server returns, with a semicolon after those of each statement.
func selected(t *testing.T, db *sql.DB, text string) (values []string, _ error) {
	t.Helper()
	rows, err := db.QueryContext(t.Context(), text)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	for more := true; more && rows.Next(); more = rows.NextResultSet() {
		row, err := rows.Columns()
		if err != nil {
			return nil, err
		}
		targets := make([]any, len(row))
		for i := range row {
			targets[i] = &row[i]
		}
		if err := rows.Scan(targets...); err != nil {
			return nil, err
		}
		values = append(append(values, row...), ";")
	}
	return values, rows.Err()
}

// predicted returns what selected should return.
func predicted(tokens []Token) (values []string) {
	for _, t := range tokens {
		if t.Text == ";" || t.Kind == Word && len(t.Text) == 3 && t.Text[0] <= '9' {
			values = append(values, t.Text)
		}
	}
	return slices.Compact(append(values, ";"))
}

func TestTokensEndWhereTheServerEndsThem(t *testing.T) {
	const seeds = 500
	server := mysqld.StartBare(t)
	for _, sqlMode := range sqlModes {
		db, err := sql.Open("mysql", "root@unix("+server.Socket+")/?multiStatements=true&sql_mode='"+sqlMode+"'")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = db.Close() })
		mode := ParseMode(sqlMode)
		var refusals []error
		for seed := range uint64(seeds) {
			text := randomQueries(rand.New(rand.NewPCG(seed, 0)), mode)
			want, err := selected(t, db, text)
			if err != nil {
				refusals = append(refusals, err)
				continue
			}
			for _, tokens := range [][]Token{textTokens(text, mode), scriptTokens(text, mode)} {
				if got := predicted(tokens); !slices.Equal(got, want) {
					t.Errorf("%q in mode %q: got %q, and the server %q", text, sqlMode, got, want)
				}
			}
		}
		if len(refusals) > seeds/2 {
			t.Errorf("in mode %q, the server refused %d of %d texts, the first with %v", sqlMode, len(refusals), seeds, refusals[0])
		}
	}
}
