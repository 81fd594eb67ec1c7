// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

func TestReconcileFailureAndCertificateExpiryAreExported(t *testing.T) {
	t.Parallel()
	e, registry := newEnv(t, 1), prometheus.NewRegistry()
	var err error
	e.r.Metrics, err = metrics.New(registry)
	e.must(err)
	gauge := func(name string) float64 {
		t.Helper()
		families, err := registry.Gather()
		e.must(err)
		for _, family := range families {
			if family.GetName() == "mysql_operator_cluster_"+name {
				return family.GetMetric()[0].GetGauge().GetValue()
			}
		}
		t.Fatalf("%s is not exported", name)
		return 0
	}
	e.create(e.cluster(1))
	e.mustSettle()
	const day = 24 * time.Hour
	if left := time.Unix(int64(gauge("certificate_expiry_timestamp_seconds")), 0).Sub(e.clock.Now()); left < 89*day || left > 90*day {
		t.Errorf("the certificates expire in %s, want 90 days", left)
	}
	if got := gauge("reconcile_failing"); got != 0 {
		t.Errorf("reconcile_failing of a healthy cluster = %g, want 0", got)
	}
	e.corruptCA()
	_ = e.reconcile() // a step that waits may hide the error
	if got := gauge("reconcile_failing"); got != 1 {
		t.Errorf("reconcile_failing with an unreadable CA = %g, want 1", got)
	}
}
