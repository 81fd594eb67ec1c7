// SPDX-License-Identifier: Apache-2.0

package mysql

import "fmt"

const (
	// DefaultCharset is the character set of new data, and the default of most builds of MySQL.
	DefaultCharset = "utf8mb4"
	// OlderCharset is the default of the others, such as conda-forge's.
	OlderCharset = "utf8mb3"
)

// charsetTable is the prefix of an empty table whose name records the default character set of the data (ADR 0090).
const charsetTable = "keelson_charset_"

// BeganBefore060 is an SQL condition that holds if release 0.5.0 or an earlier one created the data. Only the
// initialization of later releases records DefaultCharset.
const BeganBefore060 = `NOT EXISTS (SELECT 1 FROM information_schema.TABLES
	WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = '` + charsetTable + DefaultCharset + `')`

func recordCharset(charset string) string { return createRecord(charsetTable + charset) }

// createRecord returns the statement for a table whose file can be found before mysqld starts.
func createRecord(table string) string {
	return `CREATE TABLE IF NOT EXISTS mysql.` + table + ` (id INT PRIMARY KEY) ENGINE = InnoDB TABLESPACE = innodb_file_per_table`
}

// CharsetFile returns the file, relative to the data directory, that exists if the data records that character set.
func CharsetFile(charset string) string { return "mysql/" + charsetTable + charset + ".ibd" }

// KeepOlderCharset returns the part of an init file that records OlderCharset if the server has it. Without the record,
// another image would change it.
func KeepOlderCharset() string {
	return conditionally(fmt.Sprintf(`@@GLOBAL.character_set_server IN ('utf8', %s)`, Quote(OlderCharset)), recordCharset(OlderCharset))
}
