// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
)

func runTop(t *testing.T, report activity.Report, args ...string) string {
	t.Helper()
	tool := Tool{Exec: func(_ context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p Process) error {
		return json.NewEncoder(p.Out).Encode(report)
	}}
	got := runTool(t, tool, healthy(), nil, append([]string{"top", "orders"}, args...)...)
	if got.err != nil {
		t.Fatal(got.err)
	}
	return got.out
}

func TestTopShowsQueriesAndLockWaits(t *testing.T) {
	waiting := activity.Session{ID: 12, User: "app", Seconds: 4, Text: "DELETE FROM t"}
	report := activity.Report{
		Seconds: 5, Total: activity.Work{Calls: 510, Errors: 5, Seconds: 10},
		Queries: []activity.Query{
			{Work: activity.Work{Calls: 500, Errors: 5, Seconds: 1, RowsExamined: 500, RowsSent: 500}, Text: "SELECT ?"},
			{Work: activity.Work{Calls: 10, Seconds: 5, RowsExamined: 90000, RowsSent: 10}, Schema: "app", Text: "SELECT * FROM t"},
		},
		Running:   []activity.Session{waiting},
		LockWaits: []activity.LockWait{{Lock: "row", Waiting: waiting, Blocking: activity.Session{ID: 9, User: "batch", Seconds: 90}}},
	}
	const want = `orders-0 in 5.0s: 102.0 statements/s, 1.0 errors/s, load 2.00

LOAD   RATE      LATENCY    EXAMINED   SENT   ERRORS   SCHEMA   QUERY
1.00   2.0/s     500.00ms   9000       1      0        app      SELECT * FROM t
0.20   100.0/s   2.00ms     1          1      5        -        SELECT ?

Still running:
SESSION    TIME   STATEMENT
12 (app)   4s     DELETE FROM t

Lock waits:
SESSION    TIME   LOCK   STATEMENT       BLOCKED BY   ITS STATEMENT
12 (app)   4s     row    DELETE FROM t   9 (batch)    idle for 1m30s
`
	if diff := cmp.Diff(want, runTop(t, report)); diff != "" {
		t.Error(diff)
	}
	mustContain(t, runTop(t, report, "--sort=rate", "--limit=1"), "SELECT ?\n... and 1 more")
	mustContain(t, runTop(t, activity.Report{Seconds: 1}), "No client statement finished.\n\nNo session waits")
	mustContain(t, runTop(t, activity.Report{Seconds: 1, Total: activity.Work{Calls: 8}}), "8 of 8 statements have no statistics")
}

func TestTopPrintsNoControlCharacters(t *testing.T) {
	const name = "a\x1b[2J\r\t\a\u009b\u202e\nb"
	s := activity.Session{ID: 1, User: name, Text: name}
	out := runTop(t, activity.Report{
		Seconds: 1, Total: activity.Work{Calls: 1}, Queries: []activity.Query{{Schema: name, Digest: name, Text: name}},
		Running: []activity.Session{s}, LockWaits: []activity.LockWait{{Lock: name, Waiting: s, Blocking: s}},
	}, "--wide")
	if strings.ContainsFunc(out, func(r rune) bool { return r != '\n' && !unicode.IsGraphic(r) }) || strings.Contains(out, "\nb") {
		t.Errorf("got %q", out)
	}
}

func TestTopExplainsFailures(t *testing.T) {
	for _, test := range []struct{ argument, complaint, want string }{
		{"--interval=0s", "", "between 1s and 5m"},
		{"--limit=0", "", "at least 1"},
		{"--sort=size", "", "use load, rate"},
		{"other-0", "", "has no instance other-0"},
		{"orders-2", "manager: connect to mysqld: refused\n", "observe orders-2: connect to mysqld: refused"},
	} {
		tool := Tool{Exec: func(_ context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p Process) error {
			_, err := fmt.Fprint(p.ErrOut, test.complaint)
			return errors.Join(err, errors.New("exit code 1"))
		}}
		mustContain(t, runTool(t, tool, healthy(), nil, "top", "orders", test.argument).reported, test.want)
	}
}
