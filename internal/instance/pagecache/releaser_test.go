// SPDX-License-Identifier: Apache-2.0

package pagecache

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

func TestReleaserIsActiveOnlyUntilTheLimitFalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		group := cgroup.Dir(t.TempDir())
		start := func(size int64) *Releaser { return new(Start(t.Context(), group, size, t.TempDir())) }
		setLimit := func(limit string) {
			if err := os.WriteFile(filepath.Join(string(group), "memory.max"), []byte(limit), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if start(1000).Active() {
			t.Error("active without a limit")
		}
		setLimit("2000")
		if start(0).Active() || start(2000).Active() || !start(1000).Active() {
			t.Error("want it active only for a size below the limit")
		}
		lowered := start(1000)
		if setLimit("1500"); lowered.Active() {
			t.Error("active after the limit was lowered")
		}
		abandoned := start(1000)
		if time.Sleep(holdTime); abandoned.Active() {
			t.Error("active although the limit never fell")
		}
	})
}
