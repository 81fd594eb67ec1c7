// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"cmp"
	"fmt"
	"path/filepath"
	"sort"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Files returns the paths of the files that the index lists, oldest first. The server may be running.
func Files(index string) ([]string, error) {
	paths, _, err := readIndex(index)
	return paths, err
}

// FilesAfter is Files without the oldest ones, of which a set has every transaction. It keeps one more than the headers
// ask for, because a header can lack the last commits of the file before it.
func FilesAfter(index string, set gtid.Set) ([]string, error) {
	paths, err := Files(index)
	next := sort.Search(len(paths), func(i int) bool {
		f := fileScan{found: newCollector(), substantial: newCollector(), headerOnly: true}
		err = cmp.Or(err, f.scan(paths[i]))
		return !set.Contains(f.previous)
	})
	return paths[max(0, next-2):], err
}

// Transactions returns the GTIDs of the complete transactions in one file. The next file's Previous_gtids cannot
// replace this scan: it lacks a commit that was waiting for its acknowledgement during the rotation.
func Transactions(path string) (gtid.Set, error) {
	f := fileScan{found: newCollector(), substantial: newCollector()}
	if err := f.scan(path); err != nil {
		return gtid.Set{}, fmt.Errorf("scan %s: %w", filepath.Base(path), err)
	}
	return f.found.set()
}
