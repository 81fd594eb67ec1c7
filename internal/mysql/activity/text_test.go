// SPDX-License-Identifier: Apache-2.0

package activity

import (
	"strings"
	"testing"
)

func TestAbbreviateKeepsFromAndWhere(t *testing.T) {
	columns := strings.Repeat("`shop_order` . `from` , ", 12) + "( SELECT ? FROM `u` )"
	for text, want := range map[string]string{
		"SELECT " + columns + " FROM `t` WHERE `a` = ?":       "SELECT ... FROM `t` WHERE `a` = ?",
		"select " + columns + ", count(*) from t where b = ?": "select count(...) ... from t where b = ?",
		"UPDATE `t` SET " + columns + " WHERE `a` = ?":        "UPDATE `t` SET ... WHERE `a` = ?",
		"SELECT `a` , `b` FROM `t`":                           "SELECT `a` , `b` FROM `t`",
		"SELECT * FROM " + strings.Repeat("ä", 30):            "SELECT * FROM " + strings.Repeat("ä", 16) + "...",
	} {
		if got := Abbreviate(text, 50); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
