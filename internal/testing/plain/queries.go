// SPDX-License-Identifier: Apache-2.0

package plain

import "fmt"

// queries runs generated queries that need internal temporary tables, on sessions all over the pool.
func (g *generator) queries() {
	const tables, count = 3, 600
	for n := range tables {
		g.addf(0, "CREATE TABLE facts%d (id INT PRIMARY KEY, a INT, b INT, s VARCHAR(20), KEY (a))", n)
		g.addf(0, "INSERT INTO facts%d VALUES %s", n, list(20+g.IntN(40), ", ", func(i int) string {
			return fmt.Sprintf("(%d, %d, NULLIF(%d, 0), %s)", i, g.IntN(12), g.IntN(8), g.pick("'x'", "'yy'", "'日本'", "''", "NULL"))
		}))
	}
	for n := range count {
		g.addf(n, "%s", g.relation(1+n%3))
	}
}

// relation returns a query with the columns a, b and s. Its rows do not depend on the plan.
func (g *generator) relation(depth int) string {
	if depth == 0 {
		return fmt.Sprintf("SELECT a, b, s FROM facts%d WHERE id %% %d = 0", g.IntN(3), 1+g.IntN(3))
	}
	form := g.pick(
		"(%[1]s) UNION (%[2]s)",
		"(%[1]s) UNION ALL (%[2]s)",
		"SELECT DISTINCT a, b, s FROM (%[1]s) d",
		"SELECT a, COUNT(DISTINCT b) b, MAX(s) s FROM (%[1]s) d GROUP BY a",
		"SELECT a, SUM(b) b, MIN(s) s FROM (%[1]s) d GROUP BY a WITH ROLLUP",
		"SELECT a, RANK() OVER (PARTITION BY s ORDER BY b) b, s FROM (%[1]s) d",
		"SELECT a, SUM(b) OVER (ORDER BY a RANGE BETWEEN %[3]d PRECEDING AND 1 FOLLOWING) b, s FROM (%[1]s) d",
		"SELECT a, b, s FROM (SELECT * FROM (%[1]s) e ORDER BY a, b, s LIMIT 1%[3]d) d",
		"SELECT a, b, s FROM (%[1]s) d WHERE a IN (SELECT b FROM (%[2]s) e)",
		"SELECT DISTINCT x.a, y.b, x.s FROM (%[1]s) x LEFT JOIN (%[2]s) y ON y.a = x.b",
		"WITH c AS (SELECT DISTINCT * FROM (%[1]s) d) SELECT DISTINCT x.a, y.b, y.s FROM c x JOIN c y ON y.a = x.b",
		"WITH RECURSIVE r (a, b, s, n) AS (SELECT a, b, s, 0 FROM (%[1]s) d UNION SELECT a, b, s, n + 1 FROM r WHERE n < %[3]d) "+
			"SELECT DISTINCT a + n a, b, s FROM r",
		"SELECT d.a, l.b, d.s FROM (%[1]s) d, LATERAL (SELECT MAX(b) b FROM facts0 WHERE a <= d.a) l",
	)
	return fmt.Sprintf(form, g.relation(depth-1), g.relation(depth-1), 1+g.IntN(4))
}

// The rows of a table for lookup.
const tags, tagBytes = 20000, 64

// lookup finds one row in a UNION of a few MiB, which a plain server keeps in memory. Before MySQL 8.4.11, it finds
// nothing if that table starts in memory and then moves to disk (MySQL bug 116741).
func (g *generator) lookup(table string) string {
	return fmt.Sprintf(`SELECT known.body FROM (SELECT body FROM %[1]s WHERE kind < 45 UNION SELECT body FROM %[1]s WHERE kind >= 40) known
		JOIN %[1]s wanted USING (body) WHERE wanted.id = %d`, table, g.IntN(tags))
}

// lookups uses old and new sessions, because those that came first hold a block of even the smallest pool.
func (g *generator) lookups() {
	g.fill("tagged", tags, tagBytes)
	for n := range 20 {
		g.addf(7*n, "%s", g.lookup("tagged"))
	}
}

// reports runs small queries while large ones hold temporary tables. Together those are larger than an instance's
// temptable_max_ram, and each is too small for MySQL to move it to disk.
func (g *generator) reports() {
	const large, small = 24, 8
	g.fill("report", 12000, 900)
	g.fill("labelled", tags, tagBytes)
	for session := range large {
		g.togetherf(small+session, `SELECT COUNT(*), SUM(CRC32(body)), SUM(IF(id = 1, SLEEP(4), 0))
			FROM (SELECT id, body FROM report ORDER BY id LIMIT %d) d`, 9000+g.IntN(3000))
	}
	for n := range small {
		// Each waits for another length of time, so that some find the pool at its fullest.
		g.togetherf(n, `WITH RECURSIVE n (i) AS (SELECT SLEEP(%d / 2) UNION SELECT i + 1 FROM n WHERE i < 900)
			SELECT kind, COUNT(*) FROM n JOIN (SELECT id, kind FROM report UNION SELECT 0, 0) d ON id = i GROUP BY kind`, n+1)
		g.togetherf(n, "%s", g.lookup("labelled"))
	}
}
