// SPDX-License-Identifier: Apache-2.0

//go:build e2e || bench

package instancetest

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

// limitedWorld returns a cluster whose instances run in cgroups with these memory limits. millicores may be 0.
func limitedWorld(t *testing.T, millicores int, mebibytes ...int64) *world {
	t.Helper()
	w := unbuiltLimitedWorld(t, millicores, mebibytes...)
	w.build(len(mebibytes))
	return w
}

// unbuiltLimitedWorld is limitedWorld before any instance is started.
func unbuiltLimitedWorld(t *testing.T, millicores int, mebibytes ...int64) *world {
	t.Helper()
	var groups []string
	t.Cleanup(func() { // registered first, so that it runs after the processes were killed
		for _, group := range groups {
			removeCgroup(t, group)
		}
	})
	w := newWorld(t, len(mebibytes))
	for i, size := range mebibytes {
		n := w.instances["db-"+strconv.Itoa(i)]
		n.setup.PodUID = "pod-1"
		n.limit(size<<20, millicores)
		groups = append(groups, n.setup.Cgroups...)
	}
	return w
}

func (n *node) limit(bytes int64, millicores int) {
	root, name := string(cgroup.Container), "keelson-"+filepath.Base(n.w.dir)+"-"+n.name
	view := filepath.Join(root, name)
	memory, cpu := filepath.Join(view, "memory.max"), filepath.Join(view, "cpu.max")
	if layout.Exists(filepath.Join(root, "memory")) { // v1
		view = filepath.Dir(n.setup.Paths.Data)
		memory, cpu = filepath.Join(root, "memory", name, "memory.limit_in_bytes"), filepath.Join(root, "cpu", name, "cpu.cfs_quota_us")
		n.w.must(os.Symlink(filepath.Dir(memory), filepath.Join(view, "memory")))
	}
	n.setup.Paths.Cgroup = cgroup.Dir(view)
	for file, value := range map[string]int64{memory: bytes, cpu: int64(millicores) * 100} {
		if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
			n.w.t.Fatalf("this test must run as root, because it creates cgroups: %v", err)
		}
		n.setup.Cgroups = append(n.setup.Cgroups, filepath.Dir(file))
		if value > 0 {
			n.w.must(os.WriteFile(file, []byte(strconv.FormatInt(value, 10)), 0o600))
		}
	}
}

// removeCgroup retries, because a killed mysqld takes a moment to leave its group.
func removeCgroup(t *testing.T, dir string) {
	t.Helper()
	deadline, again := time.After(waitTimeout), time.Tick(50*time.Millisecond)
	for os.Remove(dir) != nil && layout.Exists(dir) {
		select {
		case <-deadline:
			t.Errorf("cannot remove the cgroup %s", dir)
			return
		case <-again:
		}
	}
}

// survives runs work, waits until the replicas have applied it, and logs each instance's peak memory. An OOM kill
// cancels the context and fails the test.
func (w *world) survives(what string, work func(context.Context)) (peakMiB map[string]int64) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), 15*time.Minute)
	peaks, began := map[string]int64{}, time.Now()
	var watching sync.WaitGroup
	defer func() {
		cancel()
		watching.Wait()
		w.t.Logf("%s: %s, peak MiB %v", what, time.Since(began).Round(time.Second), peaks)
	}()
	watching.Go(func() {
		for again, last := time.Tick(10*time.Millisecond), false; !last; <-again {
			last = ctx.Err() != nil
			for name, n := range w.instances {
				peaks[name] = max(peaks[name], n.setup.Paths.Cgroup.MemoryInUse()>>20)
				if n.setup.Paths.Cgroup.MemoryKills() > 0 {
					w.t.Errorf("%s: %s was OOM-killed", what, name)
					cancel()
				}
			}
		}
	})
	work(ctx)
	all := w.admin(w.ha.primary).query("SELECT @@GLOBAL.gtid_executed")
	for _, name := range w.ha.inSync {
		_, err := w.admin(name).db.ExecContext(ctx, "DO WAIT_FOR_EXECUTED_GTID_SET(?)", all)
		w.must(err)
	}
	return peaks
}
