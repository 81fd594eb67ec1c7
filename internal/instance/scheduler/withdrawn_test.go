// SPDX-License-Identifier: Apache-2.0

package scheduler

import (
	"database/sql"
	"os"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/onsi/gomega"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const tenantEvents = `CREATE DATABASE Red; CREATE DATABASE common; CREATE USER red; GRANT ALL ON Red.* TO red; GRANT ALL ON common.* TO red;
	CREATE TABLE Red.ticks (id SERIAL);
	CREATE DEFINER = red EVENT Red.ticking ON SCHEDULE EVERY 1 SECOND DO INSERT INTO ticks VALUES ();
	CREATE DEFINER = red EVENT Red.idle ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 1;
	CREATE DEFINER = red EVENT Red.unwanted ON SCHEDULE EVERY 1 DAY DO SELECT 1;
	CREATE DEFINER = red EVENT common.Guest ON SCHEDULE EVERY 1 DAY DO SELECT SLEEP(601);
	CREATE EVENT Red.loaded ON SCHEDULE EVERY 1 DAY DO SELECT SLEEP(602);
	CREATE EVENT common.other ON SCHEDULE EVERY 1 DAY DO SELECT SLEEP(603)`

func TestWithdrawnTenantStopsAndOnlyItsEnabledEventsResume(t *testing.T) {
	g, ctx, server := gomega.NewWithT(t), t.Context(), mysqld.StartBare(t)
	must := func(err error) { t.Helper(); g.Expect(err).To(gomega.Succeed()) }
	db, err := mysql.OpenPool(server.Socket, "root", func() (string, error) { return "", nil }, 2)
	must(err)
	defer func() { must(db.Close()) }()
	accounts, err := admin.Open(ctx, db, func() error { return nil })
	must(err)
	defer accounts.Close()
	for kind, name := range map[string]string{admin.KindDatabase: "Red", admin.KindUser: "red"} {
		must(accounts.WithName(ctx, admin.Requester{Namespace: "red", Tenant: true}, admin.Name{Kind: kind, Text: name}, func() error { return nil }))
	}
	server.Query(t, tenantEvents)
	reaches := func(query, want string) {
		t.Helper()
		g.Eventually(func() string { passAsNewPrimary(t, db); return server.Query(t, query) }, time.Minute, 50*time.Millisecond).Should(gomega.Equal(want))
	}
	const enabled = "SELECT GROUP_CONCAT(EVENT_NAME ORDER BY EVENT_NAME) FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'"
	const sleeping = "SELECT GROUP_CONCAT(INFO ORDER BY INFO) FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'"
	reaches("SHOW TABLES FROM mysql LIKE 'keelson_events'", "keelson_events")
	reaches(sleeping, "SELECT SLEEP(601),SELECT SLEEP(602),SELECT SLEEP(603)")
	client, err := sql.Open("mysql", "red@unix("+server.Socket+")/")
	must(err)
	defer func() { _ = client.Close() }() // its session is killed
	_, err = client.ExecContext(ctx, "CREATE EVENT Red.recent ON SCHEDULE EVERY 1 DAY DO SELECT 1")
	must(err)

	_, err = accounts.LockTenant(ctx, "red")
	must(err)
	must(accounts.RecordWithdrawn(ctx, []string{"red"}, nil))
	reaches(enabled, "other")
	// A standby whose spec still selects the namespace has only the replicated record.
	must(accounts.EndTenantSessions(ctx, nil, &admin.Restrictions{Since: time.Now()}))
	reaches(sleeping, "SELECT SLEEP(603)")
	reaches("SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'red'", "0")
	server.Query(t, "ALTER EVENT Red.unwanted DISABLE; DELETE FROM Red.ticks")
	reaches(enabled, "other")

	must(accounts.RecordWithdrawn(ctx, nil, []string{"red"}))
	reaches(enabled, "Guest,loaded,other,recent,ticking")
	reaches("SELECT COUNT(*) > 0 FROM Red.ticks", "1")
	reaches("SELECT DEFINER FROM information_schema.EVENTS WHERE EVENT_NAME = 'ticking'", "red@%")
}

// passAsNewPrimary runs a pass that knows only what the server has stored.
func passAsNewPrimary(t *testing.T, db *sql.DB) {
	t.Helper()
	g := gomega.NewWithT(t)
	conn, err := db.Conn(t.Context())
	g.Expect(err).To(gomega.Succeed())
	defer func() { _ = conn.Close() }() // every result has been read
	paths := layout.Paths{Run: t.TempDir()}
	g.Expect(os.WriteFile(paths.Settings(), []byte("{}"), 0o600)).To(gomega.Succeed())
	k, _ := New(paths, "test/db").Component.(*keeper)
	g.Expect(k.lead(t.Context(), logr.Discard(), session{conn}, &wire.Server{StartId: "1"})).To(gomega.Succeed())
	g.Expect(k.unrecorded).To(gomega.BeEmpty())
}
