// SPDX-License-Identifier: Apache-2.0

//go:build stores

package instancetest

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/stores"
)

func TestStoresRestoreABackupAndItsArchive(t *testing.T) {
	for name, start := range map[string]func(*testing.T) stores.Server{
		"Azure": stores.Azurite, "GCS": stores.FakeGCS,
		"Object Lock": func(t *testing.T) stores.Server {
			t.Helper()
			server, _ := stores.MinIO(t)
			return server
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2)
			server := start(t)
			w.build(2)
			k, app := w.tasks(), w.connect("db-0")
			k.expectRefusedStore(task.Store{Path: server.Path + "-absent", CredentialsDir: server.Mount(t, nil)}, "does not exist")
			wrongKey := server.Mount(t, map[string]string{server.CredentialKey: server.WrongCredential})
			k.expectRefusedStore(task.Store{Path: server.Path, CredentialsDir: wrongKey}, "credentials")

			k.base.Stores = []task.Store{{Path: server.Path + "/prefix", CredentialsDir: server.Mount(t, nil)}}
			archiver := k.base
			archiver.Kind = task.KindArchive
			archive, stopArchiver := k.start(archiver)
			app.exec("CREATE TABLE t (id INT PRIMARY KEY)")
			app.exec("INSERT INTO t VALUES (1)")
			k.backup("physical", plan.Physical)
			app.exec("INSERT INTO t VALUES (2)")
			kept := set(app.query("SELECT @@GLOBAL.gtid_executed"))
			app.exec("DROP TABLE t")
			all := set(app.query("SELECT @@GLOBAL.gtid_executed"))
			w.eventually("everything is archived", func() bool {
				status := archive.Status().Archive
				return status != nil && set(status.GTIDSet).Equal(all)
			})
			stopArchiver()

			k.restoreInPlace(task.Restore{BeforeGTID: all.Subtract(kept).String()})
			w.connect("db-0").expectRows("1,2")
		})
	}
}

// expectRefusedStore checks that a backup fails for good before it uses a donor.
func (k tasks) expectRefusedStore(store task.Store, want string) {
	k.w.t.Helper()
	t := k.base
	t.Kind, t.Stores = task.KindBackup, []task.Store{store}
	t.Backup = &task.Backup{ID: "refused", Method: plan.Physical, Donors: []string{"db-1"}, RetentionDays: 7}
	if got := k.run(t); !strings.Contains(got.Error, want) || !got.Permanent || got.Stage == task.StageCloning {
		k.w.t.Errorf("got %+v; want a permanent error with %q", got, want)
	}
}
