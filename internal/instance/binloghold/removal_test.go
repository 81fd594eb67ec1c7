// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
)

func TestRemovalMakesRoomForPurge(t *testing.T) {
	// The first of six files has expired. A full volume justifies purging four.
	for name, tc := range map[string]struct {
		fillsAfter time.Duration
		// freedBy is the file whose deletion frees space.
		freedBy     string
		wantKeep    string
		wantDeleted int
	}{
		"volume has room":                   {time.Hour, "2", "2", 0},
		"volume fills before the statement": {0, "2", "5", 2},
		"volume fills during the statement": {time.Second, "2", "2", 2},
		"deletion frees no space":           {time.Second, "6", "2", 4},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := removal{dir: t.TempDir(), facts: facts{purgeConfigured: true, expiry: time.Hour, sizeBytes: 100 << 30, freeBytes: 50 << 30}}
				for i := range 6 {
					one := file{name: strconv.Itoa(i + 1), size: 3 << 30}
					r.facts.files = append(r.facts.files, one)
					if err := os.WriteFile(filepath.Join(r.dir, one.name), nil, 0o600); err != nil {
						t.Fatal(err)
					}
				}
				r.facts.files[0].age = 2 * time.Hour
				start, keep := time.Now(), ""
				r.full = func() bool {
					return time.Since(start) >= tc.fillsAfter && layout.Exists(filepath.Join(r.dir, tc.freedBy))
				}
				r.purgeTo = func(name string) error {
					keep = name
					<-time.After(time.Minute) // simulated time
					return nil
				}

				if err := r.run(); err != nil {
					t.Fatal(err)
				}

				left, err := os.ReadDir(r.dir)
				if deleted := len(r.facts.files) - len(left); err != nil || deleted != tc.wantDeleted || keep != tc.wantKeep {
					t.Errorf("deleted %d files and purged to %q (%v), want %d and %q", deleted, keep, err, tc.wantDeleted, tc.wantKeep)
				}
			})
		})
	}
}
