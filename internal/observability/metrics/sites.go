// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// SiteState is what the metrics of one site show.
type SiteState struct {
	// Role is status.sites.role, and Reason that of the condition SitesReady.
	Role, Reason string
	Term         int64
	// LagSeconds and Missing are negative if they are unknown.
	LagSeconds, Missing int64
	Delay               time.Duration
}

// Sites holds the metrics of sites. Like Backups, it collects from whole states.
type Sites struct {
	states[Cluster, SiteState]

	state, term, lag, delay, missing *prometheus.Desc
}

// NewSites creates the metrics of sites and registers them.
func NewSites(registry prometheus.Registerer) (*Sites, error) {
	describe := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(prefix+name, help, append([]string{"namespace", "cluster"}, labels...), nil)
	}
	m := &Sites{
		state:   describe("site_state", "The role of a site and the reason of the condition SitesReady. The value is always 1.", "role", "reason"),
		term:    describe("site_term", "The newest term that the site knows."),
		lag:     describe("site_lag_seconds", "Age of the oldest transaction that the standby lacks. While that is unknown, it is omitted for a minute, and then a lower bound. Both sites report it."),
		delay:   describe("site_delay_seconds", "The value of spec.sites.delay, or 0."),
		missing: describe("site_missing_transactions", "Number of transactions that the standby is known to lack."),
	}
	if err := registry.Register(m); err != nil {
		return nil, fmt.Errorf("register site metrics: %w", err)
	}
	return m, nil
}

// Describe implements prometheus.Collector.
func (m *Sites) Describe(out chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{m.state, m.term, m.lag, m.delay, m.missing} {
		out <- desc
	}
}

// Collect implements prometheus.Collector.
func (m *Sites) Collect(out chan<- prometheus.Metric) {
	for c, s := range m.all() {
		out <- prometheus.MustNewConstMetric(m.state, prometheus.GaugeValue, 1, c.Namespace, c.Name, s.Role, s.Reason)
		for desc, value := range map[*prometheus.Desc]int64{m.term: s.Term, m.lag: s.LagSeconds, m.delay: int64(s.Delay.Seconds()), m.missing: s.Missing} {
			if value >= 0 {
				out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(value), c.Namespace, c.Name)
			}
		}
	}
}
