// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const prefix = "mysql_operator_"

// Cluster holds the label values that identify a cluster.
type Cluster struct{ Namespace, Name string }

// Operator holds the operator's metrics.
type Operator struct {
	reconciles     *prometheus.CounterVec
	duration       prometheus.Histogram
	requests       *prometheus.HistogramVec
	decisions      *prometheus.CounterVec
	orders         *prometheus.CounterVec
	primaryChanges *prometheus.CounterVec
	epoch          *prometheus.GaugeVec
	inSync         *prometheus.GaugeVec
	instances      *prometheus.GaugeVec
	failing        *prometheus.GaugeVec
	expiry         *prometheus.GaugeVec
	routers        *prometheus.GaugeVec
}

// New creates and registers the metrics.
func New(registry prometheus.Registerer) (*Operator, error) {
	byCluster := []string{"namespace", "cluster"}
	m := &Operator{
		reconciles: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "reconciles_total", Help: "Number of cluster reconciles, by outcome.",
		}, []string{"outcome"}),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: prefix + "reconcile_duration_seconds", Help: "Duration of a cluster reconcile.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 16), // 1 ms to 33 s
		}),
		requests: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: prefix + "reconcile_api_requests", Help: "Number of API server requests per reconcile.",
			Buckets: []float64{0, 1, 2, 3, 5, 8, 13, 21, 34, 55},
		}, []string{"kind"}),
		decisions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "decisions_total", Help: "Number of decisions that stored a new HA state or sent commands, by reason.",
		}, []string{"reason"}),
		orders: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "orders_total", Help: "Number of commands sent to instances, by kind and result.",
		}, []string{"kind", "result"}),
		primaryChanges: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "primary_changes_total", Help: "Number of primary changes (failovers and switchovers).",
		}, byCluster),
		epoch: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: prefix + "cluster_epoch", Help: "Current HA epoch. It increases each time the primary may change.",
		}, byCluster),
		inSync: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: prefix + "cluster_in_sync_instances", Help: "Number of instances in the in-sync set, which hold every acknowledged write.",
		}, byCluster),
		instances: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: prefix + "cluster_ready_instances", Help: "Number of Ready instances.",
		}, byCluster),
		failing: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: prefix + "cluster_reconcile_failing", Help: "Whether the last reconcile of the cluster had an error.",
		}, byCluster),
		routers: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: prefix + "router_ready_pods", Help: "Number of available router pods. Omitted without a router and during hibernation.",
		}, byCluster),
		expiry: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: prefix + "cluster_certificate_expiry_timestamp_seconds", Help: "When the first certificate of an instance expires, including the one from spec.tls.secretRef.",
		}, byCluster),
	}
	for _, c := range []prometheus.Collector{
		m.reconciles, m.duration, m.requests, m.decisions, m.orders, m.primaryChanges, m.epoch, m.inSync, m.instances,
		m.failing, m.expiry, m.routers,
	} {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("register metric: %w", err)
		}
	}
	return m, nil
}

// Reconcile describes one reconcile.
type Reconcile struct {
	Outcome       string
	Duration      time.Duration
	Reads, Writes int64
}

// Reconciled records one reconcile.
func (m *Operator) Reconciled(r Reconcile) {
	m.reconciles.WithLabelValues(r.Outcome).Inc()
	m.duration.Observe(r.Duration.Seconds())
	m.requests.WithLabelValues("read").Observe(float64(r.Reads))
	m.requests.WithLabelValues("write").Observe(float64(r.Writes))
}

// Decided records a decision that was acted on.
func (m *Operator) Decided(reason string) { m.decisions.WithLabelValues(reason).Inc() }

// Ordered records an order. err is nil if the instance accepted it.
func (m *Operator) Ordered(kind string, err error) {
	result := "accepted"
	if err != nil {
		result = "refused"
	}
	m.orders.WithLabelValues(kind, result).Inc()
}

// PrimaryChanged records a change of a cluster's primary.
func (m *Operator) PrimaryChanged(c Cluster) {
	m.primaryChanges.WithLabelValues(c.Namespace, c.Name).Inc()
}

// State holds the gauge values of a cluster.
type State struct {
	Epoch         int64
	InSync, Ready int
}

// Observe sets the gauges of a cluster.
func (m *Operator) Observe(c Cluster, s State) {
	m.epoch.WithLabelValues(c.Namespace, c.Name).Set(float64(s.Epoch))
	m.inSync.WithLabelValues(c.Namespace, c.Name).Set(float64(s.InSync))
	m.instances.WithLabelValues(c.Namespace, c.Name).Set(float64(s.Ready))
}

// ObserveFailing records whether the last reconcile of a cluster had an error (1) or not (0).
func (m *Operator) ObserveFailing(c Cluster, failing float64) {
	m.failing.WithLabelValues(c.Namespace, c.Name).Set(failing)
}

// ObserveCertificateExpiry records when the first certificate of a cluster expires.
func (m *Operator) ObserveCertificateExpiry(c Cluster, at time.Time) {
	m.expiry.WithLabelValues(c.Namespace, c.Name).Set(float64(at.Unix()))
}

// ObserveRouter records the available pods of a cluster's router.
func (m *Operator) ObserveRouter(c Cluster, ready int32) {
	m.routers.WithLabelValues(c.Namespace, c.Name).Set(float64(ready))
}

// ForgetRouter removes the series of a cluster that should have no router pods.
func (m *Operator) ForgetRouter(c Cluster) { m.routers.DeleteLabelValues(c.Namespace, c.Name) }

// Forget removes the series of a deleted cluster.
func (m *Operator) Forget(c Cluster) {
	labels := prometheus.Labels{"namespace": c.Namespace, "cluster": c.Name}
	m.primaryChanges.Delete(labels)
	m.epoch.Delete(labels)
	m.inSync.Delete(labels)
	m.instances.Delete(labels)
	m.failing.Delete(labels)
	m.expiry.Delete(labels)
}
