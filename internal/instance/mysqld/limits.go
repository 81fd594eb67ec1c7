// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"cmp"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

// ConfigInput returns what my.cnf depends on at this moment. declared is the memory size in the environment.
func ConfigInput(p layout.Paths, settings mycnf.Settings, v version.MySQL, declared int64) mycnf.Input {
	// The spec does not show a limit that a LimitRange or a mutating webhook has set.
	enforced := p.Cgroup.MemoryLimit()
	memory := cmp.Or(enforced, declared)
	if settings.Memory > 0 {
		// While a pod is resized, the smaller of its old and its new size applies.
		memory = min(settings.Memory, cmp.Or(enforced, settings.Memory))
	}
	caches, _ := readRecord[mycnf.TableCaches](p.TableCaches())
	return mycnf.Input{
		Settings: settings, Version: v, MemoryLimit: memory, VolumeSize: VolumeSize(p), TmpSize: tmpSize(p), CPUs: runtime.GOMAXPROCS(0),
		Unenforced: enforced == 0, Headroom: max(0, enforced-memory), Shortage: layout.Exists(p.Shortage()),
		TableCaches: caches, StatementLimit: ReadOversize(p).Limit(),
	}
}

// StoreTableCaches makes sizes the upper bounds of the table caches for the rest of the pod's life.
func StoreTableCaches(p layout.Paths, sizes mycnf.TableCaches) error {
	return writeRecord(p.TableCaches(), sizes)
}

// VolumeSize returns the size of the data volume in bytes, or 0 if it is unknown.
func VolumeSize(p layout.Paths) int64 {
	var fs unix.Statfs_t
	if err := unix.Statfs(p.Data, &fs); err != nil {
		return 0
	}
	return int64(fs.Blocks) * linux.BlockSize(&fs) //nolint:gosec // no volume has 2^63 blocks
}

// tmpSize returns the size of the disk that holds the temporary files, or 0 if they are in memory.
func tmpSize(p layout.Paths) int64 {
	if volume.IsInMemory(p.Tmp) {
		return 0
	}
	space, _ := volume.Stat(p.Tmp) // 0 if it is unknown
	return space.Size
}
