// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

func TestDirectoryLayoutDependsOnScheme(t *testing.T) {
	for path, want := range map[string]string{
		"local://pvc/x/y/": "x/y/a/b", "local://pvc": "a/b", "nfs://server/x/y": "a/b",
	} {
		mount := t.TempDir()
		must(t, put(t.Context(), open(t, Config{Path: path, Mount: mount}), "a/b", nil))
		file, err := os.Stat(filepath.Join(mount, want))
		must(t, err)
		dir, err := os.Stat(filepath.Dir(filepath.Join(mount, want)))
		must(t, err)
		wantEqual(t, []fs.FileMode{file.Mode().Perm(), dir.Mode().Perm()}, []fs.FileMode{0o660, 0o770})
	}
}

func TestDirectoryReportsMissingMount(t *testing.T) {
	store := open(t, Config{Path: "local://pvc/x", Mount: filepath.Join(t.TempDir(), "missing")})
	wantError(t, put(t.Context(), store, "a", nil), ErrConfiguration, "mounted")
	_, err := store.List(t.Context(), "")
	wantError(t, err, ErrConfiguration, "mounted")
}

func TestDirectoryHidesTemporaryFilesAndRemovesAbandonedOnes(t *testing.T) {
	dir := t.TempDir()
	active, abandoned := filepath.Join(dir, temporaryPrefix+"1"), filepath.Join(dir, temporaryPrefix+"2")
	must(t, os.WriteFile(active, nil, 0o600))
	must(t, os.WriteFile(abandoned, nil, 0o600))
	must(t, os.Chtimes(abandoned, time.Time{}, time.Unix(1, 0)))
	must(t, os.Mkdir(filepath.Join(dir, "lost+found"), 0o700))
	store := NewDirectory(dir)
	must(t, put(t.Context(), store, "a", nil))

	wantListing(t, store, "", []Object{{"a", 0}})
	left, err := filepath.Glob(filepath.Join(dir, temporaryPrefix+"*"))
	must(t, err)
	wantEqual(t, left, []string{active})
}

func TestDirectoryDoesNotFollowLinksOutside(t *testing.T) {
	dir, outside := t.TempDir(), t.TempDir()
	must(t, os.Symlink(outside, filepath.Join(dir, "link")))
	wantError(t, put(t.Context(), NewDirectory(dir), "link/a", nil), nil, "escapes")
	wantListing(t, NewDirectory(outside), "", nil)
}

func TestDirectoryDeleteKeepsFileAboveMissingKey(t *testing.T) {
	store := NewDirectory(t.TempDir())
	must(t, put(t.Context(), store, "a/b", nil))
	must(t, store.Delete(t.Context(), "a/b/c", "a"))
	wantListing(t, store, "", []Object{{"a/b", 0}}, "a")
}

type failingContent struct{ err error }

func (c failingContent) ReadAt([]byte, int64) (int, error) { return 0, c.err }

func TestDirectoryExplainsFullVolumeAndFreesSpace(t *testing.T) {
	dir := t.TempDir()
	err := NewDirectory(dir).Put(t.Context(), "a/b", failingContent{syscall.ENOSPC}, 1)
	wantError(t, err, syscall.ENOSPC, "the backup volume is full")
	entries, err := os.ReadDir(dir)
	must(t, err)
	wantEqual(t, len(entries), 0)
}
