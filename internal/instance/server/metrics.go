// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net/http"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// PathMetrics is where the metrics are served.
const PathMetrics = "/metrics"

// Usage holds the metric values that are not part of the snapshot.
type Usage struct {
	Restarts           int
	DiskSize, DiskFree int64
	// DiskWrite is how long the last probe file took to write and sync, or 0 if unknown.
	DiskWrite time.Duration
	// Watched is true while an operator is connected.
	Watched bool
}

// Metrics returns the metrics handler, which reads the latest snapshot at each scrape. An extra collector that fails or
// panics is logged and does not fail the scrape.
func Metrics(hub *Hub, usage func() Usage, log logr.Logger, extra ...prometheus.Collector) http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		Collector(hub, usage),
	)
	for _, c := range extra {
		registry.MustRegister(recoveringCollector{Collector: c, log: log})
	}
	options := promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError, ErrorLog: scrapeLog{log}}
	mux := http.NewServeMux()
	mux.Handle("GET "+PathMetrics, promhttp.HandlerFor(registry, options))
	return mux
}

// Collector returns the instance's own metrics.
func Collector(hub *Hub, usage func() Usage) prometheus.Collector {
	return &collector{hub: hub, usage: usage, values: values()}
}

// value is one metric without labels.
type value struct {
	desc *prometheus.Desc
	kind prometheus.ValueType
	// read returns the value. ok is false while it is unknown, and the metric is then omitted.
	read func(*wire.Snapshot, Usage) (v float64, ok bool)
}

type collector struct {
	hub    *Hub
	usage  func() Usage
	values []value
}

// Describe implements prometheus.Collector.
func (c *collector) Describe(out chan<- *prometheus.Desc) {
	for _, v := range c.values {
		out <- v.desc
	}
	out <- stateDesc()
	out <- roleDesc()
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(out chan<- prometheus.Metric) {
	s, _ := c.hub.Latest()
	usage := c.usage()
	for _, v := range c.values {
		if x, ok := v.read(s, usage); ok {
			out <- prometheus.MustNewConstMetric(v.desc, v.kind, x)
		}
	}
	out <- prometheus.MustNewConstMetric(stateDesc(), prometheus.GaugeValue, 1, s.GetState().String()[len("STATE_"):])
	out <- prometheus.MustNewConstMetric(roleDesc(), prometheus.GaugeValue, 1, s.GetMarker().GetRole().String()[len("ROLE_"):])
}

func stateDesc() *prometheus.Desc {
	return prometheus.NewDesc("mysql_instance_state", "The state of the instance, as a label.", []string{"state"}, nil)
}

func roleDesc() *prometheus.Desc {
	return prometheus.NewDesc("mysql_instance_role", "The role assigned to the instance, as a label.", []string{"role"}, nil)
}

func values() []value {
	return []value{
		gauge("up", "Whether mysqld is responding.", func(s *wire.Snapshot, _ Usage) (float64, bool) { return number(s.GetServer() != nil), true }),
		gauge("ready", "Whether the instance is ready.", func(s *wire.Snapshot, _ Usage) (float64, bool) { return number(s.GetReady()), true }),
		gauge("watched", "Whether an operator is connected to the instance.", func(_ *wire.Snapshot, u Usage) (float64, bool) { return number(u.Watched), true }),
		gauge("open", "Whether the instance is a primary that accepts client connections and writes.", onServer(func(s *wire.Server) float64 { return number(s.GetOpen() && !s.GetReadOnly()) })),
		gauge("following", "Whether the instance is an open primary that follows another server instead of accepting writes.",
			func(s *wire.Snapshot, _ Usage) (float64, bool) {
				return number(s.GetServer().GetOpen() && s.GetMarker().GetFollowing()), s.GetServer() != nil
			}),
		gauge("hung", "Whether mysqld makes no progress, for example because its volume is full.",
			func(s *wire.Snapshot, _ Usage) (float64, bool) { return number(s.GetHang() != nil), true }),
		gauge("epoch", "The highest epoch that the instance has accepted.", func(s *wire.Snapshot, _ Usage) (float64, bool) {
			return float64(s.GetMarker().GetEpoch()), s.GetMarker() != nil
		}),
		gauge("revision", "The revision of the last accepted command.", func(s *wire.Snapshot, _ Usage) (float64, bool) {
			return float64(s.GetMarker().GetRevision()), s.GetMarker() != nil
		}),
		gauge("gtid_executed_transactions", "Number of executed transactions.", onSets(func(g *wire.GTIDs) string { return g.GetExecuted() })),
		gauge("gtid_received_transactions", "Number of transactions received by the replication channel.",
			onSets(func(g *wire.GTIDs) string { return g.GetReceived() })),
		gauge("gtid_unapplied_transactions", "Number of transactions that the replica has received but not applied.", unapplied),
		gauge("semisync_clients", "Number of connected semi-sync replicas.", onServer(func(s *wire.Server) float64 { return float64(s.GetClients()) })),
		gauge("semisync_waits_for", "Number of acknowledgements that each commit waits for.", onServer(waitsFor)),
		gauge("semisync_waiting_commits", "Number of commits that are waiting for an acknowledgement.",
			onServer(func(s *wire.Server) float64 { return float64(s.GetWaitSessions()) })),
		gauge("semisync_acknowledging", "Whether this replica sends semi-sync acknowledgements.", onServer(func(s *wire.Server) float64 { return number(s.GetReplicaStatus()) })),
		gauge("replication_lag_seconds", "Replication lag of the applier.", func(s *wire.Snapshot, _ Usage) (float64, bool) {
			lag := s.GetServer().GetLagMilliseconds()
			return float64(lag) / 1000, s.GetServer() != nil && lag >= 0
		}),
		gauge("catch_up_seconds", "Estimated time that the replica needs to apply what it has received.", catchUp),
		gauge("clone_received_bytes", "Bytes received by the clone in progress.", func(s *wire.Snapshot, _ Usage) (float64, bool) {
			return float64(s.GetClone().GetBytes()), s.GetClone() != nil
		}),
		gauge("lending", "Whether the instance is acting as a clone donor.", func(s *wire.Snapshot, _ Usage) (float64, bool) { return number(s.GetLending()), true }),
		gauge("disk_size_bytes", "Size of the data volume.", func(_ *wire.Snapshot, u Usage) (float64, bool) { return float64(u.DiskSize), u.DiskSize > 0 }),
		gauge("disk_free_bytes", "Free space on the data volume.", func(_ *wire.Snapshot, u Usage) (float64, bool) { return float64(u.DiskFree), u.DiskSize > 0 }),
		gauge("disk_write_seconds", "Time to write and sync a small file on the data volume. A commit needs two syncs.",
			func(_ *wire.Snapshot, u Usage) (float64, bool) { return u.DiskWrite.Seconds(), u.DiskWrite > 0 }),
		{
			desc: prometheus.NewDesc("mysql_instance_mysqld_ends_total", "Number of unexpected mysqld exits.", nil, nil),
			kind: prometheus.CounterValue,
			read: func(_ *wire.Snapshot, u Usage) (float64, bool) { return float64(u.Restarts), true },
		},
	}
}

func gauge(name, help string, read func(*wire.Snapshot, Usage) (float64, bool)) value {
	return value{desc: prometheus.NewDesc("mysql_instance_"+name, help, nil, nil), kind: prometheus.GaugeValue, read: read}
}

func onServer(f func(*wire.Server) float64) func(*wire.Snapshot, Usage) (float64, bool) {
	return func(s *wire.Snapshot, _ Usage) (float64, bool) { return f(s.GetServer()), s.GetServer() != nil }
}

func onSets(f func(*wire.GTIDs) string) func(*wire.Snapshot, Usage) (float64, bool) {
	return func(s *wire.Snapshot, _ Usage) (float64, bool) {
		if s.GetGtid() == nil {
			return 0, false
		}
		set, err := gtid.Parse(f(s.GetGtid()))
		return float64(set.Count()), err == nil
	}
}

// unapplied is unknown while mysqld is stopped, because the scan of the logs does not show what was applied.
func unapplied(s *wire.Snapshot, _ Usage) (float64, bool) {
	received, errReceived := gtid.Parse(s.GetGtid().GetReceived())
	executed, errExecuted := gtid.Parse(s.GetGtid().GetExecuted())
	return float64(received.Subtract(executed).Count()), s.GetGtid() != nil && !s.GetOffline() && errReceived == nil && errExecuted == nil
}

func catchUp(s *wire.Snapshot, _ Usage) (float64, bool) {
	return s.GetCatchUp().Time().Seconds(), s.GetCatchUp() != nil && s.GetMarker().GetRole() == wire.Role_ROLE_REPLICA
}

func waitsFor(s *wire.Server) float64 {
	if !s.GetSourceEnabled() {
		return 0
	}
	return float64(s.GetWaitFor())
}

func number(b bool) float64 { return map[bool]float64{true: 1}[b] }
