// SPDX-License-Identifier: Apache-2.0

package generate

import "fmt"

// change writes the statements that follow the copy. They leave most rows alone, because a replayed row would replace
// one that was copied wrongly.
func (g *generator) change() {
	anyTable := func() *table { return pick(g, g.tables...) }
	steps := append(g.selected([]step{
		{DDL, func() { g.alter(anyTable()) }},
		{DDL, func() { g.addColumn(anyTable()) }},
		{DDL, func() { pick(g, g.createTable, func() { g.replace(anyTable()) })() }},
		{XA, func() { g.addf("%s", g.prepare(anyTable())) }},
		{Admin, func() { g.administer(anyTable()) }},
		{OldDDL, g.createOldTable},
	}), g.setSession, func() { g.transact(anyTable()) })
	steps = append(steps, g.later...)
	for _, t := range g.tables {
		steps = append(steps, func() { g.insert(t) }, func() { g.update(t) }, func() { g.deleteRow(t) })
	}
	for _, i := range g.Perm(len(steps)) {
		steps[i]()
	}
}

func (g *generator) anyRow(t *table) int { return 1 + g.IntN(max(1, t.rows)) }

func (g *generator) update(t *table) {
	c := pick(g, t.columns...)
	value := pick(g, c.values...)
	if c.sql == "JSON" && g.oneIn(2) {
		value = fmt.Sprintf("JSON_REPLACE(%s, '$.a', %s)", c.name, g.document(0))
	}
	g.addf("UPDATE %s SET %s = %s WHERE n = %d", t.name, c.name, value, g.anyRow(t))
}

func (g *generator) deleteRow(t *table) {
	g.addf("DELETE FROM %s WHERE n = %d LIMIT 1", t.name, g.anyRow(t))
}

func (g *generator) transact(t *table) {
	g.addf("BEGIN")
	g.insert(t)
	g.addf("SAVEPOINT half")
	g.deleteRow(t)
	g.addf("ROLLBACK TO half")
	g.update(t)
	g.addf("COMMIT")
}

// prepare writes an XA transaction, and returns the statement that ends it.
func (g *generator) prepare(t *table) (decision string) {
	xid := "'" + g.nextID() + "'" + pick(g, ", '', 7", ", X'00FF27', 3")
	decision = "XA COMMIT "
	g.addf("XA START %s", xid)
	if g.update(t); g.oneIn(4) {
		decision = "XA ROLLBACK " // an insert would advance AUTO_INCREMENT, which no binlog records
	} else {
		g.insert(t)
	}
	g.addf("XA END %s", xid)
	g.addf("XA PREPARE %s", xid)
	return decision + xid
}

func (g *generator) addColumn(t *table) {
	c := g.newColumn(t)
	for c.defaults == nil && c.sql != "JSON" { // a partitioned table takes no spatial column
		c = g.newColumn(t)
	}
	t.columns = append(t.columns, c)
	g.addf("ALTER TABLE %s ADD %s%s", t.name, c.definition, pick(g, "", " FIRST", " AFTER n"))
}

func (g *generator) alter(t *table) {
	name := g.columnName(t)
	for _, clause := range pick(g,
		[]string{"ADD " + name + " DATETIME(6) NOT NULL DEFAULT NOW(6)"},
		[]string{"ADD " + name + " DATETIME DEFAULT '2024-10-27 02:30:00'", "MODIFY " + name + " TIMESTAMP NULL"},
		[]string{"ADD " + name + " TIMESTAMP NULL DEFAULT '2024-07-01 23:30:00'", "MODIFY " + name + " DATETIME"},
		[]string{"ADD " + name + " INT DEFAULT 7 FIRST", pick(g, "DROP "+name, "CHANGE "+name+" "+g.columnName(t)+" CHAR(9)")},
		[]string{pick(g, "FORCE", "ENGINE=InnoDB, ALGORITHM=COPY", "ADD KEY "+name+" (n)", "DEFAULT "+g.charset().clause())},
	) {
		g.addf("ALTER TABLE %s %s", t.name, clause)
	}
}

// replace renames or empties a table.
func (g *generator) replace(t *table) {
	switch other := g.nextName(); g.IntN(3) {
	case 0:
		g.addf("TRUNCATE %s", t.name)
	case 1:
		g.addf("CREATE TABLE %s LIKE %s", other, t.name)
		g.addf("DROP TABLE %s", t.name)
		g.addf("RENAME TABLE %s TO %s", other, t.name)
	default:
		renamed := Quote(t.id + "-renamed")
		g.addf("RENAME TABLE %s TO %s", t.name, renamed)
		t.name = renamed
	}
	g.insert(t)
}

// createOldTable uses an engine or a word that the cluster refuses.
func (g *generator) createOldTable() {
	if !g.Outside {
		return
	}
	name, word := g.nextName(), g.since(84, "plain", g.since(80, pick(g, "qualify", "tablesample"), pick(g, "rank", "groups", "system")))
	g.addf("CREATE TABLE %s (n INT PRIMARY KEY, %s", name, pick(g, word+" INT)", "v INT) ENGINE=MyISAM", "v INT) ENGINE=MyISAM ROW_FORMAT=FIXED"))
	g.addf("INSERT INTO %s VALUES (1, 2)", name)
}
