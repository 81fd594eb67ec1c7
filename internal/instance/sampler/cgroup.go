// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// cpuTime returns the CPU time of the container whose cgroup is mounted at root.
func cpuTime(root string) (used time.Duration, known bool) {
	if root == "" {
		return 0, false
	}
	for _, source := range []struct {
		file, prefix string
		unit         time.Duration
	}{
		{"cpu.stat", "usage_usec ", time.Microsecond}, // v2
		{"cpuacct/cpuacct.usage", "", time.Nanosecond},
		{"cpu,cpuacct/cpuacct.usage", "", time.Nanosecond},
	} {
		text, _ := os.ReadFile(filepath.Join(root, source.file)) //nolint:gosec // fixed paths, of which one exists
		for line := range strings.Lines(string(text)) {
			value, found := strings.CutPrefix(strings.TrimSpace(line), source.prefix)
			if n, err := strconv.ParseInt(value, 10, 64); found && err == nil {
				return time.Duration(n) * source.unit, true
			}
		}
	}
	return 0, false
}
