// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestNormalizeRemovesLiterals(t *testing.T) {
	for give, want := range map[string]string{
		"SELECT c FROM t1\n\tWHERE id=? AND k = 42":             "SELECT c FROM t1 WHERE id=? AND k = ?",
		`SELECT 'a''b', "c""d", '', x'4F', 0x4F, 1.5e-3, .5`:    "SELECT ?, ?, ?, x?, ?, ?, ?",
		"SELECT `a b1`, t.c2 FROM é1 WHERE a IN (1, 'x', ?)":    "SELECT `a b1`, t.c2 FROM é1 WHERE a IN (...)",
		"INSERT INTO t VALUES (1,2),(3,4), (?, ?)":              "INSERT INTO t VALUES (...)",
		"SELECT /* it's secret */ 1 -- secret\n, 2--3 # secret": "SELECT ? , ?--?",
		`SELECT 'a\nb', 1`:                      "SELECT ?, ?",
		`SELECT 'a\', 'secret'`:                 "SELECT ...",
		`SELECT 'a\\', 'secret'`:                "SELECT ...",
		"SELECT 'truncated secr":                "SELECT ...",
		"SELECT /* truncated secr":              "SELECT ...",
		"SELECT /*!80000 'a*/secret' */":        "SELECT ...",
		"CREATE FUNCTION f() AS $x$ secret $x$": "CREATE FUNCTION f() AS ...",
		"SELECT `\x1b[2J\u202e\xff`":            "SELECT `\ufffd[2J\ufffd\ufffd`",
	} {
		if got := Normalize(give); got != want {
			t.Errorf("Normalize(%q) = %q, want %q", give, got, want)
		}
	}
}

func FuzzNormalizeHidesString(f *testing.F) {
	f.Add(`a\`)
	f.Add("`/*\n--")
	f.Add(strings.Repeat("é", MaxText))
	f.Fuzz(func(t *testing.T, value string) {
		plain := strings.ReplaceAll(value, "'", "''")
		for _, escaped := range []string{plain, strings.ReplaceAll(plain, `\`, `\\`)} {
			if got := Normalize("SELECT '" + escaped + "', 'secret'"); got != "SELECT ?, ?" && got != "SELECT ..." {
				t.Errorf("the literal %q gives %q", escaped, got)
			}
		}
		if got := Normalize(value); len(got) > MaxText || !utf8.ValidString(got) {
			t.Errorf("Normalize(%q) = %q", value, got)
		}
	})
}
