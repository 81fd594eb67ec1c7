// SPDX-License-Identifier: Apache-2.0

package tablespace

import (
	"io/fs"
	"path/filepath"
	"strings"
)

// Files returns the paths of the tablespaces below a data directory. It omits unreadable directories, which mysqld
// reports.
func Files(datadir string) (paths []string) {
	_ = filepath.WalkDir(datadir, func(path string, entry fs.DirEntry, err error) error { // it returns no error
		if err == nil && entry.Type().IsRegular() && isTablespace(entry.Name()) {
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

func isTablespace(name string) bool {
	extension := filepath.Ext(name)
	return extension == ".ibd" || extension == ".ibu" || strings.HasPrefix(name, "undo_") || strings.HasPrefix(name, "ibdata")
}
