// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/go-logr/logr/funcr"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// overlapping takes backups of one instance whose tables cold and hot have several parts each.
type overlapping struct{ tasks }

func TestBackupUploadsDuringTheClone(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	w.script("db-0", `USE app; SET cte_max_recursion_depth = 4000;
		CREATE TABLE cold (id INT PRIMARY KEY, n INT, v VARBINARY(7000)) STATS_AUTO_RECALC = 0; CREATE TABLE hot LIKE cold;
		INSERT INTO cold WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 3000)
			SELECT i, 0, REPEAT(RANDOM_BYTES(70), 100) FROM s;
		INSERT INTO hot SELECT * FROM cold;`)
	// The tables must be old in terms of redo, or a background write of InnoDB during a clone makes them count as busy.
	w.script("db-0", "USE app; CREATE TABLE later LIKE cold; INSERT INTO later SELECT * FROM cold; DROP TABLE later")
	o := overlapping{w.tasks()}
	w.runScenarios([]scenario{
		{"a failed check leaves nothing", func(*world) { o.checkFails() }},
		{"a change after the upload is stored", func(*world) { o.copyChanges() }},
		{"writes and DDL restore equal rows", func(*world) { o.donorChanges() }},
	})
}

func (o overlapping) objects(pattern string) []string {
	found, err := filepath.Glob(filepath.Join(o.s3.BucketDir, "prefix", namespace, cluster, o.base.Timeline.ID, pattern))
	o.w.must(err)
	return found
}

// backUp takes a backup of a donor that has no dirty pages, and calls during when it reaches a stage.
func (o overlapping) backUp(id, stage string, during func()) task.Status {
	admin := o.w.admin("db-0")
	admin.exec("SET GLOBAL innodb_max_dirty_pages_pct_lwm = 0, GLOBAL innodb_max_dirty_pages_pct = 0")
	o.w.eventually("the donor has made a checkpoint", func() bool {
		return admin.query(`SELECT COUNT(DISTINCT VARIABLE_VALUE) FROM performance_schema.global_status
			WHERE VARIABLE_NAME IN ('Innodb_redo_log_checkpoint_lsn', 'Innodb_redo_log_current_lsn')`) == "1"
	})
	t := o.base
	t.Kind, t.Backup = task.KindBackup, &task.Backup{ID: id, Method: plan.Physical, Donors: []string{"db-0"}}
	runner := o.runner(t)
	ctx, reached, ended := o.w.t.Context(), make(chan struct{}), make(chan struct{})
	paused, resume := context.WithCancel(ctx)
	defer resume()
	pause := sync.OnceFunc(func() { close(reached); <-paused.Done() })
	runner.Log = funcr.New(func(_, line string) {
		if strings.Contains(line, `"stage"="`+stage+`"`) {
			pause()
		}
	}, funcr.Options{})
	go func() {
		defer close(ended)
		_ = runTask(ctx, runner) // the status has the error
	}()
	select {
	case <-reached:
		during() // it may fail the test, which only this goroutine can do
		resume()
		<-ended
	case <-ended:
		o.w.t.Fatalf("the backup has ended before the stage %s: %+v", stage, runner.Report.Status())
	}
	return runner.Report.Status()
}

// uploadedCopy waits until the first two parts of both tables are stored, and returns the directory of the clone.
func (o overlapping) uploadedCopy(id string) string {
	o.w.eventually("parts are stored before the check", func() bool {
		return len(o.objects("data/"+id+"/*/s*-0000000[01]-early.zst.age")) == 4
	})
	copies, err := filepath.Glob(filepath.Join(o.base.WorkDir, "task*", "data"))
	o.w.must(err)
	return copies[0]
}

func (o overlapping) checkFails() {
	got := o.backUp("failed", task.StageChecking, func() {
		o.w.must(os.Truncate(filepath.Join(o.uploadedCopy("failed"), "mysql.ibd"), 0))
	})
	if !strings.Contains(got.Error, "the temporary mysqld exited") {
		o.w.t.Errorf("status = %+v; want the failure of the check", got)
	}
	for _, pattern := range []string{"backups/*", "pending/*", "data/*/*/*"} {
		if left := o.objects(pattern); len(left) > 0 {
			o.w.t.Errorf("the failed backup left %q", left)
		}
	}
}

// coldAndHot returns the checksums of both tables.
func (s *session) coldAndHot() string { return s.query("CHECKSUM TABLE app.cold, app.hot") }

// restored passes a server that runs on a backup to use.
func (o overlapping) restored(target task.Restore, use func(*session)) {
	o.w.must(o.runner(o.drill(target)).OnCopy(o.w.t.Context(), func(server *tempserver.Server) error {
		use(&session{w: o.w, db: server.DB})
		return nil
	}))
}

func (o overlapping) copyChanges() {
	w, want := o.w, ""
	got := o.backUp("changed", task.StageChecking, func() {
		server, err := tempserver.Programs{Dir: w.bin}.Start(w.t.Context(), o.uploadedCopy("changed"))
		w.must(err)
		defer server.Kill()
		s := &session{w: w, db: server.DB}
		s.exec("UPDATE app.hot SET n = 1 WHERE id = 1500")
		want = s.coldAndHot()
		w.must(server.Stop(w.t.Context()))
	})
	if got.Error != "" || want == w.admin("db-0").coldAndHot() {
		w.t.Fatalf("status = %+v, and the copy has the checksums %s", got, want)
	}
	// The row is in the second part of hot, whose early object must have been replaced.
	early, final := o.objects("data/changed/*/s*-00000001-early.zst.age"), o.objects("data/changed/*/s*-00000001.zst.age")
	if len(early) != 1 || len(final) != 1 {
		w.t.Errorf("the second parts are %q and %q; want one early and one final", early, final)
	}
	o.restored(task.Restore{SnapshotID: "changed"}, func(s *session) {
		if rows := s.coldAndHot(); rows != want {
			w.t.Errorf("the restored checksums are %s, want %s", rows, want)
		}
	})
}

// donorChanges compares the backup with the donor's rows after as many steps as the backup has.
func (o overlapping) donorChanges() {
	w, app := o.w, o.w.connect("db-0")
	const state = `SELECT SUM(CRC32(CONCAT_WS(',', id, n, v))) FROM app.%s`
	cold := app.query(fmt.Sprintf(state, "cold"))
	ctx, stop := context.WithCancel(w.t.Context())
	defer stop()
	var writer sync.WaitGroup
	var failure error
	// An in-place rebuild can make the donor abort the clone with "Innodb Clone Corrupt Page".
	step := func(i int) error {
		return errors.Join(app.try("UPDATE hot SET n = n + 1 WHERE id % 50 = 0"), app.try("ALTER TABLE hot FORCE, ALGORITHM = COPY"),
			app.try(fmt.Sprintf("CREATE TABLE new_%d (id INT PRIMARY KEY)", i)), app.try(fmt.Sprintf("DROP TABLE IF EXISTS new_%d", i-1)))
	}
	got := o.backUp("written", task.StageCloning, func() {
		failure = step(1)
		writer.Go(func() {
			for i := 2; ctx.Err() == nil && failure == nil; i++ {
				failure = step(i)
			}
		})
	})
	stop()
	if writer.Wait(); failure != nil || got.Error != "" {
		w.t.Fatalf("the writer: %v; the backup: %s", failure, got.Error)
	}
	o.restored(task.Restore{SnapshotID: "written"}, func(s *session) {
		steps := s.query("SELECT n FROM app.hot WHERE id = 50")
		s.expect(fmt.Sprintf(state, "cold"), cold)
		s.expect(fmt.Sprintf(state, "hot"), app.query(`SELECT SUM(CRC32(CONCAT_WS(',', id, IF(id % 50 = 0, `+steps+`, 0), v))) FROM cold`))
		s.expect("SELECT MAX(n) > 0 FROM app.hot", "1")
		s.expect("CHECK TABLE app.hot", "app.hot\tcheck\tstatus\tOK")
	})
}
