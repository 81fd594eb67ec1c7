// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
)

// ImportState is what the metrics of one import show.
type ImportState struct {
	// Step is status.import.step, and Reason that of the condition Imported.
	Step, Reason string
	// LagSeconds is nil if the lag is unknown.
	LagSeconds *int64
	Mismatches int
}

// Imports holds the metrics of imports. Like Backups, it collects from whole states.
type Imports struct {
	states[Cluster, ImportState]

	state, lag, mismatches *prometheus.Desc
}

// NewImports creates the metrics of imports and registers them.
func NewImports(registry prometheus.Registerer) (*Imports, error) {
	describe := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(prefix+name, help, append([]string{"namespace", "cluster"}, labels...), nil)
	}
	m := &Imports{
		state: describe("import_state",
			"The step of an import and the reason of the condition Imported. The value is always 1.", "step", "reason"),
		lag:        describe("import_lag_seconds", "How far the cluster is behind the source of its import. While that is unknown, it is omitted for a minute, and then a lower bound."),
		mismatches: describe("import_mismatched_tables", "Number of tables that are known to differ from the source's."),
	}
	if err := registry.Register(m); err != nil {
		return nil, fmt.Errorf("register import metrics: %w", err)
	}
	return m, nil
}

// Describe implements prometheus.Collector.
func (m *Imports) Describe(out chan<- *prometheus.Desc) {
	out <- m.state
	out <- m.lag
	out <- m.mismatches
}

// Collect implements prometheus.Collector.
func (m *Imports) Collect(out chan<- prometheus.Metric) {
	for c, s := range m.all() {
		out <- prometheus.MustNewConstMetric(m.state, prometheus.GaugeValue, 1, c.Namespace, c.Name, s.Step, s.Reason)
		out <- prometheus.MustNewConstMetric(m.mismatches, prometheus.GaugeValue, float64(s.Mismatches), c.Namespace, c.Name)
		if s.LagSeconds != nil {
			out <- prometheus.MustNewConstMetric(m.lag, prometheus.GaugeValue, float64(*s.LagSeconds), c.Namespace, c.Name)
		}
	}
}
