// SPDX-License-Identifier: Apache-2.0

package progress

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// lastProgress returns the last second of an hour at which sample reports progress.
func lastProgress(sample func(second int64, now time.Time) bool) (last int64) {
	for second := range int64(3601) {
		if sample(second, time.Unix(1e9+second, 0)) {
			last = second
		}
	}
	return last
}

func TestOnlyAProcessThatTransfersDataAdvances(t *testing.T) {
	for name, c := range map[string]struct {
		total func(second int64) int64
		want  int64
	}{
		"a slow disk":     {func(s int64) int64 { return s << 18 }, 3600},
		"a hang":          {func(s int64) int64 { return min(s, 100) << 24 }, 129},
		"background work": {func(s int64) int64 { return 1<<30 + s<<14 }, 0},
	} {
		var m IO
		if got := lastProgress(func(s int64, now time.Time) bool { return m.observe(c.total(s), now) }); got != c.want {
			t.Errorf("%s: progress until second %d, want %d", name, got, c.want)
		}
	}
}

func TestOnlyAShrinkingBacklogAdvances(t *testing.T) {
	for name, c := range map[string]struct {
		size func(second int64) int64
		want int64
	}{
		"shrinks":                 {func(s int64) int64 { return 5000 - s }, 3600},
		"shrinks after a warm-up": {func(s int64) int64 { return min(100*s, 20000-s) }, 3600},
		"grows":                   {func(s int64) int64 { return s }, 0},
		"rises and falls":         {func(s int64) int64 { return 5000 - s%60 }, 88},
	} {
		var b backlog
		got := lastProgress(func(s int64, now time.Time) bool {
			b.observe(c.size(s), now)
			return b.isShrinking(now)
		})
		if got != c.want {
			t.Errorf("%s: progress until second %d, want %d", name, got, c.want)
		}
	}
}

func TestReplicaThatGainsOnItsSourceReportsProgress(t *testing.T) {
	for _, c := range []struct {
		instance          string
		receives, applies int // transactions per second; the source commits ten
		want              bool
	}{
		{"db-1", 9, 9, false},
		{"db-1", 11, 1, true},
		{naming.ReadReplica("db", 0), 1000, 11, true},
		{naming.ReadReplica("db", 0), 11, 9, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			began, hub, advancing := time.Now(), server.NewHub(&wire.Snapshot{}), false
			set := func(first, perSecond int) string {
				return fmt.Sprint("00000000-0000-0000-0000-000000000001:1-", first+perSecond*int(time.Since(began).Seconds()))
			}
			err := watcher{"db"}.Run(ctx, component.Env{
				Report: hub.Report,
				Latest: func() (*wire.Snapshot, <-chan struct{}) {
					s := &wire.Snapshot{
						Instance: c.instance, Server: &wire.Server{}, Marker: &wire.Marker{Source: "db-0"},
						Gtid: &wire.GTIDs{Received: set(2, c.receives), Executed: set(2, c.applies)},
					}
					hub.Publish(s)
					advancing = s.GetAdvancing()
					return hub.Latest()
				},
				Ask: func(context.Context, string) (*wire.AskReply, error) {
					return &wire.AskReply{Gtid: &wire.GTIDs{Executed: set(9000, 10)}}, nil
				},
			})
			if err != nil || advancing != c.want {
				t.Errorf("%+v: advancing = %t: %v", c, advancing, err)
			}
		})
	}
}
