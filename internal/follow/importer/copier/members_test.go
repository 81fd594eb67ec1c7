// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// followWithMembers replaces the Job's server with two clones that refuse what a cluster refuses: a primary that
// follows the source, and the returned replica, which gets only the primary's binlogs.
func (r *rig) followWithMembers(t *testing.T) *sql.DB {
	t.Helper()
	dir := t.TempDir()
	must(t, tables.Exec(t.Context(), r.primary(), "CREATE USER keelson_member", "GRANT REPLICATION SLAVE ON *.* TO keelson_member",
		"CLONE LOCAL DATA DIRECTORY = '"+dir+"/2'", "CLONE LOCAL DATA DIRECTORY = '"+dir+"/3'"))
	r.job.server.Kill()
	<-r.ended
	start := func(id string, flags ...string) *tempserver.Server {
		server, err := r.job.Programs.Start(t.Context(), filepath.Join(dir, id), slices.Concat(flags, []string{
			"--server-id=" + id, "--log-bin=binlog", "--log-replica-updates", "--sync-binlog=0", "--innodb-flush-method=nosync",
			"--disabled-storage-engines=MyISAM,MRG_MyISAM,BLACKHOLE,FEDERATED,ARCHIVE,MEMORY,CSV", "--innodb-strict-mode=ON",
			"--loose-restrict-fk-on-non-standard-key=ON", "--loose-innodb-native-foreign-keys=ON",
			"--default-time-zone=" + r.task.Import.Config[mycnf.TimeZone],
		})...)
		must(t, err)
		t.Cleanup(server.Kill)
		return server
	}
	credentials, err := source.ReadCredentials(r.task.Cluster.CredentialsDir)
	must(t, err)
	r.job.server = start("2", credentials.DonorFlags(r.task.Restore.Port)...)
	r.follow(t)
	replica := start("3").DB
	must(t, imported.InSession(t.Context(), replica, fmt.Sprintf(`CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d,
		SOURCE_USER = 'keelson_member', SOURCE_SSL = 1, SOURCE_AUTO_POSITION = 1`, r.task.Restore.Port), "START REPLICA"))
	r.sync(t, func(report control.Report) bool { return report.Problem == "" })
	return replica
}

// applierError returns "" while a server applies.
func applierError(t *testing.T, db *sql.DB) string {
	t.Helper()
	row, err := tables.QueryRow(t.Context(), db, `SELECT CONCAT_WS('', MAX(w.LAST_ERROR_MESSAGE), MAX(c.LAST_ERROR_MESSAGE))
		FROM performance_schema.replication_applier_status_by_worker w, performance_schema.replication_applier_status_by_coordinator c
		WHERE w.LAST_ERROR_NUMBER <> 3030`)
	must(t, err)
	return row[0]
}

// awaitReplica waits until a row that the source writes now has reached the replica.
func (r *rig) awaitReplica(t *testing.T, replica *sql.DB) {
	t.Helper()
	mark := mysql.Quote(r.source.Value(t, "SELECT UUID()"))
	r.source.Exec(t, "INSERT INTO shop.marks VALUES ("+mark+")")
	await(t, func() bool {
		if failure := applierError(t, r.primary()) + applierError(t, replica); failure != "" {
			t.Fatal(failure)
		}
		rows, err := tables.Query(t.Context(), replica, "SELECT 1 FROM shop.marks WHERE id = "+mark)
		must(t, err)
		return len(rows) > 0
	}, func() any { return r.sync(t, func(control.Report) bool { return true }) })
}

// expectAsOnSource compares the results of queries on the source, the primary and the replica.
func (r *rig) expectAsOnSource(t *testing.T, replica *sql.DB, queries ...string) {
	t.Helper()
	r.awaitReplica(t, replica)
	for _, query := range queries {
		want, err := tables.Query(t.Context(), r.source.DB, query)
		must(t, err)
		for name, db := range map[string]*sql.DB{"primary": r.primary(), "replica": replica} {
			if got, err := tables.Query(t.Context(), db, query); len(want) == 0 || !slices.EqualFunc(got, want, slices.Equal) {
				t.Errorf("on the %s, %s gives (%v)\n%q, want\n%q", name, query, err, got, want)
			}
		}
	}
}
