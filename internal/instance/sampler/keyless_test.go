// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

func (f fixture) keylessTablesAreNamedWithinAWindow(t *testing.T) {
	in, now := &inspector{store: loadedStore(), file: filepath.Join(t.TempDir(), "indexes")}, time.Now()
	check := func(want ...string) {
		t.Helper()
		now = now.Add(signals.DefaultWindow)
		must(t, in.refresh(t.Context(), f.manager, now, signals.DefaultWindow))
		var got []string
		for _, table := range in.store.history.schema.Keyless {
			got = append(got, table.Schema+"."+table.Table)
		}
		if diff := cmp.Diff(want, slices.Sorted(slices.Values(got))); diff != "" {
			t.Errorf("tables without a key (-want +got):\n%s", diff)
		}
	}
	create := func(name, definition string) {
		f.server.Query(t, fmt.Sprintf("CREATE TABLE app.%[1]s %[2]s; INSERT INTO app.%[1]s (a) SELECT id FROM shop.big LIMIT 8000", name, definition))
	}
	f.server.Query(t, "CREATE DATABASE app; CREATE TABLE app.tiny (a INT) SELECT 1 AS a; CREATE VIEW app.v AS SELECT k FROM shop.big")
	check()
	full := in.full
	for name, definition := range map[string]string{
		"events":      "(a INT)",
		"`o'dd```":    "(a INT NOT NULL, KEY (a))",
		"nullable":    "(a INT NOT NULL, b INT, UNIQUE (a, b))",
		"functional":  "(a INT NOT NULL, UNIQUE ((a + 1)))",
		"partitioned": "(a INT) PARTITION BY HASH (a) PARTITIONS 2",
		"Events":      "(a INT PRIMARY KEY)",
		"uniq":        "(a INT NOT NULL, b INT, UNIQUE (b), UNIQUE (a))",
		"prefix":      "(a VARCHAR(20) NOT NULL, UNIQUE (a(10)))",
	} {
		create(name, definition)
	}
	// A generated key counts, even if the server is set to hide it.
	f.server.Query(t, "SET GLOBAL sql_generate_invisible_primary_key = 1, GLOBAL show_gipk_in_create_table_and_information_schema = 0")
	create("invisible", "(a INT)")
	f.manager.SetMaxIdleConns(0) // so that the next session has the new defaults
	check("app.events", "app.functional", "app.nullable", "app.o'dd`", "app.partitioned")
	f.server.Query(t, "SET GLOBAL sql_generate_invisible_primary_key = 0; ALTER TABLE app.events ADD PRIMARY KEY (a); TRUNCATE app.nullable")
	check("app.functional", "app.o'dd`", "app.partitioned")
	if !in.full.Equal(full) || !in.store.history.schema.KnowsKeys {
		t.Errorf("the full inspection was repeated, or its findings were lost: %+v", in.store.history.schema)
	}
}
