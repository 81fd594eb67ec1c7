// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
)

// The target import-sources in make/e2e.mk installs these versions.
const (
	import80 = "8.0.33"
	import84 = "8.4.2"
)

// shopUser and shopPassword are the application's account on a source. Its database is shop.
const (
	shopUser     = "shop"
	shopPassword = "Shop-1-Password"
)

// The events have no privileged definer, who could still write to a source that has only read_only.
const shopSchema = `CREATE DATABASE shop CHARACTER SET utf8mb4; USE shop;
	CREATE USER shop IDENTIFIED BY '` + shopPassword + `'; GRANT ALL ON shop.* TO shop;
	CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, note VARCHAR(40), weight FLOAT, price DECIMAL(12, 2),
		placed DATETIME(6), label BLOB, details JSON);
	INSERT INTO orders VALUES (1, 'the first order', 1.2345678, 19.99, '2020-02-29 01:02:03.456789', x'00ff27', '{"a": [1]}'),
		(2, 'Grüße 🚚', 16777215, -0.01, NULL, '', NULL);
	CREATE TABLE sessions (id INT PRIMARY KEY); INSERT INTO sessions VALUES (1), (2);
	CREATE TABLE gate (id INT PRIMARY KEY);
	CREATE TABLE counters (name VARCHAR(20) PRIMARY KEY, n INT NOT NULL);
	INSERT INTO counters VALUES ('early', 0), ('late', 0), ('orders', 0), ('marker', 0);
	CREATE VIEW notes AS SELECT id, note FROM orders;
	CREATE PROCEDURE place(what VARCHAR(40)) INSERT INTO orders (note) VALUES (what);
	CREATE TRIGGER counted AFTER INSERT ON orders FOR EACH ROW UPDATE counters SET n = n + 1 WHERE name = 'orders';
	CREATE DEFINER = shop EVENT early ON SCHEDULE EVERY 2 SECOND DO UPDATE counters SET n = n + 1 WHERE name = 'early'`

// shopChanges run while the cluster follows.
const shopChanges = `USE shop; CALL place('while following'); ALTER TABLE sessions ADD COLUMN seen INT;
	CREATE USER late IDENTIFIED BY '` + shopPassword + `'; GRANT SELECT ON shop.* TO late;
	CREATE DEFINER = shop EVENT late ON SCHEDULE EVERY 2 SECOND DO UPDATE counters SET n = n + 1 WHERE name = 'late'`

// shopContent has the same result on every version of MySQL, which CHECKSUM TABLE has not.
const shopContent = `SELECT CONCAT_WS(' / ',
	(SELECT GROUP_CONCAT(CONCAT_WS('|', id, HEX(note), COLLATION(note), weight + 0e0, price, placed, HEX(label), HEX(details))
		ORDER BY id) FROM shop.orders),
	(SELECT COUNT(*) FROM shop.notes), (SELECT COUNT(*) FROM shop.sessions WHERE seen IS NULL),
	(SELECT n FROM shop.counters WHERE name = 'orders'))`

// sourceHost returns the address at which pods reach this machine.
func sourceHost(t *testing.T) string {
	t.Helper()
	host := os.Getenv("E2E_SOURCE_HOST")
	if host == "" {
		t.Skip("not run: the test starts a server on this machine, which only the development cluster reaches (E2E_SOURCE_HOST)")
	}
	return host
}

// needsImportSources skips a test outside make e2e-import.
func needsImportSources(t *testing.T) (bin57 string, debian legacy.Debian) {
	t.Helper()
	if debian = legacy.Debian(os.Getenv("E2E_IMPORT_DEBIAN")); debian == "" {
		t.Skip("not run: E2E_IMPORT_DEBIAN is not set; run make e2e-import")
	}
	return needsMySQL57(t), debian
}

func needsMySQL57(t *testing.T) (bin string) {
	t.Helper()
	if bin = os.Getenv("E2E_IMPORT_57_BIN"); bin == "" {
		t.Skip("not run: E2E_IMPORT_57_BIN is not set; install micromamba, and run the test with make")
	}
	needsVersions(t, import84)
	return bin
}

// startShop starts a source with shopSchema.
func startShop(t *testing.T, o legacy.Options) *legacy.Server {
	t.Helper()
	o.Host = sourceHost(t)
	source := legacy.Start(t, o)
	source.Exec(t, shopSchema)
	return source
}

// startHeartbeat writes to a table in mysql as a managed service does, even while the source has read_only.
func startHeartbeat(t *testing.T, source *legacy.Server) (stop func()) {
	t.Helper()
	source.Exec(t, "CREATE TABLE mysql.rds_heartbeat2 (id INT PRIMARY KEY, value BIGINT); INSERT INTO mysql.rds_heartbeat2 VALUES (1, 0)")
	return everySecond(t, func(ctx context.Context) {
		if _, err := source.DB.ExecContext(ctx, "UPDATE mysql.rds_heartbeat2 SET value = value + 1"); err != nil && ctx.Err() == nil {
			t.Errorf("write heartbeat: %v", err)
		}
	})
}

// everySecond calls do until stop is called or the test ends.
func everySecond(t *testing.T, do func(context.Context)) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { wait.UntilWithContext(ctx, do, time.Second) })
	return once(t, func() error {
		cancel()
		running.Wait()
		return nil
	})
}

// Statements for holdOnSource.
const (
	blockTableLocks = "BEGIN; INSERT INTO shop.gate VALUES (1)"
	blockReadOnly   = "LOCK TABLES shop.gate WRITE"
)

// holdOnSource runs statements in a session that keeps its locks until release is called.
func holdOnSource(t *testing.T, source *legacy.Server, statements string) (release func()) {
	t.Helper()
	conn, err := source.DB.Conn(t.Context())
	must(t, err)
	release = once(t, conn.Close)
	_, err = conn.ExecContext(t.Context(), statements)
	must(t, err)
	return release
}

// shopClient logs in from this machine with shopPassword.
func shopClient(t *testing.T, hostPort, user string) *sql.DB {
	t.Helper()
	config := mysql.NewConfig()
	config.User, config.Passwd, config.DBName = user, shopPassword, "shop"
	config.Net, config.Addr, config.TLSConfig = "tcp", hostPort, "preferred"
	config.Timeout, config.ReadTimeout = 5*time.Second, time.Minute
	connector, err := mysql.NewConnector(config)
	must(t, err)
	db := sql.OpenDB(connector)
	once(t, db.Close)
	eventually(t, time.Minute, func() error { return db.PingContext(t.Context()) })
	return db
}

// awaitValue waits until the only value of a query is want.
func awaitValue(t *testing.T, db *sql.DB, query, want string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		var got string
		err := db.QueryRowContext(t.Context(), query).Scan(&got)
		if err == nil && got != want {
			err = fmt.Errorf("%s = %q, want %q", query, got, want)
		}
		return err
	})
}

// expectShopWorks checks the rows, accounts, stored programs and events of a server after shopChanges.
func expectShopWorks(t *testing.T, source *legacy.Server, hostPort string) {
	t.Helper()
	awaitValue(t, shopClient(t, hostPort, "late"), shopContent, source.Value(t, shopContent))
	db := shopClient(t, hostPort, shopUser)
	for _, statement := range []string{"UPDATE counters SET n = 0", "CALL place('after the cutover')"} {
		_, err := db.ExecContext(t.Context(), statement)
		must(t, err)
	}
	awaitValue(t, db, "SELECT COALESCE(GROUP_CONCAT(name ORDER BY name), '') FROM counters WHERE n > 0", "early,late,orders")
}
