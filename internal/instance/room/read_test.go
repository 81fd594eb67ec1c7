// SPDX-License-Identifier: Apache-2.0

package room

import (
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestReadsOfARealServerIgnoreItsLimits(t *testing.T) {
	server := mysqld.StartBare(t, "--plugin-load-add=mysql_clone.so", "--performance-schema=ON", "--innodb-buffer-pool-size=64M")
	server.Query(t, `CREATE DATABASE a; USE a; CREATE TABLE parent (id INT PRIMARY KEY, e ENUM('a', 'b', 'c'), v VARCHAR(1000) NOT NULL);
		CREATE TABLE child (id INT PRIMARY KEY, p INT, t TEXT, FULLTEXT (t), FOREIGN KEY (p) REFERENCES parent (id));
		CREATE TABLE parts (id INT PRIMARY KEY, n INT, KEY (n, id)) PARTITION BY HASH (id) PARTITIONS 5; CREATE VIEW v AS SELECT * FROM parts;
		SET GLOBAL sql_select_limit = 0, GLOBAL max_join_size = 10, GLOBAL sort_buffer_size = 32768, GLOBAL sql_mode = 'ANSI'`)
	db, err := mysql.Open(mysql.Config{Socket: server.Socket, User: "root"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() }) // it has only read

	s, err := readSchema(t.Context(), db)
	want := schema{
		tables: 3, columns: 8, indexes: 6, keyParts: 7, fullText: 1, labels: 3, text: s.text, partitions: 5, partitionIndexes: 10, linked: 2,
	}
	if err != nil || s != want || s.text < 1000 {
		t.Errorf("got %+v, %v, want %+v", s, err, want)
	}
	for _, cloned := range []bool{false, true} {
		if cloned {
			server.Query(t, "CLONE LOCAL DATA DIRECTORY "+mysql.Quote(filepath.Join(t.TempDir(), "clone")))
		}
		m, err := readMemory(t.Context(), db, "")
		if err != nil || m.cloned != cloned || m.pool != 64*miB || m.resizing || m.filled <= 0 || m.dictionary <= 0 || m.sessions <= 0 {
			t.Errorf("got %+v, %v, want cloned = %t", m, err, cloned)
		}
	}
}
