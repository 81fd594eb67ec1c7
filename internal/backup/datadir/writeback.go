// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"os"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

// StartWriteback keeps the disk under a directory writing until stop is called. The kernel would hold gigabytes back,
// and the first fsync of mysqld would then wait for all of them. It only saves time, so errors are left to that fsync.
func StartWriteback(directory string) (stop func()) {
	const interval = 250 * time.Millisecond
	stopped := make(chan struct{})
	go func() {
		volume, err := os.Open(directory) //nolint:gosec // the pod's work directory
		if err != nil {
			return
		}
		defer func() { _ = volume.Close() }() // nothing was written through it
		for tick, last := time.Tick(interval), false; !last && err == nil; err = linux.SyncFileSystem(volume) {
			select {
			case <-stopped:
				last = true
			case <-tick:
			}
		}
	}()
	return func() { close(stopped) }
}
