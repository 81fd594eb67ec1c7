// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestArchiverOnAVolumeReportsItsSpaceAndItsChanges(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	k := w.volumeTasks()
	k.base.Kind = task.KindArchive
	report, _ := k.start(k.base)
	w.eventually("the archiver is connected", func() bool { a := report.Status().Archive; return a != nil && a.Primary != "" })
	w.script("db-0", "USE app; CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3); DELETE FROM t WHERE id > 1; DROP TABLE t")
	all := set(w.admin("db-0").query("SELECT @@gtid_executed"))
	w.eventually("everything is archived", func() bool { return set(report.Status().Archive.GTIDSet).Contains(all) })

	got, err := k.runner(k.base).ListChanges(t.Context(), listing.Query{Since: time.Now().Add(-time.Hour), Database: "app", Table: "t", Limit: 5})
	w.must(err)
	if len(got.Statements) < 2 || got.Statements[0].Kind != "DROP TABLE" || len(got.RowChanges) != 2 || got.RowChanges[1].Rows != 2 || got.Warnings != nil {
		t.Errorf("the history is %+v", got)
	}
	if v := report.Status().Volume; v == nil || v.Path != k.base.Stores[0].Path || v.FreeBytes <= 0 || v.FreeBytes > v.Bytes {
		t.Errorf("the volume is %+v", v)
	}
}
