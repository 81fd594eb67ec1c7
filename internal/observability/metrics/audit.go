// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"fmt"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
)

// Change is a kind of change that is counted for each cluster.
type Change string

// The counted changes. Each value is the name of its metric.
const (
	VersionChange  Change = "version_changes_total"
	ScaleIn        Change = "scale_ins_total"
	BackupDeletion Change = "backup_deletions_total"
)

// Audit holds the metrics of the audit trail.
type Audit struct {
	lost    *prometheus.CounterVec
	queue   prometheus.Gauge
	changes map[Change]*prometheus.CounterVec

	mu    sync.Mutex
	known map[Cluster]bool
}

// NewAudit creates and registers the metrics. The counters of the given reasons for a lost record start at 0, because
// increase() would not show the first increment of a new series.
func NewAudit(registry prometheus.Registerer, reasons ...string) (*Audit, error) {
	m := &Audit{
		lost: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "audit_records_lost_total", Help: "Number of audit records that the sink did not store, by reason.",
		}, []string{"reason"}),
		queue: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: prefix + "audit_queue_length", Help: "Number of audit records that wait for the sink.",
		}),
		changes: map[Change]*prometheus.CounterVec{},
		known:   map[Cluster]bool{},
	}
	counter := func(change Change, help string) prometheus.Collector {
		opts := prometheus.CounterOpts{Name: prefix + string(change), Help: help}
		m.changes[change] = prometheus.NewCounterVec(opts, []string{"namespace", "cluster"})
		return m.changes[change]
	}
	for _, c := range []prometheus.Collector{
		m.lost, m.queue,
		counter(VersionChange, "Number of changes of spec.version or spec.image."),
		counter(ScaleIn, "Number of changes that reduced spec.replicas or spec.readReplicas."),
		counter(BackupDeletion, "Number of deleted MySQLBackups of the cluster."),
	} {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("register audit metric: %w", err)
		}
	}
	for _, reason := range reasons {
		m.lost.WithLabelValues(reason)
	}
	return m, nil
}

// RecordLost counts a record that the sink will never have.
func (m *Audit) RecordLost(reason string) { m.lost.WithLabelValues(reason).Inc() }

// SetQueueLength sets the number of waiting records.
func (m *Audit) SetQueueLength(length int) { m.queue.Set(float64(length)) }

// Track creates the counters of a cluster at 0.
func (m *Audit) Track(c Cluster) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.known[c] = true
	for _, counter := range m.changes {
		counter.WithLabelValues(c.Namespace, c.Name)
	}
}

// Count counts a change of a tracked cluster. For any other cluster, nothing would ever remove the series.
func (m *Audit) Count(c Cluster, change Change) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.known[c] {
		m.changes[change].WithLabelValues(c.Namespace, c.Name).Inc()
	}
}

// Forget removes the series of a deleted cluster.
func (m *Audit) Forget(c Cluster) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.known, c)
	for _, counter := range m.changes {
		counter.DeleteLabelValues(c.Namespace, c.Name)
	}
}
