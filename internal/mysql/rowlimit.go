// SPDX-License-Identifier: Apache-2.0

package mysql

// CountOnlyRowImages makes connection_memory_limit apply to the row images for the binlog and to nothing else. MySQL
// has no other limit on the size of a row event, and this one restricts neither reads nor the applier (ADR 0078).
const CountOnlyRowImages = `UPDATE performance_schema.setup_instruments ` +
	`SET FLAGS = IF(NAME = 'memory/sql/Row_data_memory::memory', 'controlled', '') ` +
	`WHERE NAME = 'memory/sql/Row_data_memory::memory' OR FLAGS = 'controlled'`
