// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
)

// createFamily creates a database with three levels of foreign keys, and triggers on the child tables.
func (v *wayBack) createFamily(name string) {
	v.t.Helper()
	v.script("db-0", "CREATE DATABASE "+name+"; USE "+name+`; CREATE TABLE a (n INT PRIMARY KEY);
		CREATE TABLE b (n INT PRIMARY KEY, a INT, FOREIGN KEY (a) REFERENCES a (n) ON DELETE CASCADE ON UPDATE CASCADE);
		CREATE TABLE c (n INT PRIMARY KEY, b INT, FOREIGN KEY (b) REFERENCES b (n) ON DELETE CASCADE ON UPDATE CASCADE);
		CREATE TABLE d (n INT PRIMARY KEY, c INT, FOREIGN KEY (c) REFERENCES c (n) ON DELETE SET NULL ON UPDATE SET NULL);
		CREATE TABLE fired (n INT AUTO_INCREMENT PRIMARY KEY, child INT);
		CREATE TRIGGER deleted AFTER DELETE ON b FOR EACH ROW INSERT INTO fired (child) VALUES (OLD.n);
		CREATE TRIGGER moved BEFORE UPDATE ON b FOR EACH ROW INSERT INTO fired (child) VALUES (OLD.n);
		CREATE TRIGGER emptied AFTER UPDATE ON d FOR EACH ROW INSERT INTO fired (child) VALUES (OLD.n);
		INSERT INTO a VALUES (1), (2), (3), (4); INSERT INTO b VALUES (1, 1), (2, 2), (3, 3), (4, 4), (5, 1), (6, 2);
		INSERT INTO c SELECT n, n FROM b; INSERT INTO d SELECT n, n FROM c`)
}

// fireTriggers makes cascades fire the triggers of child tables, which only MySQL 9.7 can do.
const fireTriggers = "/*!90700 SET enable_cascade_triggers = ON */; "

func cascadesArrive(v *wayBack) {
	v.createFamily("family")
	v.script("db-0", `USE family; DELETE FROM a WHERE n = 1; UPDATE a SET n = 20 WHERE n = 2;
		DROP TRIGGER moved; UPDATE b SET n = 60 WHERE n = 6; UPDATE c SET n = 30 WHERE n = 3; `+fireTriggers+"DELETE FROM a WHERE n = 4")
	if equal := v.expectNoSilentDifference("family"); len(equal) != 5 {
		v.t.Errorf("only %v have arrived", equal)
	}
	old := v.admin("db-1")
	old.expect("SELECT GROUP_CONCAT(n, '>', a ORDER BY n) FROM family.b", "2>20,3>3,60>20")
	old.expect("SELECT COUNT(*) FROM family.d WHERE c IS NULL AND n IN (1, 3, 4)", "3")
	if v.nativeKeys { // in its SQL layer, MySQL 9.7.4 itself leaves orphans at this depth
		old.expect("SELECT COUNT(*) FROM family.c WHERE b NOT IN (SELECT n FROM family.b)", "0")
	}
	old.expect("SELECT COUNT(*) = 0 FROM family.fired", map[bool]string{true: "1", false: "0"}[v.nativeKeys])
	v.admin("db-0").exec("DROP DATABASE family")
}

// MySQL 8.4 applies these statements of 9.7 without an error, but with another result.
func otherBehaviorIsReported(v *wayBack) {
	v.createFamily("other")
	v.script("db-0", `USE other; REPLACE INTO a VALUES (3); CREATE TABLE inline (n INT PRIMARY KEY, a INT REFERENCES a (n));
		CREATE TABLE divided (n INT PRIMARY KEY, part DECIMAL(20, 12) AS (n / 7) STORED); INSERT INTO divided (n) VALUES (1)`)
	v.t.Logf("these have arrived: %v", v.expectNoSilentDifference("other"))
	v.admin("db-0").exec("DROP DATABASE other")
}

// newPrivilege returns a privilege that the old series lacks.
func (v *wayBack) newPrivilege() string {
	return map[string]string{"8.4.2": "FLUSH_PRIVILEGES", "9.7.4": "CREATE_SPATIAL_REFERENCE_SYSTEM"}[v.next]
}

func (v *wayBack) expectLogins(user string, passwords ...string) {
	v.t.Helper()
	v.expectApplied()
	for _, password := range passwords {
		if number := v.loginError("db-1", login{user, password, v.owner().tls}); number != 0 {
			v.t.Errorf("%s cannot log in to the old instance with %q: error %d", user, password, number)
		}
	}
}

func accountStatementsArrive(v *wayBack) {
	v.script("db-0", `CREATE USER dba IDENTIFIED BY 'first' PASSWORD HISTORY 2 FAILED_LOGIN_ATTEMPTS 9 PASSWORD_LOCK_TIME 1 COMMENT 'x';
		ALTER USER dba IDENTIFIED BY 'second' RETAIN CURRENT PASSWORD; GRANT ALL ON *.* TO dba WITH GRANT OPTION;
		CREATE ROLE reader; GRANT SELECT ON app.* TO reader; GRANT reader TO dba; SET DEFAULT ROLE ALL TO dba;
		REVOKE `+v.newPrivilege()+" ON *.* FROM dba")
	v.expectLogins("dba", "first", "second")
	v.expect(v.verify("", ""))
}

func operatorStatementsArrive(v *wayBack) {
	v.manageAccounts()
	v.secrets[naming.KeyAppPassword] = "rotated"
	for _, n := range v.instances {
		n.writeSecrets()
	}
	v.awaitPassword("rotated")
	v.script("db-0", `USE app; CREATE EVENT yearly ON SCHEDULE EVERY 1 YEAR STARTS '2037-01-01' DO SELECT 1;
		CREATE TABLE numbered (n INT); INSERT INTO numbered VALUES (1), (2); ALTER TABLE numbered ADD id INT AUTO_INCREMENT PRIMARY KEY`)
	old := v.admin("db-1")
	for _, query := range []string{"SELECT 1 FROM mysql.keelson_row_checks", "SELECT 1 FROM mysql." + naming.TableEvents + " WHERE event_name = 'yearly'"} {
		v.eventually("the old instance has a result for "+query, func() bool { return old.try(query) == nil && old.query(query) != "" })
	}
	v.expectApplied()
	v.expect(v.verify("", ""))
}

// manageAccounts does what the controllers of MySQLDatabase and MySQLUser do.
func (v *wayBack) manageAccounts() {
	ctx, tenant := v.t.Context(), admin.Requester{Namespace: "red", Tenant: true}
	user := admin.User{Name: "managed", Host: "%", Password: "first", Published: "first", DirectDumps: admin.RefuseDirectDumps, Grants: []grants.Grant{
		{Privileges: []string{"SHOW_ROUTINE", "FLUSH_TABLES", grants.ReplicationSlave}}, {Privileges: []string{"ALL"}, Database: database},
	}}
	apply := func(s *admin.Session) error {
		result, err := s.ApplyUser(ctx, user)
		if len(result.Failures) > 0 {
			v.t.Errorf("the account was not applied: %v", result.Failures)
		}
		return err
	}
	v.administer(func(s *admin.Session) error {
		return s.WithName(ctx, tenant, admin.Name{Kind: admin.KindDatabase, Text: "red"}, func() error {
			_, _, err := s.ApplyDatabase(ctx, admin.Database{Name: "red", CharacterSet: "latin1"})
			return err
		})
	})
	v.administer(func(s *admin.Session) error {
		initial := s.InitialSQL("red")
		return errors.Join(initial.OpenAccount(ctx, "initial"), initial.SyncGrant(ctx), initial.CloseAccount(ctx),
			initial.Record(ctx, admin.InitialRun{ObjectUID: "uid", State: admin.InitialCompleted}), s.RecordWithdrawn(ctx, []string{"red"}, nil))
	})
	v.administer(apply)
	// The controller then revokes each privilege by its name, also those that the old series lacks.
	v.script("db-0", "GRANT ALL ON *.* TO managed")
	user.Password = "second"
	v.administer(apply)
	v.expectLogins(user.Name, "first", "second")
	v.administer(func(s *admin.Session) error {
		_, err := s.DropUser(ctx, user.Account, time.Time{})
		return errors.Join(err, s.DropDatabase(ctx, "red"))
	})
}

func plantedDifferencesAreFound(v *wayBack) {
	const rows = 1500 // more than the first step
	v.fillTable("labeled", `(a ENUM('😀', 'b') CHARSET utf8mb4, b SET('🙂', 'y') CHARSET utf8mb4, c BIT(12), d FLOAT, e DECIMAL(30, 20),
		f TIME(3), g TIMESTAMP(6), h YEAR, i CHAR(9) CHARSET utf8mb3, j VARBINARY(4), k INT(7) ZEROFILL, l DATETIME(1), n INT,
		PRIMARY KEY (a, b, c, d, e DESC, f, g, h, i, j, k, l))`,
		"1 + i % 2, i % 4, i % 3, i / 7, -i / 1e4, SEC_TO_TIME(i), FROM_UNIXTIME(1e9 + i), 2000, CONCAT('ä', i), i % 99, i, '2027-01-01', i", rows)
	v.script("db-0", `USE app; CREATE TABLE t (n INT PRIMARY KEY, m INT); CREATE TABLE gone (n INT PRIMARY KEY); CREATE VIEW w AS SELECT 1;
		CREATE PROCEDURE p() SELECT 1; CREATE USER keyed, allowed`)
	v.expect(v.verify("", ""))
	for _, statement := range []string{
		"UPDATE app.labeled SET n = 0 WHERE n = 777", "ALTER TABLE app.t MODIFY m BIGINT", "DROP TABLE app.gone", "DROP VIEW app.w",
		"ALTER PROCEDURE app.p SQL SECURITY INVOKER", "ALTER USER keyed IDENTIFIED BY 'other'", "GRANT PROCESS ON *.* TO allowed", "CREATE USER extra",
	} {
		v.plant("db-1", statement)
	}
	v.expect(v.verify("", ""), "db-1 table `app`.`labeled`: other rows", "db-1 table `app`.`t`: other definition", "db-1 table `app`.`gone`: missing",
		"db-1 view `app`.`w`: missing", "db-1 procedure `app`.`p`: other definition", "db-1 account `keyed`@`%`: other definition",
		"db-1 account `allowed`@`%`: other definition", "db-1 account `extra`@`%`: not on the primary")
}

// stop is a statement that the old series cannot apply, and what the error must say besides its GTID.
type stop struct{ statement, object, cause string }

func (v *wayBack) stops() []stop {
	all := []stop{{"GRANT " + v.newPrivilege() + " ON *.* TO author", "(GRANT)", "error in your SQL syntax"}}
	if v.next == "9.7.4" {
		all = append(all, stop{"CREATE TABLE app.v (n INT PRIMARY KEY, e VECTOR(3) COMMENT 'secret-1')", "(CREATE TABLE app.v)", "error in your SQL syntax"})
	}
	if !v.nativeKeys { // in a cascading update that fires a trigger, the old series checks the child's row before it has the parent's
		const cause = "a foreign key constraint fails"
		all = append(all, stop{"UPDATE triggered.b SET n = 30 WHERE n = 3", "on table triggered.c", cause},
			stop{fireTriggers + "UPDATE triggered.a SET n = 20 WHERE n = 2", "on table triggered.b", cause})
	}
	return all
}

func newFeaturesStopTheApplier(v *wayBack) {
	v.createFamily("triggered")
	primary, app := v.admin("db-0"), v.connect("db-0")
	app.exec("CREATE TABLE ledger (id INT AUTO_INCREMENT PRIMARY KEY)")
	v.expectApplied()
	status := func(name string) string {
		return primary.query("SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_" + name + "'")
	}
	var longest time.Duration
	unacknowledged := status("no_tx")
	for _, s := range v.stops() {
		before := set(primary.query("SELECT @@GLOBAL.gtid_executed"))
		v.script("db-0", s.statement)
		id := set(primary.query("SELECT @@GLOBAL.gtid_executed")).Subtract(before).String()
		reported := v.await("db-1", "it has stopped at "+id, func(s *wire.Snapshot) bool {
			began := time.Now()
			app.exec("INSERT INTO ledger VALUES ()")
			longest = max(longest, time.Since(began))
			return !s.GetServer().GetApplierRunning() && strings.Contains(s.GetServer().GetApplierError(), " in transaction "+id+" ")
		}).GetServer().GetApplierError()
		v.t.Log(reported)
		if slices.ContainsFunc([]string{s.object, s.cause}, func(part string) bool { return !strings.Contains(reported, part) }) || strings.Contains(reported, "secret-") {
			v.t.Errorf("%+v is reported as %q", s, reported)
		}
		v.skip(id)
	}
	// The loss of a replica's node blocks commits for longer than this; see docs/benchmarks.md.
	const replicaLoss = 3 * time.Second
	if v.t.Logf("the longest commit took %s", longest); longest > replicaLoss || status("no_tx") != unacknowledged || status("clients") != "1" {
		v.t.Errorf("a commit took %s, or the old instance has stopped acknowledging", longest)
	}
}

// skip lets the old instance continue after a transaction, which saves a new cluster for each stop.
func (v *wayBack) skip(id string) {
	v.t.Helper()
	v.eventually("the old instance skips "+id, func() bool {
		return v.inOneSession("db-1", "STOP REPLICA SQL_THREAD", "SET GLOBAL super_read_only = 0", fmt.Sprintf("SET gtid_next = '%s'", id),
			"BEGIN", "COMMIT", "SET gtid_next = AUTOMATIC", "START REPLICA SQL_THREAD") == nil
	})
}
