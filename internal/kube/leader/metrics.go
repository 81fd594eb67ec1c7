// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// Registerer returns a registerer whose gauges are exported only by the leader. A former leader would otherwise keep
// reporting the state that it last saw, and raise or hide alerts with it.
func (r *Role) Registerer(next prometheus.Registerer) prometheus.Registerer {
	return registerer{next, r}
}

type registerer struct {
	prometheus.Registerer
	role *Role
}

// Register implements prometheus.Registerer.
func (r registerer) Register(c prometheus.Collector) error {
	return r.Registerer.Register(collector{c, r.role})
}

// MustRegister implements prometheus.Registerer.
func (r registerer) MustRegister(all ...prometheus.Collector) {
	for _, c := range all {
		r.Registerer.MustRegister(collector{c, r.role})
	}
}

type collector struct {
	prometheus.Collector
	role *Role
}

// Collect omits the gauges on a standby.
func (c collector) Collect(out chan<- prometheus.Metric) {
	if c.role.Leads() {
		c.Collector.Collect(out)
		return
	}
	all := make(chan prometheus.Metric)
	go func() {
		defer close(all)
		c.Collector.Collect(all)
	}()
	for metric := range all {
		if sample := new(dto.Metric); metric.Write(sample) != nil || sample.GetGauge() == nil {
			out <- metric
		}
	}
}
