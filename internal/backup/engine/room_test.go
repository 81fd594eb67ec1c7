// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"crypto/rand"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// crowded returns a volume with unexpired backups, which has no room for another one.
func crowded(t *testing.T, ids ...string) site {
	t.Helper()
	s, fill := smallVolume(t, "size=4m")
	_, err := s.repo.BeginRun(t.Context(), "first", plan.Run{Created: ago(400)}, t.TempDir())
	must(t, err)
	for i, id := range ids {
		upload, parts := s.upload(id)
		_, err := upload.Commit(t.Context(), plan.Manifest{Method: plan.Physical, Time: ago(len(ids) - i), Parts: parts, DataSize: backupSize})
		must(t, errors.Join(err, upload.Close(t.Context())))
	}
	fill()
	return s
}

func (s site) yielding(id string, ids ...string) Runner {
	r := s.runner(task.KindBackup, id)
	r.Task.Backup.WindowDays, r.Task.Backup.Yielding = 30, ids
	return r
}

// write stores a backup of random bytes in the way that a Job does.
func (s site) write(r Runner, size int64) (yielded []string, err error) {
	ctx, room := s.t.Context(), &roomMaker{Runner: r, repo: s.repo, result: &task.BackupResult{}}
	upload, err := repository.BeginUpload(ctx, room.prepare(ctx, []*repository.Repository{s.repo}), "first", r.Task.Backup.ID, time.Now())
	must(s.t, err)
	if r.Task.Backup.Method == plan.Physical {
		r.begin(task.StageUploading, size)
	}
	parts, _, err := upload.Write(ctx, io.LimitReader(rand.Reader, size))
	if err == nil {
		_, err = upload.Commit(ctx, plan.Manifest{Method: plan.Physical, Time: time.Now(), Parts: parts})
	}
	return room.result.Yielded, errors.Join(err, upload.Close(ctx))
}

func TestOldestScheduledBackupsYieldOnAFullVolume(t *testing.T) {
	s := crowded(t, "user", "a", "b", "c", "d")
	if yielded, err := s.write(s.yielding("e", "a", "b", "c", "d"), backupSize*3/2); err != nil || !slices.Equal(yielded, []string{"a", "b"}) {
		t.Errorf("%v yielded, with the error %v; want no more than makes room", yielded, err)
	}
	s.want("user", "c", "d", "e")

	must(t, s.repo.PutPin(t.Context(), plan.Pin{ID: "pin", Expires: ago(-1), Timelines: []string{"first"}, Backups: []string{"c"}}))
	if _, err := s.write(s.yielding("huge", "c", "d", "e"), 20*backupSize); !errors.Is(err, objectstore.ErrFull) {
		t.Errorf("a backup that is larger than the volume returned %v", err)
	}
	s.want("user", "c", "e")
}

func TestNoBackupYieldsToOneThatCannotFit(t *testing.T) {
	s := crowded(t, "a", "b", "c", "d")
	r := s.yielding("huge", "a", "b", "c", "d")
	r.Task.Backup.Method = plan.Physical
	if _, err := s.write(r, 8*backupSize); !errors.Is(err, objectstore.ErrFull) {
		t.Errorf("got %v", err)
	}
	s.want("b", "c", "d") // the backup could not even begin beside the first

	r = s.yielding("e", "b", "c", "d")
	r.Task.Backup.Method = plan.Physical
	_, err := s.write(r, backupSize*3/2)
	must(t, err)
	s.want("c", "d", "e")
}

func TestJobMakesRoomForItsBackupAndForTheArchive(t *testing.T) {
	// The Job fails on its credentials after its first write, or finds its backup stored.
	for _, id := range []string{"new", "c"} {
		s := crowded(t, "a", "b", "c")
		r := s.yielding(id, "a", "b")
		err := r.Run(t.Context())
		result := r.Report.Status().Backup
		if errors.Is(err, objectstore.ErrFull) || !slices.Equal(result.Yielded, []string{"a"}) || !slices.Equal(result.Deleted, result.Yielded) {
			t.Errorf("%s: error %v and result %+v", id, err, result)
		}
		if err == nil && !strings.Contains(strings.Join(result.Warnings, ""), "deleted early: a") {
			t.Errorf("warnings = %q", result.Warnings)
		}
		s.want("b", "c")
	}
}

func TestBackupYieldsOnlyIfTheVolumeDoesNotGrowInTime(t *testing.T) {
	s := crowded(t, "a", "b", "c")
	r := s.yielding("d", "a", "b", "c")
	r.Task.Backup.ExpansionTimeout = time.Hour
	r.Log = funcr.New(func(_, message string) {
		if strings.Contains(message, "to be expanded") {
			must(t, unix.Mount("", s.task.Stores[0].Mount, "", unix.MS_REMOUNT, "size=4500k"))
		}
	}, funcr.Options{})
	_, err := s.write(r, backupSize)
	must(t, err)
	s.want("a", "b", "c", "d")

	r = s.yielding("e", "a", "b", "c", "d")
	r.Task.Backup.ExpansionTimeout = time.Nanosecond
	_, err = s.write(r, backupSize)
	must(t, err)
	s.want("b", "c", "d", "e")
}
