// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/flaky"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const mib = 1 << 20

// behindProxy returns a rig whose source has the table shop.large, with rows of half a MiB.
func behindProxy(t *testing.T, options legacy.Options, key string, sizeMiB int) (*rig, *flaky.Proxy) {
	t.Helper()
	r := newRig(t, legacy.Start(t, options))
	r.source.Exec(t, "SET sql_log_bin = 0; CREATE DATABASE shop; CREATE TABLE shop.large (id INT AUTO_INCREMENT, v LONGBLOB, "+key+" (id));"+
		strings.Repeat("INSERT INTO shop.large (v) VALUES (REPEAT(HEX(RANDOM_BYTES(256)), 1024));", 2*sizeMiB)+
		"ALTER TABLE shop.large AUTO_INCREMENT = 5000; ANALYZE TABLE shop.large; SET sql_log_bin = 1; CREATE DATABASE other")
	proxy := flaky.Start(t, net.JoinHostPort(r.source.Host, strconv.Itoa(r.source.Port)))
	r.task.External.Host, r.task.External.Port = "127.0.0.1", proxy.Port
	return r, proxy
}

// expectResumed checks the transfer since its last call.
func expectResumed(t *testing.T, proxy *flaky.Proxy, atMostMiB int64) {
	t.Helper()
	if drops, sent := proxy.Drops.Swap(0), proxy.Sent.Swap(0)/mib; drops != 1 || sent > atMostMiB {
		t.Errorf("the source sent %d MiB with %d drops; want at most %d MiB with one", sent, drops, atMostMiB)
	}
}

func (r *rig) copiesLargeTable(t *testing.T, method string) {
	t.Helper()
	if found := r.run(t, task.KindImportCopy); found.Method != method || len(found.Blockers) > 0 {
		t.Fatalf("the findings are %+v", found)
	}
	const digest = "SELECT SUM(id * CRC32(v)) FROM shop.large"
	expectValue(t, r.primary(), digest, r.source.Value(t, digest))
	expectValue(t, r.primary(), "SELECT AUTO_INCREMENT FROM information_schema.TABLES WHERE TABLE_NAME = 'large'", "5000")
}

func TestImportResumesAfterADroppedConnection(t *testing.T) {
	t.Run("ranges", func(t *testing.T) {
		r, proxy := behindProxy(t, legacy.Options{Bin: sourceBin(t)}, "PRIMARY KEY", 80)
		r.task.Import.Threads = 1
		proxy.DropOneAfter(60 * mib)
		r.copiesLargeTable(t, check.Logical)
		expectResumed(t, proxy, 110)

		proxy.DropAllAfter(60 * mib)
		r.follow(t)
		if differing := r.verify(t); len(differing) > 0 {
			t.Errorf("the comparison finds %+v", differing)
		}
		expectResumed(t, proxy, 110)

		r.source.Exec(t, "SET sql_log_bin = 0; UPDATE shop.large SET v = '' WHERE id = 1")
		proxy.DropOneAfter(60 * mib)
		expectText(t, r.verify(t), "`shop`.`large` the values of at least one row differ")
	})
	t.Run("a table without a primary key", func(t *testing.T) {
		r, proxy := behindProxy(t, legacy.Options{Bin: sourceBin(t)}, "KEY", 8)
		proxy.DropOneAfter(5 * mib)
		r.copiesLargeTable(t, check.Logical)
		expectResumed(t, proxy, 15)
	})
	t.Run("a clone", func(t *testing.T) {
		r, proxy := behindProxy(t, legacy.Options{Bin: mysqld.Bin(t), Flags: legacy.WithGTIDs("--plugin-load-add=mysql_clone.so")}, "PRIMARY KEY", 40)
		proxy.DropAllAfter(90 * mib)
		r.copiesLargeTable(t, check.Clone)
		expectResumed(t, proxy, 180)
	})
}
