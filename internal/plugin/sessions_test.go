// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
)

// managers answers `manager top` for each pod with a value, or fails with an error.
func managers(answers map[string]any) Tool {
	return Tool{Exec: func(ctx context.Context, _ genericclioptions.RESTClientGetter, pod types.NamespacedName, p Process) error {
		err, fails := answers[pod.Name].(error)
		switch {
		case p.Command[1] != "top":
			return nil
		case errors.Is(err, context.DeadlineExceeded):
			<-ctx.Done()
		case !fails:
			return json.NewEncoder(p.Out).Encode(answers[pod.Name])
		}
		_, _ = fmt.Fprint(p.ErrOut, err)
		return err
	}}
}

func runOnPrimary(t *testing.T, answer any, command string, args ...string) ran {
	t.Helper()
	return runTool(t, managers(map[string]any{"orders-0": answer}), healthy(), nil, append([]string{command, "orders"}, args...)...)
}

func TestSessionProblemsNameTheirCause(t *testing.T) {
	idle := activity.Session{ID: 9, User: "app", Host: "10.0.0.7", Seconds: 90}
	leak := slices.Repeat([]activity.Session{idle}, 20)
	for want, found := range map[string]activity.Snapshot{
		"1203 or 1226.":                  {Sessions: leak, UserLimits: map[string]int{"app": 20}},
		`"app" from 10.0.0.7 holds 20`:   {Sessions: leak, UserLimits: map[string]int{"app": 20}},
		"25 of the 25":                   {Sessions: leak, Connections: 25, MaxConnections: 25},
		"has reached max_connections":    {Full: true},
		"kill -n shop orders orders-0 9": {Queues: []activity.Queue{{Root: idle, Waiting: 3, Seconds: 5}}},
		"Do not kill it":                 {Queues: []activity.Queue{{Root: activity.Session{ID: 9, Protected: "x"}, Waiting: 1, Seconds: 30}}},
	} {
		for _, command := range []string{"why", "status", "report"} {
			if out := runOnPrimary(t, found, command).out; !strings.Contains(out, want) || strings.Contains(out, "No action") {
				t.Errorf("%s should show %q:\n%s", command, want, out)
			}
		}
	}
	busy := activity.Snapshot{Sessions: leak, UserLimits: map[string]int{"app": 40}, Queues: []activity.Queue{{Waiting: 9, Seconds: 1}}}
	mustContain(t, runOnPrimary(t, busy, "why").out, "No action is needed")
	mustContain(t, runOnPrimary(t, busy, "sessions").out, "app    10.0.0.7   20         20     0         1m30s     40")
	mustContain(t, runOnPrimary(t, busy, "sessions", "--mysql-user=app").out, "9    app    10.0.0.7   1m30s   idle")
}

func TestSessionCheckIsOptional(t *testing.T) {
	for want, err := range map[string]error{
		"forbidden":      errors.New("forbidden"),
		"did not answer": context.DeadlineExceeded,
	} {
		synctest.Test(t, func(t *testing.T) {
			for _, command := range []string{"why", "status", "report"} {
				limit, cancel := context.WithTimeout(t.Context(), sessionsTimeout+time.Millisecond)
				t.Cleanup(cancel)
				r := runOnPrimary(t, err, command)
				if r.err != nil || r.out == "" || !strings.Contains(r.reported, want) || limit.Err() != nil {
					t.Errorf("%s: %+v", command, r)
				}
			}
		})
	}
}

func TestKillReportsItsOutcome(t *testing.T) {
	mustContain(t, runOnPrimary(t, activity.Session{ID: 9}, "kill", "orders-0", "9").out, "Killed session 9")
	mustContain(t, runOnPrimary(t, errors.New("refused"), "kill", "orders-0", "9").reported, "kill session 9 on orders-0: refused")
	if r := runOnPrimary(t, nil, "kill", "orders-0", "9", "0"); r.err == nil || r.out != "" {
		t.Errorf("with an invalid ID: %+v", r)
	}
}

func TestTopAndReportShowTheLastDeadlock(t *testing.T) {
	d := &activity.Deadlock{Time: now, Transactions: []activity.Deadlocked{{Statement: "DELETE FROM t"}}}
	mustContain(t, runTop(t, activity.Report{Seconds: 1, Deadlock: d}), "DELETE FROM t")
	mustContain(t, runOnPrimary(t, activity.Snapshot{Deadlock: d}, "report").out, "statement: DELETE FROM t")
}

func TestTopHistoryFollowsThePrimary(t *testing.T) {
	minute := func(n int, primary bool, load activity.Load) activity.Period {
		start := now.Truncate(time.Hour).Add(time.Duration(n) * time.Minute)
		return activity.Period{Start: start, End: start.Add(time.Minute), Primary: primary, Rate: 5, Load: load}
	}
	tool := managers(map[string]any{
		"orders-0": []activity.Period{minute(0, false, activity.Load{77}), minute(2, true, activity.Load{1})},
		"orders-1": []activity.Period{minute(0, true, activity.Load{1, 1, 8})},
		"orders-2": errors.New("gone"),
	})
	top := func(args ...string) ran {
		return runTool(t, tool, healthy(), nil, append([]string{"top", "orders"}, args...)...)
	}
	mustContain(t, top("--at=03:00").out, `
Jan 02 03:00   orders-1   5.0/s   10.00   10.00   |CCCIIILLLLLLLLLLLLLLLLLLLLLLLL
Jan 02 03:01   -          -       -       -       no data
Jan 02 03:02   orders-0   5.0/s   1.00    1.00    |CCC
`)
	mustContain(t, top("--since=3h").reported, "lacks the history of orders-2: gone")
	mustContain(t, top("--since=3h", "orders-0").out, "39.00   77.00")
	mustContain(t, top("--at=04:00").out, "No load is stored")
	mustContain(t, top("--at=2030-01-01T00:00:00Z").reported, "must be in the recent past")
}
