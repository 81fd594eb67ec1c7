// SPDX-License-Identifier: Apache-2.0

package mycnf

import "testing"

func TestThreadsAndArenasFollowTheContainerUpToACap(t *testing.T) {
	for _, c := range []struct {
		cpus            int
		memory          int64
		threads, arenas string
	}{
		{2, 64 * giB, "4", "4"},
		{64, 0, "4", "8"},
		{64, giB, "4", "8"},
		{12, 64 * giB, "6", "24"},
		{64, 8 * giB, "8", "32"},
		{192, 512 * giB, "16", "64"},
	} {
		threads, arenas := readThreads(Input{CPUs: c.cpus, MemoryLimit: c.memory}).value, AllocatorEnvironment(c.cpus, c.memory)[0]
		if threads != c.threads || arenas != "MALLOC_ARENA_MAX="+c.arenas {
			t.Errorf("%+v: %s threads and %s", c, threads, arenas)
		}
	}
}
