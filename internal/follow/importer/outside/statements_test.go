// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"fmt"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

func TestStatementNamesItsTablesOrIsNotConfined(t *testing.T) {
	for text, want := range map[string]string{
		"UPDATE a x SET v = UUID(), w = 1":               "[`s`.`a`] true",
		"REPLACE INTO a SELECT 1, 2 FROM b JOIN c":       "[`s`.`a`] true",
		"DELETE FROM a WHERE id IN (1, 2)":               "[`s`.`a`] true",
		"REPAIR TABLE a, o.b":                            "[`s`.`a` `o`.`b`] true",
		"UPDATE a JOIN b USING (id) SET b.v = 1":         "[`s`.`a`] false",
		"UPDATE a x, b y SET y.v = 1":                    "[`s`.`a`] false",
		"DELETE x FROM b x":                              "[`s`.`x`] false",
		"INSERT INTO a VALUES (`Next`())":                "[`s`.`a`] false",
		"WITH c AS (SELECT 1) UPDATE b SET v = 1":        "[``.``] false",
		"SELECT `s`.`f`()":                               "[``.``] false",
		"UPDATE mysql.heartbeat SET v = 1":               "[] true",
		"DROP /*!40005 TEMPORARY */ TABLE IF EXISTS `a`": "[] false",
	} {
		q := binlog.Query{Database: "s", Text: text}
		_, names := Describe(q)
		if got := fmt.Sprint(names, IsConfined(q, func(name string) bool { return name == "next" })); got != want {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
}
