// SPDX-License-Identifier: Apache-2.0

package generate

import "strings"

// createFamily creates tables with cascades, whose effects are not in the binlog. The child sorts first.
func (g *generator) createFamily() {
	child, parent := g.nextName(), g.nextName()
	g.addf("CREATE TABLE %s (n INT AUTO_INCREMENT PRIMARY KEY)", parent)
	g.addf("CREATE TABLE %s (n INT PRIMARY KEY, parent INT, CONSTRAINT %s FOREIGN KEY (parent) REFERENCES %s (n) ON UPDATE CASCADE ON DELETE %s)",
		child, g.nextName(), parent, pick(g, "CASCADE", "SET NULL"))
	g.addf("INSERT INTO %s VALUES (1), (2), (3), (4)", parent)
	g.addf("INSERT INTO %s VALUES (1, 1), (2, 2), (3, 3), (4, NULL)", child)
	g.addf("UPDATE %s SET n = 0 WHERE n = 1", parent)
	g.addf("SET foreign_key_checks = 0")
	g.addf("INSERT INTO %s VALUES (5, 99)", child)
	g.addf("SET foreign_key_checks = 1")
	g.later = append(g.later, func() {
		g.addf("UPDATE %s SET n = -2 WHERE n = 2", parent)
		g.addf("DELETE FROM %s WHERE n = 3", parent)
	})
}

// createLocalDates creates a stored column whose values depend on the time zone of the session that writes.
func (g *generator) createLocalDates() {
	if !g.oneIn(3) {
		return
	}
	id := g.nextID()
	g.addf("CREATE TABLE %[1]s (n INT PRIMARY KEY, at TIMESTAMP NULL, %[1]sc1 %[2]s STORED)", id, pick(g, "DATE AS (DATE(at))", "INT AS (HOUR(at))"))
	insert := func(n int) {
		g.addf("INSERT INTO %s (n, at) VALUES (%d, '2024-03-01 00:10:00'), (%d, '2024-07-01 23:50:00')", id, n, n+1)
	}
	insert(1)
	g.later = append(g.later, func() { insert(3) })
}

// createUnnumbered creates a keyless table, whose rows each server later numbers in the order in which it stores them.
// Some are large enough to be copied in several batches.
func (g *generator) createUnnumbered() {
	if !g.oneIn(3) {
		return
	}
	id := g.nextID()
	g.addf("CREATE TABLE %s (n INT NOT NULL, filler VARCHAR(500) CHARACTER SET ascii)", id)
	g.addf("INSERT INTO %s VALUES (0, REPEAT('x', 500))", id)
	for i := range pick(g, 3, 3, 14) {
		g.addf("INSERT INTO %[1]s SELECT %[2]d - n, filler FROM %[1]s", id, 2<<i-1)
	}
	g.later = append(g.later, func() { g.addf("ALTER TABLE %[1]s ADD %[1]sc1 INT AUTO_INCREMENT PRIMARY KEY", id) })
}

// createPrograms creates each kind of program, before or after the copy. They have a table that no DDL changes.
func (g *generator) createPrograms() {
	name := g.nextName()
	text := "VARCHAR(200) " + charsets[0].clause()
	g.addf("CREATE TABLE %s (n INT PRIMARY KEY, note %s)", name, text)
	for _, create := range []func(){
		func() {
			outer, inner := g.nextName(), g.nextName()
			g.addf("CREATE SQL SECURITY %s VIEW %s AS SELECT n, note, %s AS word FROM %s", pick(g, "DEFINER", "INVOKER"), inner, g.word(), name)
			g.addf("CREATE VIEW %s AS SELECT * FROM %s WHERE n > 0%s", outer, inner, pick(g, "", " WITH CHECK OPTION"))
		},
		func() {
			first := g.nextID()
			const trigger = "CREATE TRIGGER %s BEFORE INSERT ON %s FOR EACH ROW %s SET NEW.note = CONCAT(NEW.note, %s)"
			g.addf(trigger, first, name, "", g.word())
			g.addf(trigger, g.nextName(), name, pick(g, "PRECEDES ", "FOLLOWS ")+first, g.word())
		},
		func() {
			g.addf("CREATE FUNCTION %s() RETURNS %s DETERMINISTIC COMMENT %s RETURN CONCAT(%s, 1 || 0)", g.nextName(), text, g.comment(), g.word())
		},
		func() {
			g.addf("CREATE PROCEDURE %s() BEGIN\n  -- it's a comment;\n  SELECT %s AS word;\nEND", g.nextName(), g.word())
		},
		func() {
			g.addf("CREATE EVENT %s ON SCHEDULE %s '2037-02-01 03:00:00' DO DELETE FROM %s WHERE note = %s",
				g.nextName(), pick(g, "AT", "EVERY 1 DAY STARTS", "EVERY '1:30' HOUR_MINUTE STARTS"), name, g.word())
		},
	} {
		if g.has(DDL) && g.oneIn(3) {
			g.later = append(g.later, create)
		} else {
			create()
		}
	}
	g.addf("INSERT INTO %s VALUES (1, 'before')", name)
	g.later = append(g.later, func() { g.addf("INSERT INTO %s VALUES (2, 'after')", name) })
}

// createAccount creates an account with privileges on columns, and changes it after the copy.
func (g *generator) createAccount() {
	name, user, other := g.nextName(), g.nextID(), g.nextID()
	g.addf("CREATE TABLE %s (n INT PRIMARY KEY, `rank` INT)", name)
	g.addf("CREATE USER %s IDENTIFIED BY 'first'", user)
	g.addf("GRANT INSERT, SELECT (%s) ON %s TO %s", pick(g, "n", "n, `rank`"), name, user)
	names := strings.NewReplacer("$table", name, "$user", user, "$other", other)
	script := pick(g, "REVOKE INSERT ON $table FROM $user", "RENAME USER $user TO $other", "DROP USER $user",
		"ALTER USER $user IDENTIFIED BY 'second'", "SET PASSWORD FOR $user = "+g.since(80, "'second'", "PASSWORD('second')"),
		g.since(80, "CREATE ROLE $other;GRANT UPDATE ON $table TO $other;GRANT $other TO $user;SET DEFAULT ROLE ALL TO $user",
			"GRANT UPDATE ON $table TO $other IDENTIFIED BY 'second'"),
		"GRANT DELETE ON $table TO $user"+g.since(80, "", " REQUIRE SSL WITH MAX_USER_CONNECTIONS 5"))
	g.later = append(g.later, func() {
		for statement := range strings.SplitSeq(script, ";") {
			g.addf("%s", names.Replace(statement))
		}
	})
}

// administer writes maintenance statements, including those that later versions have removed.
func (g *generator) administer(t *table) {
	g.addf("%s TABLE %s", pick(g, "ANALYZE", "OPTIMIZE", "REPAIR", "FLUSH"), t.name)
	g.addf("FLUSH %s", pick(g, "PRIVILEGES", "LOGS", "STATUS", "USER_RESOURCES", g.since(84, "ENGINE LOGS", "HOSTS"),
		g.since(80, "OPTIMIZER_COSTS", pick(g, "QUERY CACHE", "DES_KEY_FILE"))))
	if g.Series >= 80 && g.oneIn(3) {
		g.addf("ANALYZE TABLE %s UPDATE HISTOGRAM ON %s", t.name, t.columns[0].name)
	}
}
