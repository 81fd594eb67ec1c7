// SPDX-License-Identifier: Apache-2.0

package cgroup

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestDirReadsBothVersions(t *testing.T) {
	type reading struct {
		limit, used, kills int64
		cpu                time.Duration
		cpuKnown           bool
	}
	full := reading{512 << 20, 1200, 2, 1500 * time.Millisecond, true}
	for name, c := range map[string]struct {
		files map[string]string
		want  reading
	}{
		"v2": {map[string]string{
			"memory.max": "536870912\n", "memory.stat": "anon 900\nsock 100\nfile 7000\nshmem 200\nanon_thp 50\nactive_anon 900\n",
			"memory.events": "max 12\noom 3\noom_kill 2\noom_group_kill 1\n", "cpu.stat": "usage_usec 1500000\nuser_usec 9\n",
		}, full},
		"v1": {map[string]string{
			"memory/memory.limit_in_bytes": "536870912\n", "cpu,cpuacct/cpuacct.usage": "1500000000\n",
			"memory/memory.stat":        "cache 7000\nrss 1000\nrss_huge 50\nshmem 200\ntotal_rss 1000\n",
			"memory/memory.oom_control": "oom_kill_disable 0\nunder_oom 0\noom_kill 2\n",
		}, full},
		"v2 without a limit": {files: map[string]string{"memory.max": "max\n"}},
		"v1 without a limit": {files: map[string]string{"memory/memory.limit_in_bytes": "9223372036854771712\n"}},
	} {
		d := Dir(t.TempDir())
		for file, text := range c.files {
			path := filepath.Join(string(d), file)
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		got := reading{limit: d.MemoryLimit(), used: d.MemoryInUse(), kills: d.MemoryKills()}
		if got.cpu, got.cpuKnown = d.CPUTime(); got != c.want {
			t.Errorf("%s: read %+v, want %+v", name, got, c.want)
		}
	}
}
