// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// VerificationState is what the metrics of a cluster's comparison show.
type VerificationState struct {
	// Verified is status.verification.verifiedTime, or zero.
	Verified  time.Time
	Differing int
}

// Verification holds the metrics of the comparison of replicas.
type Verification struct {
	states[Cluster, VerificationState]

	verified, differing *prometheus.Desc
}

// NewVerification creates the metrics and registers them.
func NewVerification(registry prometheus.Registerer) (*Verification, error) {
	m := &Verification{}
	m.verified = m.declare("replicas_verified_timestamp_seconds", "Start of the last complete pass in which every replica had the primary's data. It is omitted before the first.")
	m.differing = m.declare("replicas_differing", "Number of replicas whose rows, definitions or accounts differ from the primary's.")
	return m, registry.Register(m)
}

// Collect implements prometheus.Collector.
func (m *Verification) Collect(out chan<- prometheus.Metric) {
	for c, s := range m.all() {
		out <- prometheus.MustNewConstMetric(m.differing, prometheus.GaugeValue, float64(s.Differing), c.Namespace, c.Name)
		if !s.Verified.IsZero() {
			out <- prometheus.MustNewConstMetric(m.verified, prometheus.GaugeValue, float64(s.Verified.Unix()), c.Namespace, c.Name)
		}
	}
}
