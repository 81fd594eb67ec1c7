// SPDX-License-Identifier: Apache-2.0

package pagecache

import (
	"os"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tablespace"
	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

// Settle makes a crash recovery see only those pages of InnoDB that are on the disk. It would skip the redo of a page
// that is only in the cache, and a reset of the node could then lose that page.
//
// A page that cannot be written is dropped too, so that the recovery applies its redo again. The manager learns of such
// a failure from its own sync of the volume.
func Settle(datadir string) {
	if dir, err := os.Open(datadir); err == nil { //nolint:gosec // the instance's own files
		_ = linux.SyncFileSystem(dir)
		_ = dir.Close()
	}
	for _, path := range tablespace.Files(datadir) {
		drop(path)
	}
}
