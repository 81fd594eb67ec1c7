// SPDX-License-Identifier: Apache-2.0

package sqldump

import "strings"

const engineOf = "SELECT TABLE_NAME, ENGINE FROM information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = '"

// IndexedLookup returns a query of mysqldump in a form that reads one table. mysqldump asks for the status and the
// triggers of each table with LIKE, for which MySQL 8 and later read all tables of the database. MySQL 5.7 does the
// opposite, and must get the original. Of the status, mysqldump reads only the engine, which needs no statistics.
func IndexedLookup(query string) string {
	for like, where := range map[string]string{
		"show table status like '": engineOf,
		"SHOW TRIGGERS LIKE '":     "SHOW TRIGGERS WHERE `Table` = '",
	} {
		if pattern, found := strings.CutPrefix(query, like); found {
			return where + strings.NewReplacer(`\\\\`, `\\`, `\_`, `_`, `\%`, `%`).Replace(pattern)
		}
	}
	return query
}
