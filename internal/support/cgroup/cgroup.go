// SPDX-License-Identifier: Apache-2.0

package cgroup

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// Dir is where a cgroup file system is mounted. Nothing is known about the empty Dir.
type Dir string

// Container is where a container sees its own cgroup.
const Container Dir = "/sys/fs/cgroup"

// MemoryLimit returns the limit that the kernel enforces, or 0 if there is none.
func (d Dir) MemoryLimit() int64 {
	const unlimited = 1 << 50 // v1 reports a huge number, and v2 the word "max"
	if limit, _ := sum(d.read("memory.max", "memory/memory.limit_in_bytes"), ""); limit < unlimited {
		return limit
	}
	return 0
}

// MemoryInUse returns the memory of processes that the kernel cannot reclaim, or 0 if it is unknown. Only v2 counts
// socket buffers against the limit.
func (d Dir) MemoryInUse() int64 {
	used, _ := sum(d.read("memory.stat", "memory/memory.stat"), "anon ", "rss ", "shmem ", "sock ")
	return used
}

// MemoryUsage returns all memory that is charged to the cgroup, including the page cache, or 0 if it is unknown.
func (d Dir) MemoryUsage() int64 {
	used, _ := sum(d.read("memory.current", "memory/memory.usage_in_bytes"), "")
	return used
}

// MemoryKills returns the number of OOM kills, or 0 if it is unknown. With v2 the kubelet usually has the whole
// container killed and reports that itself (see singleProcessOOMKill).
func (d Dir) MemoryKills() int64 {
	kills, _ := sum(d.read("memory.events", "memory/memory.oom_control"), "oom_kill ")
	return kills
}

// CPUTime returns the CPU time that was used.
func (d Dir) CPUTime() (used time.Duration, known bool) {
	if n, found := sum(d.read("cpu.stat"), "usage_usec "); found {
		return time.Duration(n) * time.Microsecond, true
	}
	n, found := sum(d.read("cpuacct/cpuacct.usage", "cpu,cpuacct/cpuacct.usage"), "")
	return time.Duration(n), found
}

// read returns the first of the files that exists.
func (d Dir) read(files ...string) string {
	if d == "" {
		return ""
	}
	for _, file := range files {
		if text, err := os.ReadFile(filepath.Join(string(d), file)); err == nil { //nolint:gosec // fixed paths
			return string(text)
		}
	}
	return ""
}

// sum adds the numbers of the lines that consist of one of the prefixes and a number.
func sum(text string, prefixes ...string) (total int64, found bool) {
	for line := range strings.Lines(text) {
		for _, prefix := range prefixes {
			value, has := strings.CutPrefix(line, prefix)
			if !has {
				continue
			}
			if n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64); err == nil {
				total, found = total+n, true
			}
		}
	}
	return total, found
}
