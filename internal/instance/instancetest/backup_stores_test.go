// SPDX-License-Identifier: Apache-2.0

//go:build stores

package instancetest

import (
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/stores"
)

func TestStoresRestoreABackupAndItsArchive(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	locked, _ := stores.MinIO(t)
	for _, server := range []stores.Server{stores.Azurite(t), stores.FakeGCS(t), locked} {
		t.Log("using", server.Path)
		k := w.tasks()
		k.expectRefusedStore(task.Store{Path: server.Path + "-absent", CredentialsDir: server.Mount(t, nil)}, "does not exist")
		wrongKey := server.Mount(t, map[string]string{server.CredentialKey: server.WrongCredential})
		k.expectRefusedStore(task.Store{Path: server.Path, CredentialsDir: wrongKey}, "credentials")

		k.base.Stores = []task.Store{{Path: server.Path + "/prefix", CredentialsDir: server.Mount(t, nil)}}
		k.undoDropTable()
	}
}

// undoDropTable restores a table that has one row in the backup and one in the archive.
func (k tasks) undoDropTable() {
	w, app := k.w, k.w.connect("db-0")
	archiver := k.base
	archiver.Kind = task.KindArchive
	archive, stopArchiver := k.start(archiver)
	app.exec("DROP TABLE IF EXISTS t")
	app.exec("CREATE TABLE t (id INT PRIMARY KEY)")
	app.exec("INSERT INTO t VALUES (1)")
	if got := k.backUpPrimary(); got.Error != "" {
		w.t.Fatalf("backup: %s", got.Error)
	}
	app.exec("INSERT INTO t VALUES (2)")
	kept := set(app.query("SELECT @@GLOBAL.gtid_executed"))
	app.exec("DROP TABLE t")
	drop := set(app.query("SELECT @@GLOBAL.gtid_executed")).Subtract(kept)
	w.eventually("the drop is archived", func() bool {
		status := archive.Status().Archive
		return status != nil && drop.Subtract(set(status.GTIDSet)).String() == ""
	})
	stopArchiver()

	k.restoreInPlace(task.Restore{BeforeGTID: drop.String()})
	w.connect("db-0").expectRows("1,2")
}

func (k tasks) backUpPrimary() task.Status {
	t := k.base
	t.Kind = task.KindBackup
	t.Backup = &task.Backup{ID: "physical", Method: plan.Physical, Donors: []string{"db-0"}, RetentionDays: 7}
	return k.run(t)
}

// expectRefusedStore checks that a backup fails without a retry, and before it uses a donor.
func (k tasks) expectRefusedStore(store task.Store, want string) {
	k.w.t.Helper()
	k.base.Stores = []task.Store{store}
	late := []string{task.StageCloning, task.StageUploading}
	if got := k.backUpPrimary(); !strings.Contains(got.Error, want) || !got.Permanent || slices.Contains(late, got.Stage) {
		k.w.t.Errorf("got %+v; want a permanent error with %q", got, want)
	}
}
