// SPDX-License-Identifier: Apache-2.0

package sqldump

import "testing"

func TestIndexedLookupNamesTheSameTable(t *testing.T) {
	for query, want := range map[string]string{
		`show table status like 'a\_b\%'`:  engineOf + "a_b%'",
		`SHOW TRIGGERS LIKE 'it\'s'`:       "SHOW TRIGGERS WHERE `Table` = 'it\\'s'",
		`SHOW TRIGGERS LIKE 'a\\\\\_\\\\'`: "SHOW TRIGGERS WHERE `Table` = 'a\\\\_\\\\'",
		`SHOW VARIABLES LIKE 'gtid\_mode'`: `SHOW VARIABLES LIKE 'gtid\_mode'`,
	} {
		if got := IndexedLookup(query); got != want {
			t.Errorf("%s becomes %s instead of %s", query, got, want)
		}
	}
}
