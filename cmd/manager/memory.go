// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io/fs"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
)

const cgroupRoot = "/sys/fs/cgroup"

// softLimitPercent is the share of the container's memory that the Go runtime aims to stay within. The rest is for the
// binary and the kernel's socket buffers.
const softLimitPercent = 80

// limitMemory makes the garbage collector respect the container's memory limit, unless GOMEMLIMIT is set. Without it,
// the heap grows to twice the live data, and the operator would be OOM-killed although half of its memory is garbage.
func limitMemory() {
	if limit, ok := softMemoryLimit(os.DirFS(cgroupRoot)); ok && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(limit)
	}
}

// softMemoryLimit derives the runtime's limit from that of cgroup v2 or v1.
func softMemoryLimit(cgroup fs.FS) (int64, bool) {
	for _, file := range []string{"memory.max", "memory/memory.limit_in_bytes"} {
		text, _ := fs.ReadFile(cgroup, file) // a missing file, like "max", is no limit
		if limit, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && limit > 0 {
			return limit / 100 * softLimitPercent, true
		}
	}

	return 0, false
}
