// SPDX-License-Identifier: Apache-2.0

package staging

import (
	"os"
	"path/filepath"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// build begins an attempt, and returns a data directory with one entry.
func build(t *testing.T, root, entry string) (attempt, datadir string) {
	t.Helper()
	attempt, err := Begin(root)
	must(t, err)
	must(t, os.MkdirAll(filepath.Join(attempt, "data", entry), 0o750))
	return attempt, filepath.Join(attempt, "data")
}

func TestEarlierAttemptCannotChangeTheResult(t *testing.T) {
	root, to := t.TempDir(), filepath.Join(t.TempDir(), "data")
	earlier, stale := build(t, root, "stale")
	attempt, datadir := build(t, root, "current")
	if Publish(stale) == nil || Take(root, to) == nil {
		t.Fatal("a replaced or unfinished attempt has a result")
	}
	must(t, Publish(datadir))
	must(t, End(earlier))
	must(t, Take(root, to))
	must(t, End(attempt))
	_, err := os.Stat(filepath.Join(to, "current"))
	must(t, err)
}

func TestEndDeletesAResultThatWasNotTaken(t *testing.T) {
	root := t.TempDir()
	attempt, datadir := build(t, root, "table")
	must(t, Publish(datadir))
	must(t, End(attempt))
	if left, err := os.ReadDir(root); err != nil || len(left) > 0 {
		t.Errorf("the attempt left %v (%v)", left, err)
	}
}

func TestReturnedDataCanBeTakenAgain(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(root string) error
		want      bool
	}{
		"after an interrupted start": {func(string) error { return nil }, true},
		"after a successful start":   {Keep, false},
		"after another attempt":      {func(root string) error { _, err := Begin(root); return err }, false},
	} {
		root, to := t.TempDir(), filepath.Join(t.TempDir(), "data")
		_, datadir := build(t, root, "table")
		must(t, Publish(datadir))
		must(t, Take(root, to))
		must(t, c.meanwhile(root))
		must(t, Return(root, to))
		must(t, os.RemoveAll(to))
		err := Take(root, to)
		if _, missing := os.Stat(filepath.Join(to, "table")); (err == nil) != c.want || (missing == nil) != c.want {
			t.Errorf("%s: Take returned %v, and the table has %v", name, err, missing)
		}
	}
}
