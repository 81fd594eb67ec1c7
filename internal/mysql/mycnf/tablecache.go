// SPDX-License-Identifier: Apache-2.0

package mycnf

import "cmp"

const (
	keyOpenTables, keyDefinitions, keyTableInstances = "table_open_cache", "table_definition_cache", "table_open_cache_instances"
	// plainInstanceSize is the number of tables in each instance of MySQL's default cache.
	plainInstanceSize = 250
)

// TableCaches are the values of table_open_cache and table_definition_cache.
type TableCaches struct {
	Open        int64 `json:"open"`
	Definitions int64 `json:"definitions"`
}

// DefinitionsFor returns the size of the definition cache for a number of open tables. Those keep their definitions.
// Once they fill the cache, that of a view is dropped after each use, and every prepared statement on a view fails
// with error 1615.
func DefinitionsFor(open int64) int64 { return clamp(open/4*5, 400, 512<<10) }

// BoundsTables reports whether the table caches are reduced when their tables take too much memory.
func BoundsTables(config map[string]string) bool {
	_, open := Value(config, keyOpenTables)
	_, definitions := Value(config, keyDefinitions)
	return !open && !definitions
}

// TableLimits returns the most tables that may be open, and the memory that they may take. An open table takes between
// 20 KiB and, with triggers, several MiB.
func (b Budget) TableLimits() (tables, bytes int64) {
	return b.openTables, b.openTables*openTableMemory + b.cacheShare()
}

func tableCaches(in Input, b Budget) []option {
	open := in.number(keyOpenTables, b.openTables)
	sizes := TableCaches{open, DefinitionsFor(open)}
	if reduced := in.TableCaches; BoundsTables(in.Settings.Config) {
		sizes = TableCaches{min(open, cmp.Or(reduced.Open, open)), min(sizes.Definitions, cmp.Or(reduced.Definitions, sizes.Definitions))}
	}
	return []option{
		number(keyOpenTables, sizes.Open),
		number(keyDefinitions, sizes.Definitions),
		// Each instance has its own copy of a table, and an equal share of the size.
		number(keyTableInstances, clamp(open/plainInstanceSize, 1, min(usableCPUs(in.CPUs, in.MemoryLimit), 16))),
	}
}
