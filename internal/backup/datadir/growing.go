// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"io/fs"
	"os"
	"path"

	"golang.org/x/sys/unix"
)

// Tablespaces returns the sizes of the files with users' tables that have at least a size. A clone may be writing the
// directory, so the result can be incomplete.
func Tablespaces(directory string, atLeast int64) map[string]int64 {
	sizes := map[string]int64{}
	_ = walk(directory, func(name string, info fs.FileInfo) error { // it fails if a file has just been renamed
		if info.Size() >= atLeast && info.Mode().IsRegular() && path.Ext(name) == ".ibd" && name != "mysql.ibd" {
			sizes[name] = info.Size()
		}
		return nil
	})
	return sizes
}

// WrittenUntil returns the first hole of a file at or after an offset, or its end. The threads of a clone write
// different ranges, so the size of a file does not show what has arrived.
func WrittenUntil(directory, name string, offset int64) int64 {
	file, err := os.OpenInRoot(directory, name)
	if err != nil {
		return offset
	}
	defer func() { _ = file.Close() }() // only read
	hole, err := file.Seek(offset, unix.SEEK_HOLE)
	if err != nil {
		return offset
	}
	return hole
}
