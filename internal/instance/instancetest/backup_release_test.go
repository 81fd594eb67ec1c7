// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// `make release-backups` writes one directory per release into releasedBackups. These directories never change.
const (
	releasedBackups = "testdata/backups"
	// firstRelease is the first release that has backups.
	firstRelease = "0.3.0"

	storeDir     = "store"
	restoresFile = "restores.json"
	keyFile      = "test-only-identity.txt"
	sumsFile     = "SHA256SUMS"
)

// storeRecord is the content of restoresFile. It does not use the types of the task package, which may change.
type storeRecord struct {
	MySQLVersion string            `json:"mysqlVersion"`
	Namespace    string            `json:"namespace"`
	Cluster      string            `json:"cluster"`
	Restores     []recordedRestore `json:"restores"`
}

// recordedRestore is a target, and the state that the source cluster had at that point.
type recordedRestore struct {
	Name       string    `json:"name"`
	SnapshotID string    `json:"snapshotID,omitempty"`
	GTID       string    `json:"gtid,omitempty"`
	Time       time.Time `json:"time,omitzero"`
	Encrypted  bool      `json:"encrypted,omitempty"`

	// Base is the full backup that the restore starts from.
	Base    string `json:"base"`
	GTIDSet string `json:"gtidSet"`
	// Rows maps each query to its result.
	Rows map[string][]string `json:"rows"`
}

// localTasks runs tasks with the store below dir, as on a mounted PVC.
func (w *world) localTasks(dir string) tasks {
	return tasks{w: w, base: task.Task{
		Stores:  []task.Store{{Path: "local://pvc/" + storeDir, Mount: dir}},
		WorkDir: w.dir, Cluster: w.backupCluster(),
	}}
}

func (s *session) rows(query string) []string { return strings.Split(s.query(query), "\n") }

// listChecksums describes the files below dir, except sumsFile, in the format of sha256sum.
func listChecksums(t *testing.T, dir string) string {
	t.Helper()
	var sums strings.Builder
	tree := os.DirFS(dir)
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || name == sumsFile {
			return err
		}
		content, err := fs.ReadFile(tree, name)
		fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(content), name)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return sums.String()
}

func expectUnchanged(t *testing.T, dir string) {
	t.Helper()
	want, err := os.ReadFile(filepath.Join(dir, sumsFile))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), listChecksums(t, dir)); diff != "" {
		t.Errorf("%s differs from what the release wrote (-recorded +found):\n%s", dir, diff)
	}
}

func releasesWithBackups(t *testing.T) []string {
	t.Helper()
	entries, err := os.ReadDir(releasedBackups)
	if err != nil {
		t.Fatal(err)
	}
	var releases []string
	for _, entry := range entries {
		releases = append(releases, entry.Name())
	}
	if !slices.Contains(releases, firstRelease) {
		t.Fatalf("%s has no backups of release %s; restore them from git", releasedBackups, firstRelease)
	}
	return releases
}

func TestReleasedBackupsAreUnchanged(t *testing.T) {
	for _, release := range releasesWithBackups(t) {
		expectUnchanged(t, filepath.Join(releasedBackups, release))
	}
}

func TestReleasedBackupsRestore(t *testing.T) {
	t.Parallel()
	for _, release := range releasesWithBackups(t) {
		dir := filepath.Join(releasedBackups, release)
		t.Cleanup(func() { expectUnchanged(t, dir) })
		text, err := os.ReadFile(filepath.Join(dir, restoresFile))
		if err != nil {
			t.Fatal(err)
		}
		var record storeRecord
		if err := json.Unmarshal(text, &record); err != nil || len(record.Restores) == 0 {
			t.Fatalf("release %s has %d restores: %v", release, len(record.Restores), err)
		}
		for _, want := range record.Restores {
			t.Run(release+"/"+want.Name, func(t *testing.T) { newWorld(t, 1).restoreReleased(dir, record, want) })
			if want.GTID != "" || !want.Time.IsZero() {
				t.Run(release+"/"+want.Name+"-compacted", func(t *testing.T) {
					w := newWorld(t, 1)
					w.restoreReleased(w.compactedCopy(dir, record), record, want)
				})
			}
		}
	}
}

// compactedCopy returns a copy of a released store in which each run is one merged segment.
func (w *world) compactedCopy(dir string, record storeRecord) string {
	copied := w.t.TempDir()
	w.must(os.CopyFS(copied, os.DirFS(dir)))
	keys, err := repository.LoadKeys(filepath.Join(copied, keyFile))
	w.must(err)
	repo := repository.New(objectstore.NewDirectory(filepath.Join(copied, storeDir)), record.Namespace, record.Cluster, keys)
	timelines, err := repo.Timelines(w.t.Context())
	w.must(err)
	for _, timeline := range timelines {
		w.compact(repo, timeline)
	}
	w.must(os.WriteFile(filepath.Join(copied, sumsFile), []byte(listChecksums(w.t, copied)), 0o600))
	return copied
}

// compact merges every segment of a timeline, as if its last hour had ended.
func (w *world) compact(repo *repository.Repository, timeline plan.Timeline) {
	compactor := repository.Compactor{Repo: repo, Timeline: timeline.ID, WorkDir: w.t.TempDir()}
	w.must(compactor.Compact(w.t.Context(), time.Now().AddDate(100, 0, 0)))
	runs, err := repo.Runs(w.t.Context(), timeline.ID)
	w.must(err)
	if !slices.ContainsFunc(runs, func(run plan.ArchivedRun) bool { return slices.ContainsFunc(run.Segments, plan.Segment.Merged) }) {
		w.t.Fatalf("nothing was merged: %+v", runs)
	}
}

// restoreReleased restores into a new cluster. It reads a copy of the store, so that a bug cannot damage the record.
func (w *world) restoreReleased(dir string, record storeRecord, want recordedRestore) {
	t, copied := w.t, w.t.TempDir()
	w.must(os.CopyFS(copied, os.DirFS(dir)))
	k := w.localTasks(copied)
	k.base.Namespace, k.base.Source = record.Namespace, record.Cluster
	if want.Encrypted {
		k.base.IdentityFile = filepath.Join(copied, keyFile)
	}
	target := task.Restore{SnapshotID: want.SnapshotID, GTID: want.GTID, Time: want.Time}
	stored, err := version.ParseMySQL(record.MySQLVersion)
	w.must(err)

	if own := mysqld.Version(t); own.Series() == stored.Series() {
		w.expectRestored(k.restoreInPlace(target), want)
	} else {
		// The series is checked after planning, so the refusal shows that the target was found in the store.
		t.Logf("MySQL %s must refuse a backup of MySQL %s", own, stored)
		refusal := fmt.Sprintf("the target needs MySQL %s (backup %s) and cannot be restored", stored, want.Base)
		if got := k.run(k.drill(target)); !got.Permanent || !strings.Contains(got.Error, refusal) {
			t.Errorf("got %+v; want a permanent error with %q", got, refusal)
		}
	}
	// The pin is all that a restore may write.
	w.must(os.RemoveAll(filepath.Join(copied, storeDir, record.Namespace, record.Cluster, "pins")))
	expectUnchanged(t, copied)
}

func (w *world) expectRestored(got *task.RestoreResult, want recordedRestore) {
	t, admin := w.t, w.admin("db-0")
	if got.SnapshotID != want.Base || !set(got.GTIDSet).Equal(set(want.GTIDSet)) {
		t.Errorf("restored %s from backup %s; want %s from backup %s", got.GTIDSet, got.SnapshotID, want.GTIDSet, want.Base)
	}
	// The new primary may have committed transactions of its own.
	own := set(admin.query("SELECT CONCAT(@@GLOBAL.server_uuid, ':1-1000000')"))
	if executed := set(admin.query("SELECT @@GLOBAL.gtid_executed")).Subtract(own); !executed.Equal(set(want.GTIDSet)) {
		t.Errorf("the restored cluster has executed %s; want %s", executed, want.GTIDSet)
	}
	if len(want.Rows) == 0 {
		t.Error("the record has no rows to compare")
	}
	for query, rows := range want.Rows {
		if diff := cmp.Diff(rows, admin.rows(query)); diff != "" {
			t.Errorf("%s (-recorded +restored):\n%s", query, diff)
		}
	}
	w.connect("db-0").exec("CREATE TABLE after_restore (id INT PRIMARY KEY)")
}
