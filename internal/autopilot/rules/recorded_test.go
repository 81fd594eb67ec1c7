// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"encoding/csv"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

// The files in testdata hold the samples that MySQL 9.7.4 produced in the end-to-end scenarios of the same names, with
// a window of ten seconds on a busy machine. They include the effects of the actions that were taken then.
func TestRecordedSignalsLeadToTheScenariosActions(t *testing.T) {
	for name, test := range map[string]struct {
		cpuRequest float64
		bounds     map[rules.Job]rules.Bounds
		history    []string
	}{
		"main": {0.05, map[rules.Job]rules.Bounds{
			rules.CPU:          {Floor: 50, Max: 1000},
			rules.Memory:       {Floor: 512 * mi, Max: 768 * mi, Permitted: true},
			rules.ReadReplicas: {Max: 1, Permitted: true},
		}, []string{"BufferPoolMisses 512Mi 768Mi Kept", "HighReadLoad 0 1 Kept"}},
		"cpu": {0.25, map[rules.Job]rules.Bounds{rules.CPU: {Floor: 250, Max: 330, Permitted: true}}, []string{"HighCPUUse 250m 330m Kept"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			w.policy = rules.Policy{Window: 10 * time.Second, Auto: true, CPURequest: test.cpuRequest, Bounds: test.bounds}
			recorded, end := readRecording(t, name, w.now)
			w.adjust = func(c *rules.Cluster) { replay(w, c, recorded) }
			for ; w.now.Before(end); w.now = w.now.Add(2 * time.Second) {
				w.decide()
			}
			w.expect(t, test.history...)
		})
	}
}

// replay presents the samples up to now. A read replica exists while it is wanted, and serves once it has had a client.
func replay(w *world, c *rules.Cluster, recorded map[string][]signals.Sample) {
	c.Instances = nil
	for _, name := range slices.Sorted(maps.Keys(recorded)) {
		samples := recorded[name]
		if n := slices.IndexFunc(samples, func(s signals.Sample) bool { return s.Time.After(w.now) }); n >= 0 {
			samples = samples[:n]
		}
		i := rules.Instance{Name: name, Node: name, Samples: samples, SpareBytes: 1024 * mi, Newest: strings.HasPrefix(name, "read")}
		i.Primary = len(samples) > 0 && samples[len(samples)-1].Primary
		i.InSync, i.ServesReads = !i.Newest, !i.Primary
		switch {
		case i.Newest && w.value(rules.ReadReplicas) == 0:
		case i.Newest && signals.Merge(samples).Statements == 0:
			c.Action.Pending = "cloning"
		default:
			c.Instances = append(c.Instances, i)
		}
	}
}

func readRecording(t *testing.T, name string, start time.Time) (recorded map[string][]signals.Sample, end time.Time) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".csv"))
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	recorded = map[string][]signals.Sample{}
	for _, row := range rows[1:] {
		n := func(column string) int64 {
			value, err := strconv.ParseInt(row[slices.Index(rows[0], column)], 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			return value
		}
		ms := func(column string) time.Duration { return time.Duration(n(column)) * time.Millisecond }
		s := signals.Sample{
			Time: start.Add(ms("endMs")), Duration: ms("durationMs"), Primary: n("primary") == 1, SlowDisk: n("slowDisk") == 1,
			Statements: n("statements"), StatementSeconds: ms("statementMs").Seconds(), CPUKnown: true, CPUSeconds: ms("cpuMs").Seconds(),
			PoolBytes: n("poolMiB") * mi, PoolInstances: 1, PoolPages: n("poolPages"), PoolFreePages: n("freePages"),
			PoolReads: n("reads"), PoolMisses: n("misses"),
			CheckpointAge: n("checkpointKiB") << 10, RedoCapacity: n("redoCapacityMiB") * mi, RedoBytes: n("redoKiB") << 10,
			PagesFlushed: n("flushed"), Commits: n("commits"), CommitSeconds: ms("commitMs").Seconds(),
		}
		recorded[row[0]] = append(recorded[row[0]], s)
		if s.Time.After(end) {
			end = s.Time
		}
	}
	return recorded, end
}
