// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// disruption collects the measurements of one operation under load.
type disruption struct {
	name         string
	gaps, totals []time.Duration
}

// measure runs the operation while a client writes to host, and verifies every acknowledged write.
func (d *disruption) measure(t *testing.T, from framework.Container, host string, operation func()) {
	t.Helper()
	load, err := env.Load(t.Context(), from, "-host", host, "-pause", thinkTime)
	must(t, err)
	must(t, load.Flows(t.Context()))
	begin := time.Now()
	operation()
	d.totals = append(d.totals, time.Since(begin))
	must(t, load.Flows(t.Context()))
	got, err := load.Report(t.Context())
	must(t, err)
	if err := got.Check(); err != nil {
		t.Errorf("%s: %v", d.name, err)
	}
	d.gaps = append(d.gaps, time.Duration(got.GapMilliseconds)*time.Millisecond)
}

func (d *disruption) row() string {
	return fmt.Sprintf("| %s | %s | %s | %s |", d.name, ledger.Percentile(d.gaps, 50), slices.Max(d.gaps),
		ledger.Percentile(d.totals, 50).Round(100*time.Millisecond))
}

// TestRollout prints the longest write gap and the total time of a rolling restart of three instances. The baseline is
// a requested switchover. The soak is set to zero, because it only adds its length to the total.
func TestRollout(t *testing.T) {
	ns := namespace(t)
	ours := keelson{cluster(t, ns, "ours", 3, func(s *mysqlv1.MySQLClusterSpec) { s.UpdateStrategy.Soak = &metav1.Duration{} })}
	ourClient, err := env.Run(t.Context(), env.Application(ns, "client-of-ours", ours.secret()))
	must(t, err)

	rolling, switchover := &disruption{name: "MySQLCluster, rolling update"}, &disruption{name: "MySQLCluster, requested switchover"}
	for run := range runs {
		rolling.measure(t, ourClient, ours.hosts(), func() { rollCluster(t, ours, run) })
		switchover.measure(t, ourClient, ours.hosts(), func() { switchOver(t, ours) })
	}
	ratio := ledger.Percentile(rolling.gaps, 50).Seconds() / ledger.Percentile(switchover.gaps, 50).Seconds()
	fmt.Println(strings.Join([]string{
		title(t, "Rolling restart of three instances"),
		"| | longest write gap, median | maximum | total time, median |", "|---|---|---|---|",
		rolling.row(), switchover.row(),
		fmt.Sprintf("\nThe median gap of the rolling update is %.2f times that of the switchover (target: 1.2 at most).", ratio),
	}, "\n"))
}

// rollCluster changes a pod annotation and waits until all instances have it.
func rollCluster(t *testing.T, k keelson, run int) {
	t.Helper()
	patch := fmt.Appendf(nil, `{"spec":{"podTemplate":{"annotations":{"run":"%d"}}}}`, run)
	must(t, env.Patch(t.Context(), k.DeepCopy(), client.RawPatch(types.MergePatchType, patch)))
	eventually(t, func() error {
		now, err := env.Read(t.Context(), k.MySQLCluster)
		if err != nil {
			return err
		}
		if now.Status.ObservedGeneration != now.Generation {
			return fmt.Errorf("generation %d has not been observed", now.Generation)
		}
		return framework.Is(now, mysqlv1.ConditionUpToDate, metav1.ConditionTrue, "")
	})
}

func switchOver(t *testing.T, k keelson) {
	t.Helper()
	old, err := k.primary(t.Context(), framework.Container{})
	must(t, err)
	must(t, k.promote(t.Context(), another(old)))
	eventually(t, func() error {
		if _, err := k.primary(t.Context(), old); err != nil {
			return err
		}
		return k.healthy(t.Context())
	})
}
