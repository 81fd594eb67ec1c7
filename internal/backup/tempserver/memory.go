// SPDX-License-Identifier: Apache-2.0

package tempserver

import (
	"os"
	"strconv"
	"strings"
)

// LoadFlags speed up a server that loads a dump or replays binlogs. They give up crash safety, which is not needed:
// after a crash the restore starts again.
func LoadFlags() []string {
	return []string{
		"--innodb-buffer-pool-size=" + strconv.FormatInt(bufferPool(memoryLimit()), 10),
		"--innodb-flush-log-at-trx-commit=0", "--innodb-doublewrite=OFF",
	}
}

// bufferPool leaves room for the rest of mysqld and for our own buffers. A limit of zero means none.
func bufferPool(limit int64) int64 {
	const reserved, least, unlimited = 640 << 20, 64 << 20, 512 << 20
	if limit == 0 {
		return unlimited
	}
	return max(least, (limit-reserved)/2)
}

// memoryLimit returns the container's limit from cgroup v2 or v1, or zero.
func memoryLimit() int64 {
	const none = 1 << 50 // cgroup v1 reports a huge number if there is no limit
	for _, file := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		text, _ := os.ReadFile(file) //nolint:gosec // fixed paths, of which one exists
		if limit, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && limit < none {
			return limit
		}
	}
	return 0
}
