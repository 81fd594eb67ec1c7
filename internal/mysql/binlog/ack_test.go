// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// The source tracks each replica's acknowledged position as a file name and offset. Compared as text, binlog.999999 is
// after binlog.1000000, and commits would be acknowledged that no replica has (HA rule D6). The instance manager
// therefore starts the numbering at 1000000001.
func TestSemiSyncWaitsAfterMillionthBinlog(t *testing.T) {
	p := realPair(t, "--plugin-load-add=semisync_source.so", "--plugin-load-add=semisync_replica.so", "--loose-rpl-semi-sync-replica-enabled=ON",
		"--loose-rpl-semi-sync-source-timeout=18446744073709551615")
	p.execute(t, "CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY)")
	write(t, filepath.Join(p.datadir, "binlog.999998"), nil) // the server takes the next number
	p.source.Query(t, "FLUSH BINARY LOGS; SET GLOBAL rpl_semi_sync_source_enabled = 1")
	p.execute(t, "INSERT INTO app.t VALUES (1)")

	p.replica.Query(t, "STOP REPLICA IO_THREAD")
	p.source.Query(t, "FLUSH BINARY LOGS")
	if got := p.source.Query(t, "SHOW BINARY LOG STATUS"); !strings.HasPrefix(got, "binlog.1000000\t") {
		t.Fatalf("the source writes to %s", got)
	}
	waits := begin(t, p.source, "INSERT INTO app.t VALUES (2)")
	released := false
	eventually(t, "the commit waits for the replica that is away, or is reported as done", func() bool {
		released = ended(waits)
		return released || p.source.Query(t, "SELECT COUNT(*) FROM performance_schema.processlist WHERE STATE LIKE 'Waiting for semi-sync ACK%'") == "1"
	})
	faulty := version.MySQL{Major: 8, Minor: 4, Patch: 2} // MySQL bug 115861
	if v := mysqld.Version(t); released != (v == faulty) {
		t.Errorf("MySQL %s acknowledges a commit that no replica has: %t", v, released)
	}
	p.replica.Query(t, "START REPLICA IO_THREAD")
	eventually(t, "the commit is acknowledged", func() bool { return ended(waits) })
	p.execute(t, "INSERT INTO app.t VALUES (3)")
}
