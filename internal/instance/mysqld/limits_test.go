// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

func TestMemoryLimitPrefersTheCgroup(t *testing.T) {
	const declared, v1, v2 = 1 << 30, "memory/memory.limit_in_bytes", "memory.max"
	for _, c := range []struct {
		file, content string
		want          int64
	}{
		{v2, "536870912\n", 512 << 20},
		{v1, "4294967296\n", 4 << 30},
		{v2, "max\n", declared},
		{v1, "9223372036854771712\n", declared},
		{"other", "1", declared},
	} {
		paths := layout.Paths{Cgroup: cgroup.Dir(t.TempDir())}
		file := filepath.Join(string(paths.Cgroup), c.file)
		if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(c.content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := ConfigInput(paths, mycnf.Settings{}, version.MySQL{}, declared).MemoryLimit; got != c.want {
			t.Errorf("with %q in %s, the limit is %d, want %d", c.content, c.file, got, c.want)
		}
	}
}
