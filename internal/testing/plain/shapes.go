// SPDX-License-Identifier: Apache-2.0

package plain

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// Shape is the work of one kind of application. Every step succeeds on a plain server, with only one right answer.
type Shape struct {
	Name  string
	Steps []Step
}

// Shapes generates the shapes of a seed for a memory limit. Each has its own tables.
func Shapes(seed uint64, mebibytes int64) (shapes []Shape) {
	for _, kind := range []struct {
		name     string
		generate func(*generator)
	}{
		{"queries", (*generator).queries},
		{"lookups", (*generator).lookups},
		{"reports", (*generator).reports},
		{"dumps", (*generator).dumps},
		{"sorts", (*generator).sorts},
		{"triggers", (*generator).triggers},
		{"wide", (*generator).wideTables},
		{"tables", (*generator).manyTables},
		{"views", (*generator).views},
	} {
		g := &generator{Rand: rand.New(rand.NewPCG(seed, uint64(len(shapes)))), small: mebibytes < 1024} //nolint:gosec // no secret
		kind.generate(g)
		shapes = append(shapes, Shape{kind.name, g.steps})
	}
	return shapes
}

// cacheInstances is MySQL's default for table_open_cache_instances. That many consecutive sessions use them all.
const cacheInstances = 16

type generator struct {
	*rand.Rand
	steps []Step
	small bool
}

// fitting scales down what takes much memory at one time. Below 1Gi, a quarter as much memory is left for
// statements, and an instance is right to refuse what would kill it.
func (g *generator) fitting(n int) int {
	if g.small {
		return n / 4
	}
	return n
}

func (g *generator) addf(session int, format string, args ...any) {
	g.steps = append(g.steps, Step{Session: session, SQL: fmt.Sprintf(format, args...)})
}

func (g *generator) togetherf(session int, format string, args ...any) {
	g.addf(session, format, args...)
	g.steps[len(g.steps)-1].Together = true
}

func (g *generator) pick(choices ...string) string { return choices[g.IntN(len(choices))] }

// columns defines c0, c1 and so on, with types that accept a small number.
func (g *generator) columns(n int) string {
	return list(n, ", ", func(i int) string {
		return fmt.Sprintf("c%d %s", i, g.pick("INT", "BIGINT", "DECIMAL(8,2)", "VARCHAR(12)", "VARCHAR(20)", "SMALLINT"))
	})
}

// fill creates a table with thousands of rows, whose column body has that many bytes. It needs no temporary table, so
// that a fault of those shows in the queries and not as missing rows.
func (g *generator) fill(table string, rows, bytes int) {
	const batch = 1000
	g.addf(0, "CREATE TABLE %s (id INT PRIMARY KEY, kind INT, body VARCHAR(%d))", table, bytes)
	for first := 0; first < rows; first += batch {
		g.addf(0, "INSERT INTO %s VALUES %s", table, list(batch, ", ", func(i int) string {
			return fmt.Sprintf("(%d, %d, RPAD('', %d, SHA2(%d, 256)))", first+i, g.IntN(50), bytes, g.Uint64())
		}))
	}
}

// dumps loads tables as mysqldump writes them, in statements of 1 MiB. Short values make the largest parse trees.
func (g *generator) dumps() {
	const statementBytes, statements = 1046528, 4
	for n, kind := range []struct {
		columns int
		typ     string
		bytes   int
		value   func(int) string
	}{
		{41, "INT", statementBytes, func(int) string { return fmt.Sprint(g.IntN(10)) }},
		// A negative number is two items, so a whole statement of them needs more than 512Mi has.
		{2 + g.IntN(20), "INT", g.fitting(statementBytes), func(int) string { return g.pick("NULL", "-1", "0", "-7") }},
		{2 + g.IntN(40), "VARCHAR(10)", statementBytes, func(int) string { return g.pick("''", "'a'", `'\''`, "'😀'") }},
		{2 + g.IntN(10), "JSON", statementBytes, func(int) string { return g.pick("'[]'", `'{\"a\": [1, 2.5, null]}'`, "NULL") }},
	} {
		table := fmt.Sprint("dump", n)
		g.addf(0, "CREATE TABLE %s (%s) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4", table,
			list(kind.columns, ", ", func(i int) string { return fmt.Sprintf("c%d %s", i, kind.typ) }))
		g.addf(0, "LOCK TABLES %s WRITE", table)
		g.addf(0, "ALTER TABLE %s DISABLE KEYS", table)
		for range statements {
			var rows strings.Builder
			for rows.Len() < kind.bytes-1024 {
				rows.WriteString(",(" + list(kind.columns, ",", kind.value) + ")")
			}
			g.addf(0, "INSERT INTO %s VALUES %s", table, rows.String()[1:])
		}
		g.addf(0, "ALTER TABLE %s ENABLE KEYS", table)
		g.addf(0, "UNLOCK TABLES")
		g.addf(1, "SELECT COUNT(*), SUM(CRC32(JSON_ARRAY(%s))) FROM %s", list(kind.columns, ",", func(i int) string { return fmt.Sprint("c", i) }), table)
	}
}

// sorts runs 50 sorts at once, with MySQL's sort buffer and with a commonly configured one.
func (g *generator) sorts() {
	const rows = 6000
	sessions := g.fitting(50)
	g.fill("sorted", rows, 900)
	for _, buffer := range []string{"4194304", "DEFAULT"} {
		for session := range sessions {
			g.addf(session, "SET sort_buffer_size = %s", buffer)
		}
		for session := range sessions {
			g.togetherf(session, "SELECT id, body FROM sorted ORDER BY body %s LIMIT %d, 3"+ordered, g.pick("ASC", "DESC"), rows-3-g.IntN(500))
		}
	}
}

// triggers updates audited tables. Each open instance of a table holds the parsed bodies of its triggers.
func (g *generator) triggers() {
	const tables, columns = 60, 30
	g.addf(0, "CREATE TABLE audit (id INT AUTO_INCREMENT PRIMARY KEY, tab INT, col INT, was VARCHAR(30), now VARCHAR(30))")
	for n := range tables {
		g.addf(0, "CREATE TABLE audited%d (id INT PRIMARY KEY, %s)", n, g.columns(columns))
		for _, event := range [][3]string{{"INSERT", "NULL", "NEW.c#"}, {"UPDATE", "OLD.c#", "NEW.c#"}, {"DELETE", "OLD.c#", "NULL"}} {
			check := fmt.Sprintf("IF NOT (%[2]s <=> %[3]s) THEN INSERT INTO audit (tab, col, was, now) VALUES (%[1]d, #, %[2]s, %[3]s); END IF;",
				n, event[1], event[2])
			g.addf(0, "CREATE TRIGGER audited%[1]d_%[2]s AFTER %[2]s ON audited%[1]d FOR EACH ROW BEGIN %[3]s END", n, event[0],
				list(columns, " ", func(i int) string { return strings.ReplaceAll(check, "#", fmt.Sprint(i)) }))
		}
		g.addf(0, "INSERT INTO audited%d (id, c0) VALUES (1, 1)", n)
	}
	for session := range cacheInstances {
		for n := range tables {
			g.addf(session, "UPDATE audited%d SET c%d = %d WHERE id = 1", n, g.IntN(columns), g.IntN(1000))
		}
	}
	g.addf(0, "SELECT tab, col, was, now FROM audit ORDER BY id"+ordered)
}

// wideTables uses tables with hundreds of columns from every instance of the table cache.
func (g *generator) wideTables() {
	const tables = 60
	for n := range tables {
		columns := 200 + g.IntN(200)
		g.addf(0, "CREATE TABLE wide%d (id INT PRIMARY KEY, %s)", n, list(columns, ", ", func(i int) string {
			return fmt.Sprintf("c%d %s", i, g.pick("INT", "BIGINT", "DECIMAL(8,2)", "VARCHAR(4)", "TINYINT", "SMALLINT"))
		}))
		g.addf(0, "INSERT INTO wide%d VALUES (1, %s)", n, list(columns, ", ", func(int) string { return fmt.Sprint(g.IntN(100)) }))
	}
	for session := range cacheInstances {
		for n := range tables {
			g.addf(session, g.pick("SELECT * FROM wide%d", "SELECT DISTINCT * FROM wide%[1]d UNION SELECT * FROM wide%[1]d",
				"UPDATE wide%d SET c7 = c7 + 1"), n)
		}
	}
}

// manyTables has a group of related tables for each tenant, and reads the schema as a migration tool does.
func (g *generator) manyTables() {
	const tables, group = 1500, 10
	for n := range tables {
		g.addf(0, "CREATE TABLE tenant%d (id INT PRIMARY KEY, parent INT, %s, KEY (c0), FOREIGN KEY (parent) REFERENCES tenant%d (id))",
			n, g.columns(10+g.IntN(20)), n-n%group)
		g.addf(n%cacheInstances, "INSERT INTO tenant%d (id, parent, c0) VALUES (1, 1, %d)", n, g.IntN(1000))
	}
	for range 3 * tables {
		n := g.IntN(tables)
		g.addf(g.IntN(1000), "SELECT * FROM tenant%d a JOIN tenant%d b ON b.id = a.parent", n, n-n%group)
	}
	for _, view := range []string{
		"TABLE_NAME, COLUMN_NAME, COLUMN_TYPE, COLLATION_NAME FROM information_schema.COLUMNS",
		"TABLE_NAME, COLUMN_NAME, REFERENCED_TABLE_NAME FROM information_schema.KEY_COLUMN_USAGE",
		"TABLE_NAME, ENGINE, ROW_FORMAT, TABLE_COLLATION FROM information_schema.TABLES",
	} {
		g.addf(0, "SELECT %s WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME LIKE 'tenant%%' ORDER BY 1", view)
	}
}

// views executes prepared statements on nested views, while their tables change and the caches evict them.
func (g *generator) views() {
	const tables, rounds = 100, 4
	for n := range tables {
		g.addf(0, "CREATE TABLE base%d (id INT PRIMARY KEY, kind INT, amount INT)", n)
		g.addf(0, "INSERT INTO base%d VALUES %s", n, list(20, ", ", func(i int) string { return fmt.Sprintf("(%d, %d, %d)", i, g.IntN(4), g.IntN(100)) }))
		g.addf(0, "CREATE VIEW merged%d AS SELECT a.id, a.kind, b.amount FROM base%[1]d a JOIN base%d b USING (id)", n, g.IntN(n+1))
		g.addf(0, "CREATE VIEW summed%d AS SELECT kind, SUM(amount) amount FROM merged%[1]d GROUP BY kind", n)
	}
	for range rounds {
		for session := range g.fitting(cacheInstances) {
			for n := range tables {
				view := []string{"merged", "summed"}[(session+n)%2]
				g.steps = append(g.steps, Step{
					Session: session, SQL: fmt.Sprintf("SELECT * FROM %s%d WHERE kind = ? AND amount > ?", view, n), Args: []any{g.IntN(4), g.IntN(50)},
				})
			}
			g.addf(session, "ALTER TABLE base%d ADD extra%d INT", g.IntN(tables), len(g.steps))
		}
	}
}
