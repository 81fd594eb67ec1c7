// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"github.com/keelson-dev/mysql-operator/internal/instance/pagecache"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tablespace"
)

// PrepareRecovery must precede Start if mysqld has not stopped cleanly. A failure is no reason to keep the server down:
// InnoDB may not need the file, and otherwise reports it.
func (l *Launcher) PrepareRecovery() {
	pagecache.Settle(l.Paths.Datadir())
	pages, err := tablespace.RepairTornPages(l.Paths.Datadir())
	if err != nil {
		l.Log.Error(err, "Failed to check for torn pages")
	}
	if pages > 0 {
		l.Log.Info("Restored pages from the doublewrite files", "pages", pages)
	}
}
