// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package instancetest

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// killedByADocument returns a cluster of 1Gi whose primary db-0 was OOM-killed by a JSON document, and a function that
// expects an instance to refuse that document.
func killedByADocument(t *testing.T, instances int) (w *world, refuses func(name string)) {
	t.Helper()
	w = limitedWorld(t, 0, []int64{1024, 1024, 1024}[:instances]...)
	w.commits("filling the pool", createBulk, insertBulk(mycnf.DivideMemory(1<<30, nil).Pool>>20), "CREATE TABLE documents (id SERIAL PRIMARY KEY, body JSON)")
	const insert = "INSERT INTO documents (body) VALUES (?)"
	document := func(values int) string { return "[" + strings.Repeat("1,", values) + "1]" }
	literal := strings.Replace(insert, "?", "'"+document(7_500_000)+"'", 1)
	if err := w.connect("db-0").try(literal); err == nil || w.instances["db-0"].setup.Paths.Cgroup.MemoryKills() == 0 {
		t.Fatalf("the document has not killed the primary, so nothing is tested: %v", err)
	}
	return w, func(name string) {
		group := w.instances[name].setup.Paths.Cgroup
		kills := group.MemoryKills()
		for statement, args := range map[string][]any{literal: nil, insert: {document(7_500_000)}} {
			if _, err := w.connect(name).db.ExecContext(t.Context(), statement, args...); !isRefusal(err) || group.MemoryKills() > kills {
				t.Fatalf("%.50s: %v, want an SQL error", statement, err)
			}
		}
		app := w.connect(name)
		_, err := app.db.ExecContext(t.Context(), insert, document(1_000_000))
		w.must(err)
		app.expect("SELECT JSON_LENGTH(body) FROM documents", "1000001")
	}
}

func TestLimitsKeepAFatalStatementFromTheNextPrimary(t *testing.T) {
	w, refuses := killedByADocument(t, 3)
	w.stopReceivers("db-1", "db-2")
	w.promote("db-1", "db-2")
	refuses("db-1")
}

func TestLimitsKeepAFatalStatementFromARestartedPrimary(t *testing.T) {
	w, refuses := killedByADocument(t, 1)
	w.await("db-0", "it has reopened", func(s *wire.Snapshot) bool { return s.GetMysqldExits() > 0 && s.GetServer().GetOpen() })
	refuses("db-0")
}
