// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"strconv"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestProbeBreaksOnlyTheTiesOfTheOutermostLimit(t *testing.T) {
	objects := resolve([][]string{{"outer", "select * from `shop`.`Some`"}, {"some", "select `a` from `t` limit 3"}, {"plain", "select `a` from `t`"}})
	for text, want := range map[string]string{
		"SELECT a, 'some' FROM plain":                   "SELECT a, 'some' FROM plain",
		"SELECT * FROM `outer`":                         "",
		"SELECT a, 'LIMIT' FROM t":                      "SELECT a, 'LIMIT' FROM t",
		"SELECT a, version FROM t -- x\nlimit 1":        "SELECT a, version FROM t -- x\n ORDER BY 1, 2 limit 1",
		"SELECT * FROM t ORDER BY a LIMIT 1 FOR SHARE":  "SELECT * FROM t ORDER BY a , 1, 2 LIMIT 1 FOR SHARE",
		"SELECT * FROM (TABLE t ORDER BY a) d LIMIT 1":  "SELECT * FROM (TABLE t ORDER BY a) d  ORDER BY 1, 2 LIMIT 1",
		"SELECT * FROM (TABLE t ORDER BY a LIMIT 1) d":  "",
		"SELECT a, rand () FROM t":                      "",
		"SELECT a, @n := @n + 1 FROM t":                 "",
		"SELECT a, b FROM `Performance_Schema`.threads": "",
	} {
		one := trial{}
		one.Sample.Schema, one.Sample.Text, one.Sample.SQL = "shop", "SELECT", text
		if one = one.planned(objects.shapeOf(text, lexer.Mode{}), outcome{Answer: answer{Columns: 2}}); one.Probe != want {
			t.Errorf("the probe of %q is %q, want %q", text, one.Probe, want)
		}
	}
}

func TestStatementsThatCouldCommitAreNotRun(t *testing.T) {
	for _, text := range []string{"CALL `p` ( )", "TRUNCATE `t`", "SET PASSWORD = ?", "LOCK TABLES `t` WRITE", "START REPLICA", "EXECUTE `s`", ""} {
		if classOf(text) != classOther {
			t.Errorf("%q is run", text)
		}
	}
}

func TestJudgeReportsOnlyWhatIsNew(t *testing.T) {
	const duplicate, syntax = 1062, 1064
	for name, test := range map[string]struct {
		before, after outcome
		want          string
	}{
		"the same conflict":        {outcome{Error: duplicate}, outcome{Error: duplicate}, ""},
		"no more conflict":         {outcome{Error: duplicate}, outcome{RowsRead: 5000}, ""},
		"a new conflict":           {outcome{}, outcome{Error: duplicate}, kindError},
		"an error for a conflict":  {outcome{Error: duplicate}, outcome{Error: syntax}, kindError},
		"a probe without a result": {outcome{Answered: true, Answer: answer{Rows: 1}}, outcome{}, ""},
		"a few more rows":          {outcome{RowsRead: 10}, outcome{RowsRead: 900}, ""},
		"half as many more":        {outcome{RowsRead: 10000}, outcome{RowsRead: 15000}, ""},
		"twice as many":            {outcome{RowsRead: 10000}, outcome{RowsRead: 20000}, kindRows},
		"no end":                   {outcome{}, outcome{TimedOut: true, Error: 1317}, kindTimeout},
	} {
		if got := (trial{Before: &test.before, CountsRows: true}).judge(test.after); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestResultThatVariesIsNoFinding(t *testing.T) {
	returning := func(sum uint64) outcome { return outcome{Answered: true, Answer: answer{Sum: sum}} }
	one := trial{Before: new(returning(1))}
	if !one.repeats(returning(2), returning(2)) || one.repeats(returning(2), returning(3)) || one.repeats(outcome{Error: 1365}, returning(1)) {
		t.Error("a finding must stand only if the next run has the same one")
	}
}

// Otherwise an acceptance would cover a finding that was made later.
func TestFingerprintCoversTheFindingsThatAreNotListed(t *testing.T) {
	var sum tally
	for i := range task.MaxRehearsalFindings {
		sum.findings = append(sum.findings, task.RehearsalFinding{Digest: strconv.Itoa(i)})
	}
	listed := sum.result(1)
	sum.findings = append(sum.findings, task.RehearsalFinding{Digest: "more"})
	if all := sum.result(1); all.Fingerprint == listed.Fingerprint || len(all.Findings) != len(listed.Findings) || all.FindingCount != listed.FindingCount+1 {
		t.Errorf("got %+v", all)
	}
}
