// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/testing/s3"
)

const backupSize = 256 << 10

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// site is the directory of shop/orders in a real store. Its backups hold random bytes, which retention never reads.
type site struct {
	t     *testing.T
	task  task.Task
	store objectstore.Store
	repo  *repository.Repository
}

func newSite(t *testing.T, where task.Store) site {
	t.Helper()
	store, err := objectstore.Open(objectstore.Config(where))
	must(t, err)
	s := site{t: t, store: store, repo: repository.New(store, "shop", "orders", repository.Keys{})}
	s.task = task.Task{Stores: []task.Store{where}, Namespace: "shop", Source: "orders", WorkDir: t.TempDir()}
	return s.on(plan.Timeline{ID: "first", Created: ago(400)})
}

func volume(dir string) task.Store { return task.Store{Path: "local://backups", Mount: dir} }

func ago(days int) time.Time { return time.Now().Add(-time.Duration(days) * day) }

func (s site) on(timeline plan.Timeline) site {
	s.task.Timeline = timeline
	_, err := s.repo.EnsureTimeline(s.t.Context(), timeline)
	must(s.t, err)
	return s
}

func (s site) upload(id string) (*repository.Upload, []plan.Part) {
	upload, err := repository.BeginUpload(s.t.Context(), []*repository.Repository{s.repo}, s.task.Timeline.ID, id, time.Now())
	must(s.t, err)
	parts, _, err := upload.Write(s.t.Context(), io.LimitReader(rand.Reader, backupSize))
	must(s.t, err)
	return upload, parts
}

// add stores a backup that was taken some days ago and kept for one.
func (s site) add(id string, days int) plan.Manifest {
	upload, parts := s.upload(id)
	manifest, err := upload.Commit(s.t.Context(), plan.Manifest{Method: plan.Physical, Time: ago(days), Expires: ago(days - 1), Parts: parts})
	must(s.t, errors.Join(err, upload.Close(s.t.Context())))
	return manifest
}

func (s site) runner(kind task.Kind, id string) Runner {
	t := s.task
	t.Kind, t.Backup = kind, &task.Backup{ID: id, WindowDays: 1}
	// A new backup fails on these credentials, before it connects to anything.
	t.Cluster = &task.Cluster{Namespace: "shop", Name: "orders", CredentialsDir: s.t.TempDir()}
	return Runner{Programs: tempserver.Programs{Dir: mysqld.Bin(s.t)}, Task: t, Report: &task.Reporter{}, Log: logr.Discard()}
}

// run runs a task. A backup whose ID is stored succeeds, as a repeated attempt does.
func (s site) run(kind task.Kind, id string) task.Status {
	r := s.runner(kind, id)
	work := map[task.Kind]Work{task.KindBackup: Backup, task.KindDelete: Delete, task.KindInspect: Inspect, task.KindRestore: Restore}[kind]
	_ = Reported(Supervised(work))(s.t.Context(), r) // the status has the error
	return r.Report.Status()
}

func (s site) want(ids ...string) {
	s.t.Helper()
	h, err := s.repo.History(s.t.Context(), s.task.Timeline)
	must(s.t, err)
	var got []string
	for _, backup := range h.Backups {
		got = append(got, backup.ID)
	}
	if !slices.Equal(got, ids) {
		s.t.Errorf("timeline %s has the backups %v, want %v", s.task.Timeline.ID, got, ids)
	}
}

func TestCopyLeavesTheBackupsOfItsOriginalAlone(t *testing.T) {
	server := s3.Start(t)
	original := newSite(t, task.Store{Path: "s3://" + server.Bucket, CredentialsDir: server.CredentialsDir})
	original.add("a", 30)
	original.add("b", 20)
	copied := original.on(plan.Timeline{ID: "copy", Parent: "first", Created: ago(10)})
	copied.add("x", 9)
	original.add("c", 0)
	status := copied.run(task.KindBackup, "x")
	original.want("a", "b", "c")
	if status.Error != "" || !strings.Contains(strings.Join(status.Backup.Warnings, ""), "(timeline first)") {
		t.Errorf("error %q and warnings %q; want the second writer reported", status.Error, status.Backup.Warnings)
	}
}

func TestInPlaceRestoreOfRelease030IsRecordedAndPruned(t *testing.T) {
	first := newSite(t, volume(t.TempDir()))
	first.add("a", 30)
	second := first.on(plan.Timeline{ID: "second", Parent: "first", Created: ago(20)})
	second.add("b", 19)
	second.run(task.KindBackup, "b")
	first.want("a")
	// The cluster's status names the replaced timeline, but only until the next restore.
	second.on(plan.Timeline{ID: "second", Replaces: "first"})
	third := first.on(plan.Timeline{ID: "third", Parent: "second", Replaces: "second", Created: ago(10)})
	third.add("c", 9)
	third.run(task.KindBackup, "c")
	first.want()
	second.want()
	third.want("c")
}

// smallVolume returns a site on a file system of its own, and a function that fills what is left of it.
func smallVolume(t *testing.T, options string) (s site, fill func()) {
	t.Helper()
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, options); err != nil {
		t.Fatalf("mount tmpfs, which needs root: %v", err)
	}
	t.Cleanup(func() { must(t, unix.Unmount(dir, 0)) })
	return newSite(t, volume(dir)), func() {
		for i := 0; os.WriteFile(filepath.Join(dir, fmt.Sprint("filler", i)), make([]byte, 4096), 0o600) == nil; {
			i++
		}
	}
}

func TestRetentionFreesAFullVolumeAlthoughTheBackupFails(t *testing.T) {
	for _, options := range []string{"size=3m", "size=16m,nr_inodes=100"} {
		s, fill := smallVolume(t, options)
		for i := range 8 {
			s.add(fmt.Sprint(i), 20-i)
		}
		fill()
		if err := s.repo.PutPin(t.Context(), plan.Pin{ID: "probe"}); !errors.Is(err, objectstore.ErrFull) {
			t.Fatalf("%s: a write to the full volume returned %v", options, err)
		}
		if status := s.run(task.KindBackup, "new"); status.Error == "" || len(status.Backup.Deleted) != 7 {
			t.Errorf("%s: error %q and result %+v; want a failure that deleted seven backups", options, status.Error, status.Backup)
		}
		s.want("7")
		s.add("fits", 0)
	}
}

func TestFullVolumeLosesKilledUploadsButNotTheLastBackup(t *testing.T) {
	s, fill := smallVolume(t, "size=1m")
	s.add("last", 20)
	s.upload("killed")
	s.upload("killed")
	fill()
	if status := s.run(task.KindBackup, "new"); !strings.Contains(status.Error, "the backup volume is full") || status.Permanent {
		t.Errorf("status = %+v", status)
	}
	s.add("fits", 0)
	s.want("last", "fits")
}

func TestIncompleteBackupIsNeitherReportedNorTheLastGoodCopy(t *testing.T) {
	s := newSite(t, volume(t.TempDir()))
	s.add("a", 30)
	s.add("b", 20)
	broken := s.add("c", 10)
	must(t, s.store.Delete(t.Context(), "shop/orders/first/"+broken.Parts[0].Key))
	s.run(task.KindBackup, "new")
	s.run(task.KindDelete, "b")
	s.want("b", "c")
	if got := s.run(task.KindInspect, "").Inventory; !slices.Equal(got.Backups, []string{"b"}) {
		t.Errorf("inventory = %+v", got)
	}
}

func TestPinKeepsTheBaseFromRetentionAndDeletion(t *testing.T) {
	s := newSite(t, volume(t.TempDir()))
	s.add("a", 30)
	base := s.add("b", 20)
	s.add("c", 10)
	pin := s.runner(task.KindDrill, "").pinAll(t.Context(), s.repo)
	s.run(task.KindBackup, "c")
	s.want("a", "b", "c")
	pin.narrow(t.Context(), plan.Restore{Timeline: "first", Backups: []plan.Manifest{base}})
	s.run(task.KindBackup, "c")
	if got := s.run(task.KindDelete, "b").Backup.Warnings; len(got) != 1 || !strings.Contains(got[0], "a drill of MySQLCluster shop/orders") {
		t.Errorf("warnings = %q", got)
	}
	s.want("b", "c")
	pin.release(t.Context())
	s.run(task.KindBackup, "c")
	s.want("c")
}

func TestPinOutlivesAnAttemptButNotARefusal(t *testing.T) {
	s := newSite(t, volume(t.TempDir()))
	base := s.add("a", 30)
	wantPins := func(at time.Time, want int) {
		t.Helper()
		if pins, err := s.repo.Pins(t.Context(), at); len(pins) != want || err != nil {
			t.Errorf("pins = %+v, %v; want %d", pins, err, want)
		}
	}
	s.task.Restore = &task.Restore{SnapshotID: "typo"}
	if status := s.run(task.KindRestore, ""); !strings.Contains(status.Error, "typo does not exist") {
		t.Errorf("status = %+v", status)
	}
	wantPins(time.Now(), 0)
	pin := s.runner(task.KindRestore, "").pinAll(t.Context(), s.repo)
	pin.narrow(t.Context(), plan.Restore{Timeline: "first", Backups: []plan.Manifest{base}})
	pin.release(t.Context())
	wantPins(time.Now(), 1)
	wantPins(time.Now().Add(pinLifetime), 0)
}

// hookedStore calls a function after each deletion.
type hookedStore struct {
	objectstore.Store
	deleted func()
}

func (s hookedStore) Delete(ctx context.Context, keys ...string) error {
	defer s.deleted()
	return s.Store.Delete(ctx, keys...)
}

func TestRetentionNoticesARestoreThatBeginsWhileItDeletes(t *testing.T) {
	s := newSite(t, volume(t.TempDir()))
	for i, id := range []string{"a", "b", "c", "d"} {
		s.add(id, 30-i)
	}
	repo := repository.New(hookedStore{Store: s.store, deleted: func() {
		pin := plan.Pin{ID: "late", Expires: time.Now().Add(time.Hour), Timelines: []string{"first"}, Backups: []string{"b"}}
		must(t, s.repo.PutPin(t.Context(), pin))
	}}, "shop", "orders", repository.Keys{})
	must(t, s.runner(task.KindBackup, "d").pruneAll(t.Context(), []*repository.Repository{repo}, &task.BackupResult{}))
	s.want("b", "d")
}

func TestRetentionChecksALargeBaseBeforeItDeletesTheOlderBackups(t *testing.T) {
	s := newSite(t, volume(t.TempDir()))
	_, err := s.repo.BeginRun(t.Context(), "first", plan.Run{Created: ago(400)}, t.TempDir())
	must(t, err)
	for i, id := range []string{"a", "b", "c", "d", "e"} {
		upload, parts := s.upload(id)
		days := 40 - 10*i
		_, err := upload.Commit(t.Context(), plan.Manifest{
			Method: plan.Physical, Time: ago(days), Expires: ago(days - 1), Parts: parts, DataSize: 1 << 40,
		})
		must(t, errors.Join(err, upload.Close(t.Context())))
		if id == "d" {
			must(t, s.store.Delete(t.Context(), "shop/orders/first/"+parts[0].Key))
		}
	}
	s.run(task.KindBackup, "e")
	s.want("c", "e")
}
