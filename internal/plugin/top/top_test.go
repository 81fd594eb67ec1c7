// SPDX-License-Identifier: Apache-2.0

package top

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
	"github.com/keelson-dev/mysql-operator/internal/testing/plugintest"
)

var kubectl = plugintest.Plugin{Command, SessionsCommand, KillCommand}

func runTop(t *testing.T, report activity.Report, args ...string) string {
	t.Helper()
	tool := cli.Tool{Exec: func(_ context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p cli.Process) error {
		return json.NewEncoder(p.Out).Encode(report)
	}}
	got := kubectl.RunTool(t, tool, plugintest.Healthy(), nil, append([]string{"top", "orders"}, args...)...)
	if got.Err != nil {
		t.Fatal(got.Err)
	}
	return got.Out
}

func TestTopShowsQueriesAndLockWaits(t *testing.T) {
	waiting := activity.Session{ID: 12, User: "app", Seconds: 4, Text: "DELETE FROM t"}
	report := activity.Report{
		Seconds: 5, Total: activity.Work{Calls: 510, Errors: 5, Seconds: 10},
		Queries: []activity.Query{
			{Calls: 500, Errors: 5, Seconds: 1, RowsExamined: 500, RowsSent: 500, Text: "SELECT ?"},
			{Calls: 10, Seconds: 5, RowsExamined: 90000, RowsSent: 10, Schema: "app", Text: "SELECT * FROM t"},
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
	plugintest.MustContain(t, runTop(t, report, "--sort=rate", "--limit=1"), "SELECT ?\n... and 1 more")
	plugintest.MustContain(t, runTop(t, activity.Report{Seconds: 1}), "No client statement finished.\n\nNo session waits")
	plugintest.MustContain(t, runTop(t, activity.Report{Seconds: 1, Total: activity.Work{Calls: 8}}), "8 of 8 statements have no statistics")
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
		tool := cli.Tool{Exec: func(_ context.Context, _ genericclioptions.RESTClientGetter, _ types.NamespacedName, p cli.Process) error {
			_, err := fmt.Fprint(p.ErrOut, test.complaint)
			return errors.Join(err, errors.New("exit code 1"))
		}}
		plugintest.MustContain(t, kubectl.RunTool(t, tool, plugintest.Healthy(), nil, "top", "orders", test.argument).Reported, test.want)
	}
}

func TestTopShowsTheLastDeadlock(t *testing.T) {
	d := &activity.Deadlock{Time: plugintest.Now, Transactions: []activity.Deadlocked{{Statement: "DELETE FROM t"}}}
	plugintest.MustContain(t, runTop(t, activity.Report{Seconds: 1, Deadlock: d}), "DELETE FROM t")
}

func TestTopHistoryFollowsThePrimary(t *testing.T) {
	minute := func(n int, primary bool, load activity.Load) activity.Period {
		start := plugintest.Now.Truncate(time.Hour).Add(time.Duration(n) * time.Minute)
		return activity.Period{Start: start, End: start.Add(time.Minute), Primary: primary, Rate: 5, Load: load}
	}
	tool := plugintest.Managers(map[string]any{
		"orders-0": []activity.Period{minute(0, false, activity.Load{77}), minute(2, true, activity.Load{1})},
		"orders-1": []activity.Period{minute(0, true, activity.Load{1, 1, 8})},
		"orders-2": errors.New("gone"),
	})
	top := func(args ...string) plugintest.Result {
		return kubectl.RunTool(t, tool, plugintest.Healthy(), nil, append([]string{"top", "orders"}, args...)...)
	}
	plugintest.MustContain(t, top("--at=03:00").Out, `
Jan 02 03:00   orders-1   5.0/s   10.00   10.00   |CCCIIILLLLLLLLLLLLLLLLLLLLLLLL
Jan 02 03:01   -          -       -       -       no data
Jan 02 03:02   orders-0   5.0/s   1.00    1.00    |CCC
`)
	plugintest.MustContain(t, top("--since=3h").Reported, "lacks the history of orders-2: gone")
	plugintest.MustContain(t, top("--since=3h", "orders-0").Out, "39.00   77.00")
	plugintest.MustContain(t, top("--at=04:00").Out, "No load is stored")
	plugintest.MustContain(t, top("--at=2030-01-01T00:00:00Z").Reported, "must be in the recent past")
}
