// SPDX-License-Identifier: Apache-2.0

package mysql

import "fmt"

const countedMemory = `NAME IN ('memory/sql/Row_data_memory::memory', 'memory/sql/Filesort_buffer::sort_keys')`

// CountRowsAndSorts makes the connection memory limits apply only to the row images for the binlog and to sort buffers.
// MySQL has no other limit on the size of a row event, and this one restricts neither the reading of a row nor the
// applier (ADR 0078).
const CountRowsAndSorts = `UPDATE performance_schema.setup_instruments ` +
	`SET FLAGS = IF(` + countedMemory + `, 'controlled', '') WHERE ` + countedMemory + ` OR FLAGS = 'controlled'`

// IgnoreMappedTables keeps temporary tables in mapped files out of the memory of sessions, because the kernel can write
// them out.
const IgnoreMappedTables = `UPDATE performance_schema.setup_instruments SET ENABLED = 'NO' WHERE NAME = 'memory/temptable/physical_disk'`

// LimitStatements returns the statements after which new sessions fail with error 4082 when they send a statement of
// that many bytes. With 0, the text of a statement no longer counts.
func LimitStatements(bytes int64) []string {
	const count = `UPDATE performance_schema.setup_instruments SET FLAGS = '%s' WHERE NAME = 'memory/sql/NET::buff'`
	if bytes == 0 {
		return []string{fmt.Sprintf(count, "")}
	}
	return []string{
		fmt.Sprintf(`SET GLOBAL connection_memory_limit = CAST(LEAST(@@GLOBAL.connection_memory_limit, %d) AS UNSIGNED)`, bytes),
		fmt.Sprintf(count, "controlled"),
	}
}

// SecondsSinceRefusal selects how long ago a session last exceeded its memory limit, or NULL.
const SecondsSinceRefusal = `SELECT TIMESTAMPDIFF(SECOND, LAST_SEEN, NOW())
	FROM performance_schema.events_errors_summary_global_by_error WHERE ERROR_NUMBER = 4082`
