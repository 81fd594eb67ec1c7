// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"fmt"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

func TestImportFindsWhatTheBinlogDoesNotShow(t *testing.T) {
	r := startRepairRig(t)
	for _, statements := range []string{
		"SET binlog_format = STATEMENT; UPDATE keyless JOIN plain SET plain.n = CRC32(UUID()) % 30000",
		`CREATE TRIGGER spread AFTER INSERT ON gone FOR EACH ROW UPDATE keyless SET n = CRC32(UUID()) % 30000;
		SET binlog_format = STATEMENT; INSERT INTO gone VALUES (1)`,
		"SET sql_log_bin = 0; DELETE FROM keyless LIMIT 1; SET sql_log_bin = 1; REPAIR TABLE keyless",
	} {
		r.source.Exec(t, "USE shop; "+statements)
		r.settles(t)
	}

	r.source.Exec(t, "USE shop; CREATE TABLE part (id INT) ENGINE = MyISAM; CREATE TABLE whole (id INT) ENGINE = MERGE UNION = (part)")
	r.awaitProblem(t, "an engine that InnoDB cannot replace (`shop`.`whole`)")
	r.source.Exec(t, "DROP TABLE shop.whole")
	r.sync(t, func(report control.Report) bool { return report.Problem == "" })
	r.settles(t)

	r.source.Exec(t, `CREATE USER app; USE shop; SET time_zone = '+00:00';
		BEGIN; INSERT INTO keyless VALUES (7); INSERT INTO parent (id, at) VALUES (7, '2024-03-01 23:00:00'); COMMIT`)
	r.request.WantsCutover = true
	r.awaitProblem(t, "account app would be merged")
	must(t, tables.Exec(t.Context(), r.primary(), "SET GLOBAL time_zone = 'SYSTEM'"))
	r.source.Exec(t, "RENAME USER app TO old_app")
	r.awaitProblem(t, `"shop.parent.day": its values may differ`)
	must(t, tables.Exec(t.Context(), r.primary(), "SET GLOBAL time_zone = '+09:00'"))
	expectText(t, r.settles(t), "`parent` the values of a generated column differ")
}

func (r *rig) awaitProblem(t *testing.T, text string) {
	t.Helper()
	r.sync(t, func(report control.Report) bool {
		return strings.Contains(report.Problem+fmt.Sprint(report.Verification.Unrepairable()), text)
	})
}
