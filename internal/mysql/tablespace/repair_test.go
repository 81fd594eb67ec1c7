// SPDX-License-Identifier: Apache-2.0

package tablespace

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const checksums = "CHECKSUM TABLE app.plain, app.small, app.sparse"

// update changes rows and writes their pages. The server writes no others, which could take the slots of the copies.
func update(t *testing.T, server *mysqld.Server, rows string) {
	t.Helper()
	server.Query(t, fmt.Sprintf(`USE app; UPDATE plain SET n = n + 1 WHERE %s; UPDATE small SET n = n + 1 WHERE %[1]s;
		UPDATE sparse SET n = n + 1 WHERE %[1]s; FLUSH TABLES plain, small, sparse FOR EXPORT; UNLOCK TABLES`, rows))
}

// crashed returns a killed server whose doublewrite files have several versions of its pages, and its checksums.
func crashed(t *testing.T, pageSize string) (server *mysqld.Server, datadir, sums string) {
	t.Helper()
	dir := t.TempDir()
	datadir, socket := filepath.Join(dir, "data"), filepath.Join(dir, "s")
	flags := []string{"--no-defaults", "--datadir=" + datadir, "--innodb-page-size=" + pageSize, "--innodb-flush-method=fsync"}
	mysqld.Initialize(t, append(flags, "--initialize-insecure")...)
	server = mysqld.Start(t, socket, append(flags, "--socket="+socket, "--skip-networking", "--mysqlx=OFF",
		"--innodb-buffer-pool-size=64M", "--innodb-idle-flush-pct=0", "--innodb-max-dirty-pages-pct-lwm=0", "--innodb-adaptive-flushing=OFF")...)
	server.Query(t, `CREATE SCHEMA app; USE app;
		CREATE TABLE plain (id INT PRIMARY KEY, n INT, filler CHAR(200));
		CREATE TABLE small (id INT PRIMARY KEY, n INT, filler CHAR(200)) KEY_BLOCK_SIZE=4;
		CREATE TABLE sparse (id INT PRIMARY KEY, n INT, filler CHAR(200)) COMPRESSION='zlib';
		INSERT INTO plain WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < 900)
			SELECT id, 0, SHA2(id, 256) FROM ids;
		INSERT INTO small SELECT * FROM plain; INSERT INTO sparse SELECT * FROM plain`)
	for _, rows := range []string{"id > 0", "id < 300", "id > 600", "id % 100 = 0"} {
		update(t, server, rows)
	}
	sums = server.Query(t, checksums)
	server.Kill(t)
	return server, datadir, sums
}

func contents(t *testing.T, datadir string) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	for _, path := range Files(datadir) {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[path] = data
	}
	return files
}

// damage changes every page whose stored version is in the doublewrite files, and returns their number.
func damage(t *testing.T, datadir string, change func(page)) (pages int) {
	t.Helper()
	copies, err := findCopies(datadir)
	if err != nil {
		t.Fatal(err)
	}
	for path, data := range contents(t, datadir) {
		size, changed := formatOf(data).size, map[uint32]bool{}
		for _, s := range copies[page(data).space()] {
			number := s.header.number()
			if stored := page(data[int64(number)*size:][:size]); stored.lsn() == s.header.lsn() && !changed[number] {
				change(stored)
				changed[number] = true
			}
		}
		if pages += len(changed); len(changed) == 0 && filepath.Base(filepath.Dir(path)) == "app" {
			t.Fatalf("the doublewrite files have no current page of %s", path)
		}
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return pages
}

// repair calls RepairTornPages, and checks its count and the files that it leaves.
func repair(t *testing.T, datadir string, pages int, want map[string][]byte) {
	t.Helper()
	if got, err := RepairTornPages(datadir); got != pages || err != nil {
		t.Fatalf("repaired %d pages, want %d: %v", got, pages, err)
	}
	if !maps.EqualFunc(contents(t, datadir), want, bytes.Equal) {
		t.Fatal("the tablespaces have other contents than expected")
	}
}

func TestTornPages(t *testing.T) {
	t.Parallel()
	for _, size := range []string{"16K", "8K"} {
		t.Run(size, func(t *testing.T) {
			t.Parallel()
			server, datadir, sums := crashed(t, size)
			if _, err := RepairTornPages(datadir); err != nil { // the kill may have torn a page
				t.Fatal(err)
			}
			whole := contents(t, datadir)
			for _, tear := range []func(page){
				func(p page) { copy(p[len(p)/2:], strings.Repeat("old!", len(p))) },
				func(p page) { p[len(p)-1]++ },
				func(p page) { clear(p[atLSN:atType]); p[0]++ }, // the header is older than every copy
			} {
				repair(t, datadir, damage(t, datadir, tear), whole)
			}
			server = server.StartAgain(t)
			if got := server.Query(t, checksums); got != sums {
				t.Errorf("the checksums are %q, want %q", got, sums)
			}

			update(t, server, "id > 0")
			server.Kill(t)
			damage(t, datadir, func(p page) { p[atLSN]++; p[0]++ }) // every copy is outdated
			repair(t, datadir, 0, contents(t, datadir))
		})
	}
}
