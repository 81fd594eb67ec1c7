// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/version"
)

// ConfigInput returns what my.cnf depends on at this moment. declared is the memory size in the environment.
func ConfigInput(p layout.Paths, settings mycnf.Settings, v version.MySQL, declared int64) mycnf.Input {
	memory := MemoryLimit(p, declared)
	if settings.Memory > 0 {
		// While a pod is resized, the smaller of its old and its new size applies.
		memory = min(settings.Memory, MemoryLimit(p, settings.Memory))
	}
	return mycnf.Input{Settings: settings, Version: v, MemoryLimit: memory, VolumeSize: VolumeSize(p)}
}

// MemoryLimit returns the limit that the kernel enforces on the container, or declared if there is none. The spec does
// not show a limit that a LimitRange or a mutating webhook has set.
func MemoryLimit(p layout.Paths, declared int64) int64 {
	if p.Cgroup == "" {
		return declared
	}
	const unlimited = 1 << 50 // cgroup v1 reports a huge number, and v2 the word "max"
	for _, file := range []string{"memory.max", "memory/memory.limit_in_bytes"} {
		text, _ := os.ReadFile(filepath.Join(p.Cgroup, file)) //nolint:gosec // fixed paths, of which one exists
		if limit, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && limit > 0 && limit < unlimited {
			return limit
		}
	}
	return declared
}

// VolumeSize returns the size of the data volume in bytes, or 0 if it is unknown.
func VolumeSize(p layout.Paths) int64 {
	var fs unix.Statfs_t
	if err := unix.Statfs(p.Data, &fs); err != nil {
		return 0
	}
	return int64(fs.Blocks) * fs.Bsize //nolint:gosec // no volume has 2^63 blocks
}
