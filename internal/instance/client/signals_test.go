// SPDX-License-Identifier: Apache-2.0

package client

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestSamplesAreMovedToTheOperatorsClock(t *testing.T) {
	now := time.Unix(10_000, 0)
	for behind, want := range map[time.Duration]time.Time{time.Second: now.Add(-time.Second), time.Hour: now, -time.Hour: now} {
		at := now.Add(-behind).UnixMilli()
		r, err := decodeReport("db-0", &wire.SignalsReply{NowUnixMilliseconds: at, Samples: []*wire.Sample{{UnixMilliseconds: at}}, Findings: []byte("{}")}, now)
		if err != nil || r.Instance != "db-0" || !r.Samples[0].Time.Equal(want) {
			t.Errorf("%s behind: got %+v, %v", behind, r, err)
		}
	}
}

// A manager of the previous release sends and expects these names.
func TestSignalsKeepTheirJSONNames(t *testing.T) {
	for text, into := range map[string]any{
		`{"off":true,"window":1,"guard":{"enforce":true,"users":["u"],"maxQueryTime":1,"maxIdleInTransaction":1}}`: &signals.Settings{},

		`{"learned":true,"history":1,"anomalies":[{"schema":"s","digest":"d","text":"t","baseline":1,"latency":1,"excessLoad":1}],` +
			`"costly":[{"rowsExamined":1,"load":1}],"schema":{"redundant":[{"schema":"s","table":"t","name":"n","coveredBy":"c"}],` +
			`"unused":[{}],"autoIncrements":[{"schema":"s","table":"t","column":"c","type":"int","percent":1}]},` +
			`"offenders":[{"rule":"LongQuery","user":"u","connection":1,"age":1,"text":"t","changedRows":1}],` +
			`"kills":[{"rule":"IdleTransaction","time":"2026-01-01T00:00:00Z","gone":true}],"guardStopped":true}`: &signals.Report{},
	} {
		if err := json.Unmarshal([]byte(text), into); err != nil {
			t.Fatal(err)
		}
		got, err := json.Marshal(into)
		if diff := cmp.Diff(text, string(got)); err != nil || diff != "" {
			t.Errorf("%v (-want +got):\n%s", err, diff)
		}
	}
}
