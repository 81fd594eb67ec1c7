// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// A replica keeps its data if its errant transactions are no-ops. A change that is mistaken for a FLUSH would stay
// there forever.
func TestAreNoOpsDetectsChanges(t *testing.T) {
	s, datadir := realServer(t, "--secure-file-priv=")
	index, file := filepath.Join(datadir, mycnf.BinlogIndex), filepath.Join(filepath.Dir(datadir), "rows")
	wrote := func(sql string) gtid.Set {
		t.Helper()
		before := executed(t, s)
		s.Query(t, sql)
		return executed(t, s).Subtract(before)
	}
	s.Query(t, "CREATE DATABASE app; CREATE TABLE app.my (id INT) ENGINE=MyISAM; SELECT 1 INTO OUTFILE '"+file+"'")
	flushed := wrote("/* a tool */ FLUSH PRIVILEGES; FLUSH BINARY LOGS; FLUSH\nSTATUS; FLUSH TABLES")
	if flushed.Count() != 3 {
		t.Fatalf("three statements made %s", flushed)
	}
	for name, c := range map[string]struct {
		all  gtid.Set
		want bool
	}{
		"FLUSH, in two files":      {flushed, true},
		"FLUSH and a change":       {flushed.Union(wrote("CREATE DATABASE b")), false},
		"code in a comment":        {wrote("/*!80000 CREATE DATABASE c */"), false},
		"rows from a file":         {wrote("SET SESSION binlog_format = STATEMENT; LOAD DATA INFILE '" + file + "' INTO TABLE app.my"), false},
		"FLUSH and what is purged": {flushed.Union(gtid.MustParse("11111111-2222-3333-4444-555555555555:1")), false},
	} {
		t.Run(name, func(t *testing.T) {
			if are, err := AreNoOps(index, c.all); are != c.want || err != nil {
				t.Errorf("AreNoOps(%s) = %v, %v, want %v", c.all, are, err, c.want)
			}
		})
	}
}
