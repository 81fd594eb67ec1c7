// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/inexact"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest"
)

func TestGeneratedSchemasSurviveRestoresAndReachAStandby(t *testing.T) {
	t.Parallel()
	copytest.Run(t, "cluster", copyGeneratedCluster)
}

// generatedCluster is a cluster with generated schemas, its backups and its archive.
type generatedCluster struct {
	tasks
	batch  *copytest.Batch
	config map[string]string
	// executed includes the statements that follow the backups.
	executed string
}

func copyGeneratedCluster(t *testing.T, b *copytest.Batch) {
	t.Helper()
	config := copytest.Choose(b, map[string]string{},
		map[string]string{"binlog_transaction_compression": "ON", "character_set_server": "latin1", "div_precision_increment": "9"},
		map[string]string{"binlog_row_image": "MINIMAL", "binlog_row_value_options": "PARTIAL_JSON"})
	config[mycnf.TimeZone] = b.Zone()
	w := newSerialWorld(t, 1)
	w.configure(config)
	w.build(1)
	g := generatedCluster{tasks: w.localTasks(t.TempDir()).configured(config), batch: b, config: config}
	g.base.Namespace, g.base.Source, g.base.Timeline = namespace, cluster, plan.Timeline{ID: w.ha.uid, Created: time.Now()}
	awaitArchive := g.archive()
	w.script("db-0", "CREATE USER author IDENTIFIED BY 'author'; GRANT ALL ON *.* TO author WITH GRANT OPTION")
	b.Create(t, w.open("db-0", login{user: "author", password: "author", tls: w.owner().tls}))
	var physical, logical generatedBackup
	b.WhilePrepared(t, func() { physical, logical = g.backUp(plan.Physical), g.backUp(plan.Logical) })
	b.Change(t)
	g.executed = awaitArchive()
	t.Run("physical", func(t *testing.T) { g.checkRestore(t, physical) })
	t.Run("logical", func(t *testing.T) { g.checkRestore(t, logical) })
	t.Run("standby", func(t *testing.T) { g.checkStandby(t, physical) })
}

// generatedBackup is a backup, and what it has reported about its future copies.
type generatedBackup struct {
	task.Status
	copied copytest.Copy
}

func (g generatedCluster) backUp(method plan.Method) (backup generatedBackup) {
	t := g.base
	t.Kind, t.Backup = task.KindBackup, &task.Backup{ID: string(method), Method: method, Donors: []string{"db-0"}, RetentionDays: 7}
	g.log, backup.copied.Path = backup.copied.Warnings(), string(method)+" backup with replay"
	backup.Status = g.run(t)
	return backup
}

// restoreInto gives a new cluster a backup, with the binlogs up to a set if there is one.
func (g generatedCluster) restoreInto(w *world, backup generatedBackup, upTo *string) copytest.Copy {
	if backup.Error != "" {
		g.batch.Fail(w.t, "the backup fails: "+backup.Error)
		w.t.FailNow()
	}
	w.configure(g.config)
	k := tasks{w: w, base: g.base, log: backup.copied.Warnings()}
	k.base.WorkDir, k.base.Cluster = w.dir, w.backupCluster()
	result := k.configured(g.config).restoreInPlace(task.Restore{SnapshotID: backup.Backup.ID, GTIDSet: upTo})
	if result.SnapshotID != backup.Backup.ID {
		g.batch.Fail(w.t, "the restore has used another backup: "+result.Warning)
	}
	backup.copied.DB = w.admin("db-0").db
	return backup.copied
}

func (g generatedCluster) checkRestore(t *testing.T, backup generatedBackup) {
	t.Helper()
	g.batch.Check(t, g.restoreInto(newSerialWorld(t, 1), backup, &g.executed))
}

var failedRowCheck = regexp.MustCompile(`keelson_row_checks .* WHERE gtid = '[^']+' AND table_name = '(.+)''`)

// checkStandby rebuilds a standby that a row check has stopped, as the user would. The rebuild ends with that check, so
// that the remaining transactions still go through the feed.
func (g generatedCluster) checkStandby(t *testing.T, backup generatedBackup) {
	t.Helper()
	copied := copytest.Copy{Path: "standby"}
	for upTo := (*string)(nil); ; {
		w := g.newStandby(t)
		copied.DB = g.restoreInto(w, backup, upTo).DB
		last := w.await("db-0", "the standby has caught up", func(s *wire.Snapshot) bool {
			return s.GetServer().GetFeed().GetApplierError() != "" || set(s.GetGtid().GetExecuted()).Contains(set(g.executed))
		})
		if last.GetServer().GetFeed().GetApplierError() == "" {
			break
		}
		failed, cause := w.feedFailure()
		table := failedRowCheck.FindStringSubmatch(cause)
		if table == nil {
			g.batch.Fail(t, "the standby stalls: "+cause)
			return
		}
		copied.Reports = append(copied.Reports, "the row check fails for "+table[1])
		upTo = new(strings.Replace(failed, ":", ":1-", 1))
		w.instances["db-0"].end()
	}
	routines, err := inexact.EscapedComments(t.Context(), copied.DB)
	g.w.must(err)
	for _, name := range routines {
		copied.Reports = append(copied.Reports, "the advice names the comment of "+name[1])
	}
	g.batch.Check(t, copied)
}

// feedFailure waits, because the error is absent while the manager retries the transaction.
func (w *world) feedFailure() (transaction, cause string) {
	admin := w.admin("db-0")
	w.eventually("a worker has the error", func() (found bool) {
		transaction, cause, found = strings.Cut(admin.query(`SELECT APPLYING_TRANSACTION, LAST_ERROR_MESSAGE
			FROM performance_schema.replication_applier_status_by_worker WHERE LAST_ERROR_NUMBER > 0 ORDER BY LAST_ERROR_TIMESTAMP LIMIT 1`), "\t")
		return found
	})
	return transaction, cause
}

// newStandby returns an empty cluster that will follow the stream or the archive. Its feed takes the place of the
// sites' agents, which listen on fixed ports and pass transactions on unchanged.
func (g generatedCluster) newStandby(t *testing.T) *world {
	t.Helper()
	w := newSerialWorld(t, 1)
	w.siteGroup, w.instances["db-0"].setup.Timeouts.Operator = "group", waitTimeout
	w.serveFeed(feed.Config{
		Source: feed.Source{Host: "127.0.0.1", Port: g.base.Cluster.Instances[0].MySQLPort, User: "author", Password: "author", TLS: g.w.owner().tls},
		Local:  func(extra gtid.Set) gtid.Set { return extra },
		Supply: copytest.Choose(g.batch, nil, g.supplyFromArchive(w)),
	})
	return w
}

func (g generatedCluster) supplyFromArchive(w *world) func(context.Context, feed.Follower) {
	archive, err := g.runner(g.base).Repository(w.t.Context())
	w.must(err)
	return func(ctx context.Context, to feed.Follower) {
		tail := &repository.Tail{Repository: archive, Timeline: g.base.Timeline.ID}
		var err error
		for found := true; found && err == nil; {
			found, err = tail.Read(ctx, to.Has(), func(file io.Reader) error { return to.SendFile(ctx, file, tail.Discarded) })
		}
		if err != nil {
			w.t.Logf("read the archive: %v", err)
			return
		}
		<-ctx.Done()
	}
}
