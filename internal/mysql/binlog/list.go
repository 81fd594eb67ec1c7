// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"fmt"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Files returns the paths of the files that the index lists, oldest first. The server may be running.
func Files(index string) ([]string, error) {
	paths, _, err := readIndex(index)
	return paths, err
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
