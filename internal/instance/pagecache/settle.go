// SPDX-License-Identifier: Apache-2.0

package pagecache

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"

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
	_ = filepath.WalkDir(datadir, func(path string, entry fs.DirEntry, err error) error { // mysqld reports unreadable files
		if err == nil && entry.Type().IsRegular() && isTablespace(entry.Name()) {
			drop(path)
		}
		return nil
	})
}

func isTablespace(name string) bool {
	extension := filepath.Ext(name)
	return extension == ".ibd" || extension == ".ibu" || strings.HasPrefix(name, "undo_") || strings.HasPrefix(name, "ibdata")
}
