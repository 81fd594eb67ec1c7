// SPDX-License-Identifier: Apache-2.0

package pagecache

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

const (
	// holdTime is how long the usage is kept low. The kubelet may see an outdated usage at its first attempts.
	holdTime = 2 * time.Minute
	// restFactor is the pause after a release, relative to its duration. A release opens every file.
	restFactor = 4
)

// Releaser keeps a container's memory usage below a size. The zero value does nothing.
type Releaser struct {
	cgroup      cgroup.Dir
	directories []string
	// size is what must fit, and limit the container's limit before the resize.
	size, limit int64
	until, next time.Time
}

// Start releases the cache of the files in directories if the container's limit exceeds size, which may be 0 for none.
// Call Continue on the result while it is Active.
func Start(ctx context.Context, group cgroup.Dir, size int64, directories ...string) Releaser {
	limit := group.MemoryLimit()
	if size == 0 || size >= limit {
		return Releaser{}
	}
	r := Releaser{cgroup: group, directories: directories, size: size, limit: limit}
	// Whatever the usage: pages that an earlier container read are missing from it, but the kubelet also checks the pod's.
	r.release(ctx)
	r.until = time.Now().Add(holdTime)
	return r
}

// Active reports whether the limit may still be lowered.
func (r *Releaser) Active() bool {
	return time.Now().Before(r.until) && r.cgroup.MemoryLimit() == r.limit
}

// Continue releases what has been cached since the last call, if that is needed.
func (r *Releaser) Continue(ctx context.Context) {
	if r.Active() && r.isTight() && time.Now().After(r.next) {
		r.release(ctx)
	}
}

// isTight leaves a quarter of the size for what is written until the next release.
func (r *Releaser) isTight() bool { return r.cgroup.MemoryUsage() > r.size/4*3 }

// release drops the logs, and then tablespaces as far as needed, because queries may read those again.
func (r *Releaser) release(ctx context.Context) {
	began := time.Now()
	var tablespaces []string
	for _, directory := range r.directories {
		// Files come and go meanwhile. The kubelet reports it if too much is left.
		_ = filepath.WalkDir(directory, func(path string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil || !entry.Type().IsRegular():
			case filepath.Ext(path) == ".ibd":
				tablespaces = append(tablespaces, path)
			default:
				drop(path)
			}
			return ctx.Err()
		})
	}
	for _, path := range tablespaces {
		if ctx.Err() != nil || !r.isTight() {
			break
		}
		drop(path)
	}
	r.next = time.Now().Add(restFactor * time.Since(began))
}

// drop frees the clean pages of a file. It starts writing the dirty ones, which a later call frees.
func drop(path string) {
	if file, err := os.Open(path); err == nil { //nolint:gosec // the instance's own files
		_ = linux.DropCache(file)
		_ = file.Close()
	}
}
