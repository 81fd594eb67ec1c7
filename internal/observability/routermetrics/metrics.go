// SPDX-License-Identifier: Apache-2.0

package routermetrics

import (
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Metrics holds the metrics of one router pod. It is safe for concurrent use.
type Metrics struct {
	registry *prometheus.Registry
}

// New returns the metrics of a router that accepts maxSessions sessions on both ports together.
func New(maxSessions int) *Metrics {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	promauto.With(registry).NewGauge(prometheus.GaugeOpts{
		Name: "mysql_router_max_sessions",
		Help: "Sessions that the router pod accepts on both ports together.",
	}).Set(float64(maxSessions))
	return &Metrics{registry: registry}
}

// Handler serves the metrics.
func (m *Metrics) Handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{})
}

// Port records what happens to the sessions of one port.
type Port struct {
	moved  prometheus.Counter
	closed *prometheus.CounterVec
	waited prometheus.Histogram
}

// Port registers the port "writes" or "reads", and panics if it is registered already. Each scrape calls sessions and
// targets, so they must be safe for concurrent use.
func (m *Metrics) Port(name string, causes []string, sessions, targets func() int) Port {
	with := promauto.With(prometheus.WrapRegistererWith(prometheus.Labels{"port": name}, m.registry))
	with.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "mysql_router_sessions",
		Help: "Open sessions of clients. The port is writes or reads.",
	}, func() float64 { return float64(sessions()) })
	with.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "mysql_router_targets",
		Help: "Instances that get new sessions.",
	}, func() float64 { return float64(targets()) })
	p := Port{
		moved: with.NewCounter(prometheus.CounterOpts{
			Name: "mysql_router_moved_sessions_total",
			Help: "Sessions that the router moved to another instance.",
		}),
		closed: with.NewCounterVec(prometheus.CounterOpts{
			Name: "mysql_router_closed_sessions_total",
			Help: "Sessions that the router closed instead of moving them.",
		}, []string{"cause"}),
		waited: with.NewHistogram(prometheus.HistogramOpts{
			Name:    "mysql_router_wait_seconds",
			Help:    "How long a login, or a command of a session that is being moved, waited for an instance.",
			Buckets: []float64{.01, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60},
		}),
	}
	// Without a series at zero, increase() would miss the first sessions that are closed for a cause.
	for _, cause := range causes {
		p.closed.WithLabelValues(cause)
	}
	return p
}

// Moved counts a session that moved to another instance.
func (p Port) Moved() { p.moved.Inc() }

// Closed counts a session that the router closed instead of moving it.
func (p Port) Closed(cause string) { p.closed.WithLabelValues(cause).Inc() }

// Waited records how long a login or a command waited for an instance.
func (p Port) Waited(d time.Duration) { p.waited.Observe(d.Seconds()) }
