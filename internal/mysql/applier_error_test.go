// SPDX-License-Identifier: Apache-2.0

package mysql

import "testing"

func TestApplierErrorHasNoValuesAndNoStatement(t *testing.T) {
	const worker = "Worker 1 failed executing transaction 'u:5' at source log binlog.000001, end_log_pos 9"
	const syntax = ": Bad syntax near [redacted]"
	query := func(text string) string {
		return worker + "; Error 'Bad syntax near 'x' at line 1' on query. Default database: 'd'. Query: '" + text + "'"
	}
	for _, test := range []struct {
		number        int
		message, want string
	}{
		{0, "", ""},
		{1062, "Coordinator stopped because there were error(s) in the worker(s). The most recent failure being: " + worker + ". See error log", "error 1062 in transaction u:5"},
		{1062, "Could not execute Write_rows event on table d.t; Duplicate entry 'x; y' for key 't.PRIMARY'", "error 1062 on table d.t: Duplicate entry [redacted]"},
		{1048, worker + "; Could not execute Update_rows event on table d.t; Incorrect date value: 'x', Error_code: 1292; Column 'c' cannot be null", "error 1048 in transaction u:5 on table d.t: Incorrect date value: [redacted]"},
		{1062, worker + "; Error 'Duplicate entry 'x' for key 't.c'' on query. Default database: 'd'. Query: 'ALTER TABLE t ADD UNIQUE (c)'", "error 1062 in transaction u:5 (ALTER TABLE t): Duplicate entry [redacted]"},
		{1049, worker + "; Error 'Unknown database 'e'' on query. Default database: ''. Query: 'INSERT e.t VALUES ('x' on query. ')'", "error 1049 in transaction u:5: Unknown database 'e'"},
		{1146, worker + "; Error executing row event: 'Table 'd.t' doesn't exist'", "error 1146 in transaction u:5: Table 'd.t' doesn't exist"},
		{1064, query("create table if not exists `d`.v (e vector(3) comment 'x')"), "error 1064 in transaction u:5 (CREATE TABLE `d`.v)" + syntax},
		{1064, query("/* 'x' */ CREATE DEFINER=`table`@`%` TRIGGER g BEFORE INSERT ON t"), "error 1064 in transaction u:5 (CREATE TRIGGER g)" + syntax},
		{1064, query("CREATE UNIQUE INDEX i ON t (c)"), "error 1064 in transaction u:5 (CREATE INDEX ON t)" + syntax},
		{1064, query("ALTER USER 'x'@'%' IDENTIFIED WITH 'p' AS 'x'"), "error 1064 in transaction u:5 (ALTER USER)" + syntax},
		{1064, query("GRANT NEW ON *.* TO 'x'@'%'"), "error 1064 in transaction u:5 (GRANT)" + syntax},
		{1064, query(`DROP TABLE "x"`), "error 1064 in transaction u:5 (DROP TABLE)" + syntax},
		{1032, "Could not execute Delete_rows event on table d.t; Can't find record; the event's source log b.1, end_log_pos 9", "error 1032 on table d.t: Can't find record"},
		{1756, "An unknown form with 'x'", "error 1756: An unknown form with [redacted]"},
	} {
		if got := DescribeApplierError(test.number, test.message); got != test.want {
			t.Errorf("%s\nbecomes %q, want %q", test.message, got, test.want)
		}
	}
}
