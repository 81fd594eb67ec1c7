// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// binlogSeed is a placeholder file. mysqld numbers its first binlog after the highest number that it finds.
const binlogSeed = "binlog.1000000000"

// numberBinlogs makes the binlog numbers of a new datadir start with ten digits, the maximum. MySQL 8.4.2 compares file
// names as text to decide what was acknowledged. binlog.1000000 sorts before binlog.999999, so after that rotation it
// would report commits that no replica has (HA rule D6, MySQL bug 115861).
func numberBinlogs(datadir string) error {
	path := filepath.Join(datadir, binlogSeed)
	_, err := os.Stat(filepath.Join(datadir, mycnf.BinlogIndex))
	switch {
	case errors.Is(err, os.ErrNotExist):
		err = os.WriteFile(path, nil, fileMode)
	case err == nil: // binlogs exist, so the placeholder is no longer needed
		err = os.Remove(path)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("number binlogs: %w", err)
	}
	return nil
}
