// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/support/linux"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// recovery is a source db-0 with a backup and an archive, and the empty first instance of a new cluster.
type recovery struct {
	tasks

	app          *session
	archive      *task.Reporter
	stopArchiver func()
	target       *node
}

const recoveryContents = "SELECT id, n, CRC32(v) FROM t ORDER BY id"

func newRecovery(t *testing.T, volumeMiB int) *recovery {
	t.Helper()
	w := newWorld(t, 2)
	w.instances["db-1"].mountVolume(fmt.Sprint(volumeMiB, "m"))
	w.build(1)
	r := &recovery{tasks: w.tasks(), app: w.connect("db-0"), target: w.instances["db-1"]}
	r.base.Cluster.Instances = r.base.Cluster.Instances[:1]
	archiver := r.base
	archiver.Kind = task.KindArchive
	r.archive, r.stopArchiver = r.start(archiver)
	r.app.exec("CREATE TABLE t (id INT PRIMARY KEY, n BIGINT, v LONGBLOB)")
	r.app.exec("INSERT INTO t WITH RECURSIVE s (id) AS (SELECT 1 UNION SELECT id + 1 FROM s WHERE id < 16) SELECT id, 0, REPEAT('v', 1 << 20) FROM s")
	r.backup("base", plan.Physical)
	return r
}

// write adds binlogs that change one row, with a transaction of 32 MiB that an XA transaction spans. It returns the
// archived set.
func (r *recovery) write(mib int) string {
	const update = "UPDATE t SET n = (n * 3 + 1) % 1000003, v = REPEAT(CONCAT(LPAD(n, 16, 0), RANDOM_BYTES(1008)), 1024)"
	r.prepareXA("spanning", -mib)
	r.app.exec(update + " WHERE id > 0")
	for range (mib - 32) / 2 {
		r.app.exec(update + " WHERE id = 1")
	}
	r.app.exec("XA COMMIT 'spanning'")
	return r.awaitArchive()
}

func (r *recovery) prepareXA(name string, id int) {
	r.w.script("db-0", fmt.Sprintf("XA START '%[1]s'; INSERT INTO %[2]s.t VALUES (%[3]d, 0, ''); XA END '%[1]s'; XA PREPARE '%[1]s'", name, database, id))
}

func (r *recovery) awaitArchive() string {
	all := r.app.query("SELECT @@GLOBAL.gtid_executed")
	r.w.eventually("everything is archived", func() bool { return set(r.archive.Status().Archive.GTIDSet).Equal(set(all)) })
	return all
}

// loseSource returns the contents of the source, and stops it.
func (r *recovery) loseSource() string {
	want := r.app.query(recoveryContents)
	r.stopArchiver()
	r.w.instances["db-0"].end()
	r.w.ha = ha{uid: "restored", epoch: 1, incarnations: map[string]string{}}
	return want
}

func (r *recovery) restartTarget() {
	r.target.end()
	r.target.start()
	r.w.awaitEmpty(r.target.name)
}

func (r *recovery) open(status task.Status) *session {
	w, name := r.w, r.target.name
	w.t.Helper()
	if status.Error != "" {
		w.t.Fatal(status.Error)
	}
	r.restartTarget() // it is still empty: only an order makes it take the data
	r.target.takeStaged(status.Restore.GTIDSet)
	w.learn(name)
	w.cas(func(h *ha) { h.primary, h.inSync, h.list = name, []string{name}, []string{name} })
	w.openAll()
	return w.connect(name)
}

// expectRefused orders the instance to take data that is not complete, as a mistaken operator would.
func (r *recovery) expectRefused(gtidSet, why string) {
	r.w.t.Helper()
	r.restartTarget()
	r.target.takeStaged(gtidSet)
	r.w.await(r.target.name, "it refuses the data", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_EMPTY && strings.Contains(s.GetWhy(), why) && layout.Gone(r.target.setup.Paths.Datadir())
	})
}

func TestStagedRestoreNeverLeavesPartialData(t *testing.T) {
	const unverified = "take the verified data"
	r := newRecovery(t, 512)
	r.write(64)
	r.prepareXA("undecided", 99)
	all, want, restore := r.awaitArchive(), r.loseSource(), r.stagedOn(r.target, task.Restore{})
	for step, reached := range map[string]func(task.Status) bool{
		"download":     func(s task.Status) bool { return s.Stage == task.StageDownloading && s.Bytes > 0 },
		"server start": func(s task.Status) bool { return s.Stage == task.StageReplaying },
		"replay":       func(s task.Status) bool { return s.Stage == task.StageReplaying && s.Bytes > 0 },
		"shutdown":     func(s task.Status) bool { return s.Stage == task.StageFlushing },
	} {
		j := r.w.startJob(restore)
		if status := j.until(reached); !reached(status) {
			t.Fatalf("the restore ended before its %s: %+v", step, status)
		}
		j.kill()
		r.expectRefused(all, unverified)
	}

	wrongKey := restore
	wrongKey.IdentityFile = r.w.identityFile()
	repair := r.corruptLargestSegment()
	for cause, failing := range map[string]task.Task{"wrong encryption key": wrongKey, "is corrupt": restore} {
		if got := r.w.startJob(failing).result(); !strings.Contains(got.Error, cause) || !got.Permanent || got.NeedsOtherJob(failing.Kind) {
			t.Errorf("got %+v; want a permanent error with %q", got, cause)
		}
		r.expectRefused(all, unverified)
	}
	repair()

	earlier := r.w.startJob(r.stagedOn(r.target, task.Restore{SnapshotID: "base"}))
	earlier.result()
	earlier.kill()
	r.expectRefused(all, "has the GTID set")

	status := r.w.startJob(restore).result()
	r.expectRefused("", "has the GTID set") // the data outlasts a start that ends with a kill of mysqld
	app := r.open(status)
	app.expect(recoveryContents, want)
	app.exec("XA COMMIT 'undecided'")
	app.expect("SELECT MAX(id) FROM t", "99")
}

func (r *recovery) corruptLargestSegment() (repair func()) {
	files, err := filepath.Glob(filepath.Join(r.s3.BucketDir, "prefix", namespace, cluster, r.base.Timeline.ID, "binlogs", "*", "*"))
	r.w.must(err)
	var file string
	var original []byte
	for _, one := range files {
		if content, _ := os.ReadFile(one); len(content) > len(original) { // the write fails if none was read
			file, original = one, content
		}
	}
	damaged := slices.Clone(original)
	damaged[len(damaged)-1] ^= 1
	r.w.must(os.WriteFile(file, damaged, 0o600))
	return func() { r.w.must(os.WriteFile(file, original, 0o600)) }
}

func TestRestoreReplaysTenTimesItsVolume(t *testing.T) {
	const volumeMiB = 384
	r := newRecovery(t, volumeMiB)
	tenth := r.write(volumeMiB)
	r.write(9 * volumeMiB)
	want := r.loseSource()

	_, smallSpace, smallMemory := r.measure(task.Restore{GTIDSet: &tenth})
	status, space, memory := r.measure(task.Restore{})
	t.Logf("peak space: %d and %d MiB; peak memory: %d and %d MiB", smallSpace>>20, space>>20, smallMemory>>20, memory>>20)
	if space > smallSpace*5/4 || memory > smallMemory*5/4 {
		t.Error("the space or the memory grows with the binlogs")
	}
	r.open(status).expect(recoveryContents, want)
}

// measure returns the result of a restore, with its peak use of the volume and of memory.
func (r *recovery) measure(target task.Restore) (status task.Status, space, memory int64) {
	j, estimated, sampled := r.w.startJob(r.stagedOn(r.target, target)), false, time.Now()
	defer j.kill()
	status = j.until(func(s task.Status) bool {
		var volume unix.Statfs_t
		r.w.must(unix.Statfs(r.target.setup.Paths.Data, &volume))
		space = max(space, int64(volume.Blocks-volume.Bfree)*linux.BlockSize(&volume))
		if time.Since(sampled) > 250*time.Millisecond {
			memory, sampled = max(memory, j.residentBytes()), time.Now()
		}
		estimated = estimated || s.Stage == task.StageReplaying && s.SecondsLeft > 0
		return false
	})
	if status.Error != "" || !estimated || memory == 0 {
		r.w.t.Fatalf("the restore ended with %+v; it has estimated its time: %t", status, estimated)
	}
	r.w.t.Logf("%+v", status.Restore.Timing)
	return status, space, memory
}

func TestStagedRestoreThatDoesNotFitAsksForAnotherVolume(t *testing.T) {
	r := newRecovery(t, 256)
	for id := range 64 {
		r.app.exec(fmt.Sprintf("INSERT INTO t VALUES (%d, 0, REPEAT('v', 4 << 20))", 100+id))
	}
	r.awaitArchive()
	r.loseSource()
	if got := r.w.startJob(r.stagedOn(r.target, task.Restore{})).result(); got.NeedsTemporaryVolume == "" || got.Stage != task.StageReplaying {
		t.Errorf("the restore ended with %+v", got)
	}
	if left, err := os.ReadDir(r.target.setup.Paths.Staging()); err != nil || len(left) > 0 {
		t.Errorf("the restore left %v (%v)", left, err)
	}
}
