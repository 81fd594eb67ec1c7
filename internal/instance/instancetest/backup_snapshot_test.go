// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// snapshotter plays the operator and the storage system of snapshot backups.
type snapshotter struct {
	tasks
	// volumes holds a directory for each snapshot.
	volumes string
}

func (w *world) snapshotter() snapshotter {
	return snapshotter{volumes: w.t.TempDir(), w: w, base: task.Task{
		Stores:    []task.Store{{Path: "local://backups", Mount: w.t.TempDir()}},
		Namespace: namespace, Source: cluster, Timeline: plan.Timeline{ID: w.ha.uid, Created: time.Now()},
		WorkDir: w.dir, Cluster: w.backupCluster(),
	}}
}

// tell replaces the file atomically, as the kubelet does.
func (k snapshotter) tell(file string, s task.Snapshots) {
	k.w.must(os.Rename(k.w.file(s.Encode()), file))
}

// begin starts a backup and returns when it asks for its snapshot.
func (k snapshotter) begin(id, donor string) (report *task.Reporter, file string) {
	t := k.base
	t.Kind, t.SnapshotsFile = task.KindBackup, k.w.file("")
	t.Backup = &task.Backup{ID: id, Method: plan.Snapshot, Donors: []string{donor}, RetentionDays: 7}
	report, _ = k.start(t)
	k.await(report, task.StageSnapshotting)
	return report, t.SnapshotsFile
}

func (k snapshotter) await(report *task.Reporter, stage string) {
	k.w.t.Helper()
	k.w.eventually("the backup reaches "+stage, func() bool { return report.Status().Stage == stage || report.Status().Error != "" })
	if failure := report.Status().Error; failure != "" {
		k.w.t.Fatal(failure)
	}
}

// take backs up a donor, and calls between before and after the volume is copied. The copy is crash-consistent, because
// mysqld is suspended in the middle of its work.
func (k snapshotter) take(id, donor string, between func()) *task.BackupResult {
	w := k.w
	w.t.Helper()
	report, file := k.begin(id, donor)
	between()
	n, to := w.instances[report.Status().Donor], filepath.Join(k.volumes, id)
	pid := n.mysqldPID()
	w.must(syscall.Kill(pid, syscall.SIGSTOP))
	err := os.CopyFS(filepath.Join(to, naming.DirDatadir), os.DirFS(n.setup.Paths.Datadir()))
	w.must(errors.Join(err, syscall.Kill(pid, syscall.SIGCONT), os.Mkdir(filepath.Join(to, naming.DirManager), 0o750)))
	between()
	own := &task.SnapshotState{Name: id, UID: "uid", Taken: true}
	k.tell(file, task.Snapshots{Own: own})
	k.await(report, task.StageAwaitingSnapshot)
	own.Ready = true
	k.tell(file, task.Snapshots{Own: own, Usable: []string{id}})
	w.eventually("the backup ends", func() bool { return report.Status().Backup != nil })
	if status := report.Status(); status.Error != "" || status.Backup.VolumeSnapshot != id {
		w.t.Fatalf("backup %s: %s %+v", id, status.Error, status.Backup)
	}
	return report.Status().Backup
}

// pod returns the tasks of a pod that has been told about the snapshots.
func (k snapshotter) pod(s task.Snapshots) tasks {
	pod := k.tasks
	pod.base.SnapshotsFile, pod.base.WorkDir = k.w.file(s.Encode()), k.w.t.TempDir()
	if s.Mounted != "" {
		k.w.must(os.CopyFS(pod.base.WorkDir, os.DirFS(filepath.Join(k.volumes, s.Mounted))))
	}
	return pod
}

func TestSnapshotOfReplicaRestoresToALaterGTID(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	k, app := w.snapshotter(), w.connect("db-0")
	archiver := k.base
	archiver.Kind = task.KindArchive
	archive, stopArchiver := k.start(archiver)
	app.exec("CREATE TABLE t (id INT PRIMARY KEY)")
	load := w.write()
	k.take("snap", "db-1", func() { load.progress(20) })
	// A snapshot that is taken while the restore's volume is provisioned must not replace that volume.
	listed := time.Now().Add(time.Second)
	w.eventually("the snapshot's second has passed", func() bool { return time.Now().After(listed) })
	k.take("newer", "db-1", func() { load.progress(20) })
	load.end()
	before := set(app.query("SELECT @@GLOBAL.gtid_executed"))
	app.exec("INSERT INTO t VALUES (1)")
	target := set(app.query("SELECT @@GLOBAL.gtid_executed"))
	app.exec("DROP TABLE ledger")
	last := set(app.query("SELECT @@GLOBAL.gtid_executed"))
	w.eventually("everything is archived", func() bool {
		return archive.Status().Archive != nil && set(archive.Status().Archive.GTIDSet).Contains(last)
	})
	stopArchiver()

	point, told := task.Restore{GTID: target.Subtract(before).String()}, task.Snapshots{Usable: []string{"snap"}}
	first := k.pod(told)
	if status := first.run(first.drill(task.Restore{SnapshotID: "snap"})); status.NeedsSnapshot == nil || status.NeedsSnapshot.Name != "snap" {
		t.Fatalf("a pod with an empty volume ended with %+v; want a request for the snapshot", status)
	}
	donorUUID := w.admin("db-1").query("SELECT @@server_uuid")
	told.Mounted, told.Listed = "snap", listed
	result := k.pod(told).restoreInPlace(point)
	if result.SnapshotID != "snap" || !set(result.GTIDSet).Equal(target) || result.Warning != "" {
		t.Errorf("restored %+v; want %s from the snapshot", result, target)
	}
	load.verify("db-0")
	w.connect("db-0").expectRows("1")
	if w.admin("db-0").query("SELECT @@server_uuid") == donorUUID {
		t.Error("the restored instance has the server_uuid of the donor")
	}
}

func TestSnapshotOfOnlyInstanceIsExactWithoutAnArchive(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	k, app := w.snapshotter(), w.connect("db-0")
	load := w.write()
	snapshot := k.take("snap", "db-0", func() { load.progress(20) })
	load.end()
	w.tearSystemPage(filepath.Join(k.volumes, "snap", naming.DirDatadir))
	if load.failures() > 0 {
		t.Errorf("%d writes failed during the snapshot", load.failures())
	}
	app.exec("CREATE TABLE t (id INT PRIMARY KEY)")
	incremental := k.pod(task.Snapshots{Usable: []string{"snap"}}).backupFrom("db-0", "then", plan.Incremental)

	for id, want := range map[string]string{"snap": snapshot.GTIDSet, "then": incremental.GTIDSet} {
		pod := k.pod(task.Snapshots{Usable: []string{"snap"}, Mounted: "snap"})
		if status := pod.run(pod.drill(task.Restore{SnapshotID: id})); status.Error != "" || status.Restore.GTIDSet != want {
			t.Errorf("backup %s: restored %+v, %s; want %s", id, status.Restore, status.Error, want)
		}
	}
}

func (k tasks) backupFrom(donor, id string, method plan.Method) *task.BackupResult {
	k.w.t.Helper()
	t := k.base
	t.Kind, t.Backup = task.KindBackup, &task.Backup{ID: id, Method: method, Donors: []string{donor}, RetentionDays: 7}
	status := k.run(t)
	if status.Error != "" {
		k.w.t.Fatalf("%s backup: %s", method, status.Error)
	}
	return status.Backup
}

func TestSnapshotThatIsLostIsReplacedByAnOlderBackup(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	k, app := w.snapshotter(), w.connect("db-0")
	archiver := k.base
	archiver.Kind = task.KindArchive
	archive, stopArchiver := k.start(archiver)
	app.exec("CREATE TABLE t (id INT PRIMARY KEY)")
	k.backupFrom("db-0", "physical", plan.Physical)
	rows := 0
	snapshot := k.take("snap", "db-0", func() { rows++; app.exec("INSERT INTO t VALUES (" + strconv.Itoa(rows) + ")") })
	w.eventually("everything is archived", func() bool {
		return archive.Status().Archive != nil && set(archive.Status().Archive.GTIDSet).Contains(set(snapshot.GTIDSet))
	})
	stopArchiver()

	deleted := k.pod(task.Snapshots{})
	if status := deleted.run(deleted.drill(task.Restore{SnapshotID: "snap"})); !status.Permanent || !strings.Contains(status.Error, "has been deleted") {
		t.Errorf("a restore of the deleted snapshot ended with %+v", status)
	}
	removal := deleted.base
	removal.Kind, removal.Backup = task.KindDelete, &task.Backup{ID: "physical"}
	if result := deleted.run(removal).Backup; len(result.Deleted) > 0 {
		t.Fatal("the last usable backup was deleted")
	}

	w.must(os.Remove(filepath.Join(k.volumes, "snap", naming.DirDatadir, "mysql.ibd")))
	result := k.pod(task.Snapshots{Usable: []string{"snap"}, Mounted: "snap"}).restoreInPlace(task.Restore{})
	if result.SnapshotID != "physical" || !strings.Contains(result.Warning, "VolumeSnapshot snap") {
		t.Errorf("restored %+v; want the physical backup and a warning", result)
	}
	w.connect("db-0").expectRows("1,2")
}

func TestSnapshotFailsIfTheDonorRestarts(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	k := w.snapshotter()
	report, file := k.begin("snap", "db-0")
	w.instances["db-0"].killMysqld()
	k.tell(file, task.Snapshots{Own: &task.SnapshotState{Name: "snap", UID: "uid", Taken: true, Ready: true}})
	w.eventually("the backup fails", func() bool { return report.Status().Error != "" })
	if status := report.Status(); status.Permanent || !strings.Contains(status.Error, "donor db-0 restarted") {
		t.Errorf("the backup ended with %+v; want an error that is retried", status)
	}
}
