// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestImportRepairsItselfOrNamesTheCause(t *testing.T) {
	source := startShop(t, legacy.Options{Bin: mysqld.BinOf(t, env.Version), Flags: legacy.WithGTIDs("--binlog-transaction-compression")})
	m := newImport(t, source, "two_instances", env.Version)
	m.begin(t)
	m.catchesUp(t)
	if got := read(t, m.c).Status.Import.Verification.Repairs; len(got) > 0 {
		t.Errorf("an exact copy was repaired: %+v", got)
	}

	source.Exec(t, `CREATE TABLE shop.hits (a INT, b INT AUTO_INCREMENT, PRIMARY KEY (a, b)) ENGINE = MyISAM;
		INSERT INTO shop.hits (a) VALUES (1), (2)`)
	if got := describeImport(m.reaches(t, mysqlv1.ReasonImportStalled)); !strings.Contains(got, "`hits`") || !strings.Contains(got, "1075") {
		t.Errorf("the table or the error is missing from %s", got)
	}
	source.Exec(t, "ALTER TABLE shop.hits MODIFY b INT NOT NULL")
	m.hasRepaired(t, "hits", "SELECT SUM(a + b) FROM shop.hits")

	source.Exec(t, "XA START 'x'; INSERT INTO shop.sessions VALUES (77); XA END 'x'; XA PREPARE 'x'")
	m.catchesUp(t)
	mustLocal(t, m.c.Namespace, read(t, m.c).Status.HA.Primary, "XA COMMIT 'x'")
	m.await(t, "a difference in shop.sessions", func(c *mysqlv1.MySQLCluster) bool { return strings.Contains(describeImport(c), "`sessions`") })
	source.Exec(t, "XA ROLLBACK 'x'")
	m.hasRepaired(t, "sessions", "SELECT SUM(id) FROM shop.sessions")
}

// hasRepaired waits for the repair of a table, after which every instance must answer a query as the source does.
func (m *liveImport) hasRepaired(t *testing.T, table, query string) {
	t.Helper()
	m.await(t, "the repair of "+table, func(c *mysqlv1.MySQLCluster) bool {
		return strings.Contains(fmt.Sprint(c.Status.Import.Verification.Repairs), "`"+table+"`")
	})
	m.catchesUp(t)
	for i := range int(*m.c.Spec.Replicas) {
		got := mustLocal(t, m.c.Namespace, naming.Instance(m.c.Name, i), query+`; SHOW DATABASES LIKE 'keelson_repair%'`)
		if want := m.source.Value(t, query); got != want {
			t.Errorf("instance %d answers %s with %q, want %q", i, query, got, want)
		}
	}
}

func (m *liveImport) repairsChangedRow(t *testing.T) {
	t.Helper()
	m.source.Exec(t, "SET sql_log_bin = 0; UPDATE shop.orders SET price = price + 1 WHERE id = 1")
	mergePatch(t, m.c.DeepCopy(), fmt.Sprintf(`{"metadata":{"annotations":{%q:"again"}}}`, naming.AnnotationVerifyImport))
	m.hasRepaired(t, "orders", shopContent)
}

// survivesAdministration runs what the administrators of MySQL 5.7 do.
func (m *liveImport) survivesAdministration(t *testing.T) {
	t.Helper()
	m.source.Exec(t, `GRANT SELECT ON shop.* TO report IDENTIFIED BY '`+shopPassword+`'; FLUSH HOSTS; FLUSH QUERY CACHE;
		ALTER TABLE shop.gate ADD rank INT`)
	m.source.Exec(t, `CREATE USER visitor; SET PASSWORD FOR visitor = '`+shopPassword+`'; RENAME USER visitor TO guest; DROP USER guest;
		FLUSH PRIVILEGES; FLUSH STATUS; FLUSH LOGS; ANALYZE TABLE shop.orders; OPTIMIZE TABLE shop.sessions;
		CREATE TABLE shop.hits (n INT PRIMARY KEY) ENGINE = MyISAM; INSERT INTO shop.hits VALUES (1); REPAIR TABLE shop.hits`)
	m.catchesUp(t)
	if got := read(t, m.c).Status.Import.Verification.Repairs; len(got) > 0 {
		t.Errorf("an exact copy was repaired: %+v", got)
	}
}

// repairsAcrossAFailover stops the applier on the busiest table of TPC-C, and kills the primary while that is copied.
func (m *liveImport) repairsAcrossAFailover(t *testing.T) {
	t.Helper()
	m.source.Exec(t, `SET sql_log_bin = 0; INSERT INTO busy.stock (s_w_id, s_i_id, s_data) VALUES (0, 0, 'planted');
		SET sql_log_bin = 1; UPDATE busy.stock SET s_data = 'changed' WHERE s_w_id = 0`)
	before := m.await(t, "rows in the staging database", func(c *mysqlv1.MySQLCluster) bool {
		got, err := env.SQL(t.Context(), c.Namespace, c.Status.HA.Primary, "SELECT 1 FROM keelson_repair_new_0.stock LIMIT 1")
		return err == nil && got == "1"
	})
	killMysqld(t, m.c.Namespace, before.Status.HA.Primary)
	replaced(t, before)
	m.hasRepaired(t, "stock", "SELECT SUM(CRC32(s_data)) FROM busy.stock")
}

// hasEqualRows compares a database that nobody writes to on every instance, without the product's comparison.
func (m *liveImport) hasEqualRows(t *testing.T, database string) {
	t.Helper()
	m.catchesUp(t)
	inDatabase := " WHERE TABLE_SCHEMA = '" + database + "'"
	for table := range strings.SplitSeq(m.source.Value(t, "SELECT GROUP_CONCAT(TABLE_NAME) FROM information_schema.TABLES"+inDatabase), ",") {
		columns := m.source.Value(t, "SELECT GROUP_CONCAT('CRC32(`', COLUMN_NAME, '`)') FROM information_schema.COLUMNS"+inDatabase+" AND TABLE_NAME = '"+table+"'")
		query := fmt.Sprintf("SELECT CONCAT_WS(' ', COUNT(*), SUM(CRC32(CONCAT_WS(' ', %s)))) FROM %s.`%s`", columns, database, table)
		onAllInstances(t, m.c, query, m.source.Value(t, query))
	}
}

// hasOnlyFencedTheSource checks the kinds of statements that the import's account has run.
func (m *liveImport) hasOnlyFencedTheSource(t *testing.T) {
	t.Helper()
	harmless := regexp.MustCompile(`^(select|show_\w+|set_option|change_db|begin|commit|rollback\w*|savepoint|(un)?lock_tables|flush|xa_recover|do|kill|error)$`)
	kinds := m.source.Value(t, `SELECT GROUP_CONCAT(SUBSTRING_INDEX(EVENT_NAME, '/', -1))
		FROM performance_schema.events_statements_summary_by_user_by_event_name
		WHERE EVENT_NAME LIKE 'statement/sql/%' AND COUNT_STAR > 0 AND USER = '`+legacy.User+`'`)
	for kind := range strings.SplitSeq(kinds, ",") {
		if !harmless.MatchString(kind) {
			t.Errorf("the import has run %q on the source, among %s", kind, kinds)
		}
	}
}
