// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"fmt"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
)

func TestGeneratedSchemasSurviveATableRestore(t *testing.T) {
	t.Parallel()
	copytest.Run(t, "tables", restoreGeneratedTables)
}

func restoreGeneratedTables(t *testing.T, b *copytest.Batch) {
	t.Helper()
	const unsynced = "--innodb-flush-method=nosync"
	e := &env{source: startServer(t, unsynced), target: startServer(t, unsynced)}
	defer e.source.Kill(t)
	defer e.target.Kill(t)
	// The programs of a definer with SYSTEM_USER would be left to the user.
	setup := "GRANT ALL ON *.* TO clerk; REVOKE SYSTEM_USER ON *.* FROM clerk; SET GLOBAL time_zone = '" + b.Zone() + "'"
	e.source.Query(t, setup)
	e.target.Query(t, setup)
	b.Omit(generate.Admin) // a table restore copies no accounts
	b.Create(t, copytest.Open(t, "clerk", e.source.Socket))
	b.WhilePrepared(t, func() {})
	b.Change(t)
	for _, s := range b.Schemas {
		t.Run(fmt.Sprint("seed ", s.Seed), func(t *testing.T) {
			restored := copytest.Copy{Path: "table restore", DB: copytest.Open(t, "clerk", e.target.Socket)}
			r := e.attempt(t, 1, task.Object{Database: s.Database})
			r.Log = restored.Warnings()
			r.Accept = func(context.Context, []tables.Limit) error { return nil }
			_, err := e.run(t, r)
			if e.cleanUp(t); err != nil {
				b.Fail(t, fmt.Sprintf("restore %s: %v", s.Database, err))
				return
			}
			b.CheckSchemas(t, restored, s)
		})
	}
}
