// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// measureOneTable compares the two ways to get the first table back into the cluster. The spare instance must run on
// the restored backup, whose checksums are given.
func (b *backupBench) measureOneTable(atBackup string) {
	const table = database + ".sbtest1"
	w := b.w
	want, _, _ := strings.Cut(atBackup, "\n")
	// timed drops the table, and counts until the replica has it again.
	timed := func(restore func()) float64 {
		w.admin(benchPrimary).exec("DROP TABLE " + table)
		b.awaitReplica()
		began := time.Now()
		restore()
		b.awaitReplica()
		seconds := time.Since(began).Seconds()
		w.admin(benchReplica).expect("CHECKSUM TABLE "+table, want)
		return seconds
	}
	b.table = timed(b.restoreTable)
	b.pipedTable = timed(func() {
		b.pipeline(w.instances[benchPrimary].setup.Paths.Socket(), w.secrets[naming.KeyManagerPassword],
			`mysqldump "${login[@]}" --socket="$2" --single-transaction --set-gtid-purged=OFF "$1" sbtest1 | mysql "${login[@]}" "$1"`,
			database, w.instances[benchSpare].setup.Paths.Socket())
	})
}

func (b *backupBench) restoreTable() {
	t := b.base
	t.Kind, t.Restore = task.KindTables, &task.Restore{SnapshotID: benchSnapshot}
	t.Tables = &task.Tables{
		Prefix: naming.StagingPrefix("bench"), Attempt: 1, ClusterUID: b.w.ha.uid, Objects: []task.Object{{Database: database, Table: "sbtest1"}},
		PasswordFile: b.w.file(naming.LoaderPassword(b.w.secrets[naming.KeyClonePassword])),
	}
	b.w.startTask(t).wait()
}
