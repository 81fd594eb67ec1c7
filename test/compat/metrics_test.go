// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// The metrics page has only what the collectors declare. This test checks the types and labels that a scrape returns.
func TestServedMetricsKeepTheirTypesAndLabels(t *testing.T) {
	registry := prometheus.NewRegistry()
	operator, err := metrics.New(registry)
	if err != nil {
		t.Fatal(err)
	}
	cluster := metrics.Cluster{Namespace: "shop", Name: "db"}
	operator.Reconciled(metrics.Reconcile{Outcome: "done"})
	operator.Decided("PrimaryOpen")
	operator.Ordered("role", nil)
	operator.PrimaryChanged(cluster)
	operator.Observe(cluster, metrics.State{Epoch: 1, InSync: 3, Ready: 3})
	hub := server.NewHub(&wire.Snapshot{Marker: &wire.Marker{}, Server: &wire.Server{}, Clone: &wire.CloneProgress{}, Gtid: &wire.GTIDs{}})
	registry.MustRegister(server.Collector(hub, func() server.Usage { return server.Usage{DiskSize: 1, DiskWrite: time.Millisecond} }))

	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	record, checked := recordOf(t, "0.5.0"), 0
	for _, family := range families {
		var labels []string
		for _, label := range family.GetMetric()[0].GetLabel() {
			labels = append(labels, label.GetName())
		}
		served := MetricFact(family.GetName(), strings.ToLower(family.GetType().String()), labels)
		for _, fact := range record.WithPrefix("metric " + family.GetName() + " ") {
			checked++
			if served != fact {
				t.Errorf("served %q, want %q", served, fact)
			}
		}
	}
	if checked == 0 {
		t.Error("no recorded metric is served")
	}
}
