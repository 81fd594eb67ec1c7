// SPDX-License-Identifier: Apache-2.0

package mysql

const countedMemory = `NAME IN ('memory/sql/Row_data_memory::memory', 'memory/sql/Filesort_buffer::sort_keys')`

// CountRowsAndSorts makes the connection memory limits apply only to the row images for the binlog and to sort buffers.
// MySQL has no other limit on the size of a row event, and this one restricts neither the reading of a row nor the
// applier (ADR 0078).
const CountRowsAndSorts = `UPDATE performance_schema.setup_instruments ` +
	`SET FLAGS = IF(` + countedMemory + `, 'controlled', '') WHERE ` + countedMemory + ` OR FLAGS = 'controlled'`

// IgnoreMappedTables keeps temporary tables in mapped files out of the memory of sessions, because the kernel can write
// them out.
const IgnoreMappedTables = `UPDATE performance_schema.setup_instruments SET ENABLED = 'NO' WHERE NAME = 'memory/temptable/physical_disk'`
