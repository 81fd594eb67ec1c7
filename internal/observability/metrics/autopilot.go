// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
)

// AutopilotState is what the autopilot's gauges show for one cluster.
type AutopilotState struct {
	// AtBound has an entry for every task.
	AtBound                           map[string]bool
	GuardStopped, PerformanceAbnormal bool
	AutoIncrementUsed                 float64
}

// Autopilot holds the autopilot's metrics. A job is labeled task, because Prometheus reserves the label job.
type Autopilot struct {
	atBound, guardStopped, abnormal, autoIncrement *prometheus.GaugeVec
	actions                                        *prometheus.CounterVec
}

// NewAutopilot creates the autopilot's metrics and registers them.
func NewAutopilot(registry prometheus.Registerer) (*Autopilot, error) {
	gauge := func(name, help string, labels ...string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: prefix + name, Help: help}, append([]string{"namespace", "cluster"}, labels...))
	}
	m := &Autopilot{
		atBound:       gauge("autopilot_at_bound", "1 if a job of the autopilot needs to act but has used up what it is permitted.", "task"),
		guardStopped:  gauge("autopilot_guard_stopped", "1 if the query guard has stopped because it interrupted too many sessions."),
		abnormal:      gauge("performance_abnormal", "1 if PerformanceNormal is False and the baseline covers at least a day."),
		autoIncrement: gauge("auto_increment_used_ratio", "The largest share of its range that an AUTO_INCREMENT column has used, or 0 up to 0.6."),
		actions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "autopilot_actions_total", Help: "Finished actions of the autopilot: Kept, Reverted, Inconclusive or Failed.",
		}, []string{"namespace", "cluster", "task", "result"}),
	}
	for _, c := range []prometheus.Collector{m.atBound, m.guardStopped, m.abnormal, m.autoIncrement, m.actions} {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("register autopilot metrics: %w", err)
		}
	}
	return m, nil
}

// Observe sets the gauges of a cluster.
func (m *Autopilot) Observe(c Cluster, state AutopilotState) {
	value := map[bool]float64{true: 1}
	for task, atBound := range state.AtBound {
		m.atBound.WithLabelValues(c.Namespace, c.Name, task).Set(value[atBound])
	}
	m.guardStopped.WithLabelValues(c.Namespace, c.Name).Set(value[state.GuardStopped])
	m.autoIncrement.WithLabelValues(c.Namespace, c.Name).Set(state.AutoIncrementUsed)
	m.abnormal.WithLabelValues(c.Namespace, c.Name).Set(value[state.PerformanceAbnormal])
}

// Actions returns a counter, which is created at 0 so that increase() sees the first action.
func (m *Autopilot) Actions(c Cluster, task, result string) prometheus.Counter {
	return m.actions.WithLabelValues(c.Namespace, c.Name, task, result)
}

// Forget removes the series of a cluster.
func (m *Autopilot) Forget(c Cluster) {
	labels := prometheus.Labels{"namespace": c.Namespace, "cluster": c.Name}
	for _, v := range []*prometheus.MetricVec{m.atBound.MetricVec, m.guardStopped.MetricVec, m.abnormal.MetricVec, m.autoIncrement.MetricVec, m.actions.MetricVec} {
		v.DeletePartialMatch(labels)
	}
}
