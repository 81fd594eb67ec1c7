// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

func beginTableRestore(t *testing.T, c *mysqlv1.MySQLCluster, at string, object mysqlv1.RestoreObject) *mysqlv1.MySQLTableRestore {
	t.Helper()
	restore := &mysqlv1.MySQLTableRestore{
		Namespace: c.Namespace, GenerateName: "tables-",
		Spec: mysqlv1.MySQLTableRestoreSpec{
			MySQLClusterRef: mysqlv1.ClusterReference{Name: c.Name}, Objects: []mysqlv1.RestoreObject{object},
			Target: &mysqlv1.RecoveryTarget{Time: at},
		},
	}
	must(t, env.Create(t.Context(), restore))
	return restore
}

// fill inserts rows in transactions of a thousand. The values may use the row's number i.
func (a app) fill(t *testing.T, table string, thousands int, values string) {
	t.Helper()
	var statements strings.Builder
	for n := range thousands {
		fmt.Fprintf(&statements, "INSERT INTO %s WITH RECURSIVE r (i) AS (SELECT %d UNION ALL SELECT i + 1 FROM r WHERE i < %d) SELECT %s FROM r;",
			table, n*1000+1, (n+1)*1000, values)
	}
	a.write(t, statements.String())
}

func (a app) checksum(t *testing.T, table string) string {
	t.Helper()
	return strings.Fields(a.write(t, "CHECKSUM TABLE "+table))[1]
}

// findDrop returns the GTID of a DROP TABLE, once the archive has it.
func (p plugin) findDrop(t *testing.T, table string) (gtid string) {
	t.Helper()
	eventually(t, 3*time.Minute, func() error {
		out, err := p.run(t, "history", "--table", table, "--since", "1h")
		match := regexp.MustCompile(`(\S+:\d+)\s+DROP TABLE`).FindStringSubmatch(out)
		if match == nil {
			return errors.Join(errors.New("the history has no DROP TABLE"), err)
		}
		gtid = match[1]
		return nil
	})
	return gtid
}

func (p plugin) refuses(t *testing.T, message, command string, arguments ...string) {
	t.Helper()
	if out, err := p.run(t, command, arguments...); err == nil || !strings.Contains(out, message) {
		t.Errorf("%s ended with %v; want an error with %q", command, err, message)
	}
}

func noStagingIsLeft(t *testing.T, c *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, backupTimeout, func() error {
		if left := mustLocal(t, c.Namespace, read(t, c).Status.HA.Primary, `SHOW DATABASES LIKE '%keelson%'`); left != "" {
			return fmt.Errorf("staging databases are left: %s", left)
		}
		return nil
	})
}

func TestTableRestoreUnderLoad(t *testing.T) {
	c := manifest(t, namespace(t), "three_instances")
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{InitDB: &mysqlv1.InitDBSpec{Database: "shop", Owner: "clerk"}}
	backedUp(t, c)
	a := application(t, c)
	t.Run("a dropped table is found and restored under two names", func(t *testing.T) { restoreDroppedTable(t, install(t, c), a) })
	t.Run("a failover in the middle leaves no partial table", func(t *testing.T) { failOverDuringCopy(t, c, a) })
	noStagingIsLeft(t, c)
	equalSets(t, ready(t, c, backupTimeout))
}

func restoreDroppedTable(t *testing.T, p plugin, a app) {
	a.write(t, `CREATE TABLE customers (id INT PRIMARY KEY); INSERT INTO customers VALUES (1);
		CREATE TABLE invoices (id INT PRIMARY KEY, customer INT, total FLOAT, note TEXT, CHECK (id > 0), FOREIGN KEY (customer) REFERENCES customers (id));
		CREATE TRIGGER noted BEFORE UPDATE ON invoices FOR EACH ROW SET NEW.note = 'changed'`)
	a.fill(t, "invoices", 20, "i, 1, RAND(i), REPEAT(SHA2(i, 256), 3)")
	want := a.checksum(t, "invoices")

	report := verifyLoad(t, a.load(t, "-pause", thinkTime), func(*framework.Load) {
		a.write(t, "DROP TABLE invoices; INSERT INTO customers VALUES (2)")
		from := []string{"--before-gtid", p.findDrop(t, "shop.invoices"), "--timeout", backupTimeout.String(), "--table"}
		p.shows(t, []string{"20000 rows", "ADD CONSTRAINT", "TRIGGER"}, "restore", append(from, "shop.invoices", "--as", "shop.copy")...)
		p.shows(t, []string{"20000 rows"}, "restore", append(from, "shop.invoices")...)
		p.refuses(t, "already exists", "restore", append(from, "shop.invoices")...)
		p.refuses(t, "does not exist at the restored point", "restore", append(from, "shop.invoice")...)
	})
	if report.Unknown > 0 {
		t.Errorf("%d writes of clients ended with an error", report.Unknown)
	}
	if own, copied := a.checksum(t, "invoices"), a.checksum(t, "copy"); own != want || copied != want {
		t.Errorf("the checksums are %s and %s; want %s", own, copied, want)
	}
	a.expect(t, "SELECT GROUP_CONCAT(id ORDER BY id) FROM customers", "1,2")
	a.expect(t, "UPDATE invoices SET total = 0 WHERE id = 1; SELECT note FROM invoices WHERE id = 1", "changed")
}

func failOverDuringCopy(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	const rows, digest = 40000, "SELECT CONCAT(COUNT(*), '/', SUM(CRC32(CONCAT(id, body)))) FROM documents"
	// The decimals in these documents make the copy slow enough to interrupt, with little data.
	a.write(t, "CREATE TABLE documents (id INT PRIMARY KEY, body JSON)")
	a.fill(t, "documents", rows/1000, "i, JSON_ARRAY(i / 4, i / 5, i / 8)")
	want, before := a.write(t, digest), serverTime(t, a)
	a.write(t, "DROP TABLE documents")

	verifyLoad(t, a.load(t, "-pause", thinkTime), func(*framework.Load) {
		now := ready(t, c, backupTimeout)
		restore := beginTableRestore(t, c, before, mysqlv1.RestoreObject{Database: "shop", Table: "documents"})
		staged := naming.StagingPrefix(string(restore.UID)) + "_1_0"
		onPrimary := func(query string) string { return mustLocal(t, c.Namespace, now.Status.HA.Primary, query) }
		eventually(t, backupTimeout, func() error {
			if onPrimary("SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = '"+staged+"'") == "0" ||
				onPrimary("SELECT COUNT(*) FROM "+staged+".documents") == "0" {
				return errors.New("no row has been copied")
			}
			return nil
		})
		if left := onPrimary(fmt.Sprintf("SELECT %d - COUNT(*) FROM %s.documents", rows, staged)); left == "0" {
			t.Fatal("the copy ended before it could be interrupted")
		}
		killMysqld(t, c.Namespace, now.Status.HA.Primary)
		eventually(t, backupTimeout, func() error {
			// The query fails while there is no primary, and until the table has its name.
			got, err := a.sql(t.Context(), naming.ServiceRW(c.Name), digest)
			if err == nil && got != want {
				t.Fatalf("a client has read %s from the table; want %s", got, want)
			}
			return err
		})
		another(t, now)
		finishes(t, restore, mysqlv1.OperationCompleted, "40000 rows")
		if must(t, env.Get(t.Context(), client.ObjectKeyFromObject(restore), restore)); restore.Status.Attempts != 1 {
			t.Errorf("the restore took %d Jobs; a failover must not end one", restore.Status.Attempts)
		}
	})
}
