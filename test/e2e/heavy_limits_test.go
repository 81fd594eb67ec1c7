// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"errors"
	"flag"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var bulkMegabytes = flag.Int("heavy.bulk-mb", 1610, "the size of the transaction in TestHeavyLimits")

// The cases share one cluster with full buffer pools and an archiver. Each can be selected alone.
func TestHeavyLimits(t *testing.T) {
	c := manifest(t, namespace(t), "heavy")
	c.Spec.Backup = &mysqlv1.BackupSpec{}
	withVariable("local_infile", "ON")(&c.Spec)
	l := createLoaded(t, c, "-only", "scan")
	l.run(t, "status shows a backlog", l.showBacklog)
	l.run(t, "large rows", l.storeLargeRows)
	l.run(t, "sorts at the CPU limit", l.saturateCPU)
	l.run(t, "table restore of attachments", l.restoreAttachments)
	l.run(t, "bulk load", l.loadInBulk)
}

// What a primary commits, replicas of the same size apply, without leaving the in-sync set.
func (l loaded) loadInBulk(t *testing.T) {
	rows := strconv.Itoa(*bulkMegabytes * 1_000_000 / 900)
	c, a := read(t, l.c), l.app
	_, err := a.execute(t.Context(), "sh", "-c", `seq -f "$0" "$1" > /tmp/rows`, "%.0f\t"+strings.Repeat("x", 893), rows)
	must(t, err)
	a.write(t, "CREATE TABLE bulk (id INT PRIMARY KEY, body VARCHAR(900))")
	_, err = a.mysql(guarded(t), naming.ServiceRW(c.Name), "--ssl-mode=VERIFY_IDENTITY --local-infile", "LOAD DATA LOCAL INFILE '/tmp/rows' INTO TABLE bulk")
	must(t, err)
	a.isServed(t)
	if now := converges(t, c).Status; now.HA.Revision != c.Status.HA.Revision {
		t.Errorf("the roles have changed: %+v", now.Decisions)
	}
	a.expect(t, "SELECT COUNT(*) FROM bulk", rows)
}

const createFiles = "DROP TABLE IF EXISTS files; CREATE TABLE files (id INT PRIMARY KEY, name VARCHAR(50), body LONGBLOB)"

func insertFile(id, megabytes int) string {
	return fmt.Sprintf("INSERT INTO files VALUES (%d, 'a.pdf', REPEAT(RANDOM_BYTES(1000), %d))", id, megabytes*1000)
}

// A row of 16 MB is stored. One of 60 MB is stored, or refused with an SQL error.
func (l loaded) storeLargeRows(t *testing.T) {
	l.app.write(t, createFiles+"; "+insertFile(1, 16)+"; UPDATE files SET name = 'b.pdf'")
	serverError, want := regexp.MustCompile(`ERROR [13-9]\d{3} `), "" // the client's errors, such as a lost connection, begin with 2
	for _, step := range []struct{ statement, result string }{
		{insertFile(2, 60), ",a.pdf 60000000"},
		{"UPDATE files SET name = 'b.pdf' WHERE id = 2", ",b.pdf 60000000"},
	} {
		_, err := l.app.sql(guarded(t), naming.ServiceRW(l.c.Name), step.statement)
		if err != nil && serverError.MatchString(err.Error()) {
			t.Logf("%s was refused: %v", step.statement, err)
			break
		}
		must(t, err)
		want = step.result
	}
	l.app.isServed(t)
	converges(t, l.c)
	l.app.expect(t, "SELECT GROUP_CONCAT(name, ' ', size ORDER BY id) FROM (SELECT id, name, LENGTH(body) size FROM files LIMIT 2) f", "b.pdf 16000000"+want)
}

// A primary whose clients use up its CPU limit is slow, but stays Ready and is not restarted.
func (l loaded) saturateCPU(t *testing.T) {
	l.only(t, "sort", 100).underLoad(t, func(*framework.Load) {
		for range 2 { // minutes, which is longer than the liveness probe tolerates
			lasts(t, func() error { return errors.Join(guarded(t).Err(), framework.Healthy(read(t, l.c))) })
		}
	})
}

// Rows that the application could store can be restored beside it.
func (l loaded) restoreAttachments(t *testing.T) {
	const rows = 18
	c, a := l.c, l.app
	a.write(t, createFiles)
	for id := range rows {
		a.write(t, insertFile(id, 10+id%6))
	}
	want, before := a.checksum(t, "files"), serverTime(t, a)
	a.write(t, "DROP TABLE files")
	a.report(t, func(*framework.Load) {
		restore := beginTableRestore(t, c, before, mysqlv1.RestoreObject{Database: "app", Table: "files"})
		finishes(t, restore, mysqlv1.OperationCompleted, fmt.Sprint(rows, " rows"))
	}, "-pause", "100ms")
	if got := a.checksum(t, "files"); got != want {
		t.Errorf("the checksum is %s, want %s", got, want)
	}
	converges(t, c)
}

// A backlog delays a failover long before it changes the cluster's status. A lock causes it here, because whether load
// does depends on the machine.
func (l loaded) showBacklog(t *testing.T) {
	p, replica := install(t, l.c), aReplica(l.c)
	shows := func(columns string) error {
		out, err := p.run(t, "status")
		if err == nil && !regexp.MustCompile(`(?m)^`+replica+` .* Running +`+columns+` `).MatchString(out) {
			err = fmt.Errorf("GTIDS and UNAPPLIED of %s do not match %s", replica, columns)
		}
		return err
	}
	l.only(t, "update", 48).underLoad(t, func(load *framework.Load) {
		resume := stopApplying(t, l.c, l.app, replica)
		must(t, load.Flows(guarded(t))) // at least 20 transactions
		must(t, shows(`-\d{2,} +\d{2,}`))
		resume()
	})
	eventually(t, time.Minute, func() error { return shows("= +0") })
}
