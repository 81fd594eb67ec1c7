// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

func TestBinlogHoldKeepsExpiredFilesUntilArchived(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	n, admin := w.instances["db-0"], w.admin("db-0")
	hold := func(request *wire.HoldRequest) { w.must(w.pool.HoldBinlogs(t.Context(), n.key(), request)) }
	awaitAutoPurge := func(want string) {
		w.await(n.name, "automatic purging is "+want, func(*wire.Snapshot) bool {
			return admin.query("SELECT @@global.binlog_expire_logs_auto_purge") == want
		})
	}
	hold(&wire.HoldRequest{Enabled: true})
	awaitAutoPurge("0")

	admin.exec("CREATE TABLE app.archived (id INT PRIMARY KEY)")
	admin.exec("FLUSH LOCAL BINARY LOGS")
	archived := admin.query("SELECT @@global.gtid_executed")
	admin.exec("CREATE TABLE app.not_archived (id INT PRIMARY KEY)")
	admin.exec("FLUSH LOCAL BINARY LOGS")
	files, err := binlog.Files(n.setup.Paths.BinlogIndex())
	w.must(err)
	withArchived, withUnarchived := files[len(files)-3], files[len(files)-2]
	for _, file := range files {
		w.must(os.Chtimes(file, time.Time{}, time.Now().AddDate(-1, 0, 0)))
	}

	n.kill()
	n.start()
	w.await(n.name, "it has reopened", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	if !layout.Exists(withArchived) {
		t.Fatal("mysqld purged a held file at startup")
	}

	hold(&wire.HoldRequest{Enabled: true, Archived: archived})
	w.await(n.name, "the archived file is purged", func(*wire.Snapshot) bool { return layout.Gone(withArchived) })

	admin = w.admin("db-0")
	hold(&wire.HoldRequest{})
	awaitAutoPurge("1")
	if !layout.Exists(withUnarchived) {
		t.Fatal("a file was purged before it was archived")
	}
	admin.exec("FLUSH LOCAL BINARY LOGS")
	if layout.Exists(withUnarchived) {
		t.Error("an expired file remains after the release")
	}
}
