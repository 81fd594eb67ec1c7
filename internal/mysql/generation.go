// SPDX-License-Identifier: Apache-2.0

package mysql

import "fmt"

// generationTable records which defaults the data was created with. It is part of the data, so clones, physical
// backups and dumps carry it. It is empty in data that release 0.2.0 or an earlier one created (ADR 0040).
const generationTable = `mysql.keelson_defaults`

// CreateGenerationTable creates the table that SetByGeneration reads. Run it without a binlog.
const CreateGenerationTable = `CREATE TABLE IF NOT EXISTS ` + generationTable +
	` (generation INT UNSIGNED NOT NULL PRIMARY KEY) ENGINE = InnoDB`

// RecordGeneration returns the statements that mark new data as having the current defaults.
func RecordGeneration() []string {
	return []string{CreateGenerationTable, `INSERT INTO ` + generationTable + ` VALUES (1)`, recordCharset(DefaultCharset), RecordNativeKeys()}
}

// SetByGeneration returns a statement that sets a global variable to current, or to legacy if the data has no record.
func SetByGeneration(variable, current, legacy string) string {
	return fmt.Sprintf(`SET GLOBAL %s = IF(EXISTS (SELECT 1 FROM %s), %s, %s)`,
		variable, generationTable, Quote(current), Quote(legacy))
}

// SetTimeZone returns a statement that has the effect of the option default_time_zone.
func SetTimeZone(name string) string { return `SET GLOBAL time_zone = ` + Quote(name) }
