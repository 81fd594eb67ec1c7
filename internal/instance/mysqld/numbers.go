// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/keelson-dev/mysql-operator/internal/mycnf"
)

// binlogSeed makes mysqld take the next one for its first binlog: it counts on from the highest that it finds.
const binlogSeed = "binlog.1000000000"

// numberBinlogs lets the numbers of a new datadir's binlogs have ten digits from the first on, which is as many as they can get. MySQL 8.4.2 compares
// the names as text to tell what was acknowledged: after binlog.999999 came binlog.1000000, which is less, and from then on commits were reported as done that no
// replica had (ha-rules D6, MySQL bug 115861).
func numberBinlogs(datadir string) error {
	path := filepath.Join(datadir, binlogSeed)
	_, err := os.Stat(filepath.Join(datadir, mycnf.BinlogIndex))
	switch {
	case errors.Is(err, os.ErrNotExist):
		err = os.WriteFile(path, nil, fileMode)
	case err == nil: // there are binlogs, and it has done its work
		err = os.Remove(path)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("number binlogs: %w", err)
	}
	return nil
}
