// SPDX-License-Identifier: Apache-2.0

package advice

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

var now = time.Date(2026, 1, 1, 0, 0, 0, 123, time.UTC)

func cluster() *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{Status: mysqlv1.MySQLClusterStatus{HA: &mysqlv1.HAStatus{Primary: "db-0"}}}
}

func evaluate(c *mysqlv1.MySQLCluster, reports ...signals.Report) Result {
	return Evaluate(Input{Cluster: c, Reports: reports, Complete: true, Now: now})
}

// store saves a result as the API server would.
func store(t *testing.T, c *mysqlv1.MySQLCluster, r Result) {
	t.Helper()
	data, err := json.Marshal(mysqlv1.AutopilotStatus{Recommendations: r.Recommendations, History: r.Kills})
	if err != nil {
		t.Fatal(err)
	}
	c.Status.Autopilot, c.Status.Conditions = nil, []metav1.Condition{*r.Condition}
	if err := json.Unmarshal(data, &c.Status.Autopilot); err != nil {
		t.Fatal(err)
	}
}

// troubled has more than ten findings, whose measurements depend on n.
func troubled(n int64) signals.Report {
	r := signals.Report{
		Instance: "db-0", Learned: true,
		Offenders: []signals.Offender{{Rule: signals.LongQuery, User: "app", Connection: n}},
		Schema:    &signals.Schema{AutoIncrements: []signals.AutoIncrement{{Column: "id", Type: "int", Percent: 60 + n}}},
	}
	for i := range 6 {
		q := signals.Query{Digest: strconv.Itoa(i), Text: "SELECT ?"}
		r.Anomalies = append(r.Anomalies, signals.Anomaly{Query: q, ExcessLoad: float64(n)})
		r.Costly = append(r.Costly, signals.CostlyQuery{Query: q, RowsExamined: n})
	}
	return r
}

func TestSteadyFindingsChangeNothing(t *testing.T) {
	c := cluster()
	first := evaluate(c, troubled(1))
	if len(first.Recommendations) != 10 || first.Recommendations[0].Reason != ReasonQuerySlower {
		t.Fatalf("got %+v", first.Recommendations)
	}
	store(t, c, first)
	later := troubled(2)
	slices.Reverse(later.Anomalies)
	slices.Reverse(later.Costly)
	for name, in := range map[string]Input{
		"other measurements": {Reports: []signals.Report{later}, Complete: true},
		"no report":          {},
		"only a replica":     {Reports: []signals.Report{{Instance: "db-1", Learned: true}}},
	} {
		in.Cluster, in.Now = c, now.Add(time.Hour)
		if diff := cmp.Diff(first, Evaluate(in)); diff != "" {
			t.Errorf("%s (-before +after):\n%s", name, diff)
		}
	}
	recovered := Evaluate(Input{Cluster: c, Reports: []signals.Report{{Instance: "db-0", Learned: true, Schema: &signals.Schema{}}}})
	if len(recovered.Recommendations) > 0 || recovered.Condition.Status != metav1.ConditionTrue {
		t.Errorf("after the primary has recovered: %+v", recovered)
	}
}

func TestConditionAndGauge(t *testing.T) {
	slow := []signals.Anomaly{{Digest: "abc", Text: "SELECT ?"}}
	for _, tc := range []struct {
		reports  []signals.Report
		want     string
		abnormal bool
	}{
		{nil, "Unknown NoSignals", false},
		{[]signals.Report{{}}, "Unknown Learning", false},
		{[]signals.Report{{Learned: true}, {}}, "True WithinBaseline", false},
		{[]signals.Report{{History: 48 * time.Hour}, {History: time.Hour, Anomalies: slow}}, "False QuerySlower Query abc", false},
		{[]signals.Report{{History: 24 * time.Hour, Anomalies: slow}}, "False QuerySlower Query abc", true},
	} {
		r := evaluate(cluster(), tc.reports...)
		if got := string(r.Condition.Status) + " " + r.Condition.Reason + " " + r.Condition.Message; !strings.HasPrefix(got, tc.want) || r.Abnormal != tc.abnormal {
			t.Errorf("got %q and gauge %t, want %q and %t", got, r.Abnormal, tc.want, tc.abnormal)
		}
	}
}

func TestKillIsRecordedOnceEvenInModeOff(t *testing.T) {
	c, report := cluster(), signals.Report{Instance: "db-0", GuardStopped: true}
	for i, gone := range []bool{true, false} {
		report.Kills = append(report.Kills, signals.Kill{Rule: signals.LongQuery, Connection: int64(i), Time: now, Gone: gone})
	}
	first := evaluate(c, report)
	if k := first.Kills; len(k) != 2 || k[0].Result != mysqlv1.AutopilotKept || k[1].Result != mysqlv1.AutopilotFailed || !first.GuardStopped {
		t.Fatalf("got %+v", first)
	}
	c.Spec.Autopilot.Mode = mysqlv1.AutopilotOff
	if diff := cmp.Diff(Result{Kills: first.Kills}, evaluate(c, report)); diff != "" {
		t.Errorf("in mode Off (-want +got):\n%s", diff)
	}
	if store(t, c, first); len(evaluate(c, report).Kills) > 0 {
		t.Error("stored kills are recorded again")
	}
}

func TestGuardEnforcesOnlyInAutoWithItsBlock(t *testing.T) {
	block := &mysqlv1.AutopilotGuard{Users: []string{"app"}, MaxQueryTime: &metav1.Duration{Duration: time.Second}}
	for _, mode := range []mysqlv1.AutopilotMode{"", mysqlv1.AutopilotOff, mysqlv1.AutopilotRecommend, mysqlv1.AutopilotAuto} {
		for _, guard := range []*mysqlv1.AutopilotGuard{nil, block} {
			c := cluster()
			c.Spec.Autopilot = mysqlv1.AutopilotSpec{Mode: mode, Guard: guard}
			got := Settings(c).Guard
			if got.Enforce != (mode == mysqlv1.AutopilotAuto && guard != nil) || (got.MaxIdleInTransaction == 0) != (guard != nil) {
				t.Errorf("mode %q, block %v: got %+v", mode, guard, got)
			}
		}
	}
}

func TestSuggestedChangesKeepNamesAsText(t *testing.T) {
	odd, everywhere := signals.Index{Schema: "a`; DROP", Table: "t", Name: "i`"}, signals.Index{Schema: "s", Table: "t", Name: "u"}
	result := evaluate(cluster(), signals.Report{
		Offenders: []signals.Offender{{Rule: signals.IdleTransaction, User: `a"b`}, {Rule: signals.LongQuery, ChangedRows: 10_001}},
		Schema: &signals.Schema{
			Zoned:     [][]string{{"s", "t", "day"}},
			Redundant: []signals.Index{odd, {Name: "escape\x1b[2J"}}, Unused: []signals.Index{{Name: "only here"}, everywhere},
			AutoIncrements: []signals.AutoIncrement{{Schema: "s", Table: "t", Column: "i d", Type: "int unsigned"}, {Type: "bigint unsigned"}},
		},
	}, signals.Report{Schema: &signals.Schema{Unused: []signals.Index{everywhere}}})
	var got []string
	for _, r := range result.Recommendations {
		got = append(got, r.Reason+" "+r.Patch+r.SQL)
		if strings.Contains(r.Subject+r.Message, "\x1b") {
			t.Errorf("control character in %+v", r)
		}
	}
	want := []string{
		"AutoIncrementNearLimit ALTER TABLE `s`.`t` MODIFY `i d` BIGINT UNSIGNED NOT NULL AUTO_INCREMENT;",
		"AutoIncrementNearLimit ",
		"NotReplicatedExactly ",
		`IdleTransaction {"spec":{"autopilot":{"guard":{"maxIdleInTransaction":"5m0s","users":["a\"b"]},"mode":"Auto"}}}`,
		"LongQuery ",
		"RedundantIndex ALTER TABLE `a``; DROP`.`t` ALTER INDEX `i``` INVISIBLE;",
		"RedundantIndex ",
		"UnusedIndex ALTER TABLE `s`.`t` ALTER INDEX `u` INVISIBLE;",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestKeylessTablesAreNamedLargestFirst(t *testing.T) {
	report := func(instance string, rows ...int64) signals.Report {
		r := signals.Report{Instance: instance, Schema: &signals.Schema{}}
		for i, n := range rows {
			r.Schema.Keyless = append(r.Schema.Keyless, signals.KeylessTable{Schema: "app", Table: "t" + strconv.Itoa(i), Rows: n})
		}
		return r
	}
	c := cluster()
	first := evaluate(c, report("db-0", 6000, 7000, 8000, 9000, 100_000, 12), report("db-1", 6100, 6900, 8100, 8900, 99_000), report("db-2"))
	var got []string
	for _, r := range first.Recommendations {
		got = append(got, r.Reason+" "+r.Subject+r.SQL)
	}
	want := []string{
		"MissingPrimaryKey `app`.`t4`", "MissingPrimaryKey `app`.`t3`", "MissingPrimaryKey `app`.`t2`",
		"MissingPrimaryKey 2 more: `app`.`t0`, `app`.`t1`",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("(-want +got):\n%s", diff)
	}
	store(t, c, first)
	if diff := cmp.Diff(c.Status.Autopilot.Recommendations, evaluate(c, report("db-0", 7000, 6000, 9000, 8000, 200_000)).Recommendations); diff != "" {
		t.Errorf("other estimates changed the status (-want +got):\n%s", diff)
	}
	if left := evaluate(c, report("db-0")).Recommendations; len(left) > 0 {
		t.Errorf("after the keys were added: %+v", left)
	}
}
