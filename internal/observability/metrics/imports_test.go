// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"fmt"
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestImportsExportOnlyTheLatestState(t *testing.T) {
	registry := prometheus.NewPedanticRegistry()
	m, err := NewImports(registry)
	if err != nil {
		t.Fatal(err)
	}
	expect := func(want ...string) {
		t.Helper()
		families, err := registry.Gather()
		var got []string
		for _, family := range families {
			for _, metric := range family.GetMetric() {
				var labels []string
				for _, label := range metric.GetLabel() {
					labels = append(labels, label.GetValue())
				}
				got = append(got, fmt.Sprint(family.GetName()[len(prefix):], labels, metric.GetGauge().GetValue()))
			}
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q and %v, want %q", got, err, want)
		}
	}
	c := Cluster{"a", "db"}
	m.Observe(c, ImportState{Step: "Following", Reason: "TablesDiffer", LagSeconds: new(int64(7)), Mismatches: 2})
	expect("import_lag_seconds[db a] 7", "import_mismatched_tables[db a] 2", "import_state[db a TablesDiffer Following] 1")
	m.Observe(c, ImportState{Step: "Done", Reason: "ImportCompleted"})
	expect("import_mismatched_tables[db a] 0", "import_state[db a ImportCompleted Done] 1")
	m.Forget(c)
	expect()
}
