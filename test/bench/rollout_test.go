// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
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

// TestRollout prints the longest write gap and the total time of a rolling restart of three instances. The baselines
// are a requested switchover, and the StatefulSet controller's rolling update of plain semi-synchronous servers. The
// soak is set to zero, because it only adds its length to the total.
func TestRollout(t *testing.T) {
	ns := namespace(t)
	ours := keelson{cluster(t, ns, "ours", 3, func(s *mysqlv1.MySQLClusterSpec) { s.UpdateStrategy.Soak = &metav1.Duration{} })}
	theirs := restartableSemiSync(t, ns)
	ourClient, err := env.Run(t.Context(), env.Application(ns, "client-of-ours", ours.secret()))
	must(t, err)
	theirClient, err := env.Run(t.Context(), env.Application(ns, "client-of-plain", theirs.name))
	must(t, err)

	rolling, switchover := &disruption{name: "MySQLCluster, rolling update"}, &disruption{name: "MySQLCluster, requested switchover"}
	baseline := &disruption{name: "plain StatefulSet, rolling update"}
	for run := range runs {
		rolling.measure(t, ourClient, ours.hosts(), func() { rollCluster(t, ours, run) })
		switchover.measure(t, ourClient, ours.hosts(), func() { switchOver(t, ours) })
		baseline.measure(t, theirClient, theirs.host(0), func() { rollStatefulSet(t, theirs, run) })
	}
	ratio := ledger.Percentile(rolling.gaps, 50).Seconds() / ledger.Percentile(switchover.gaps, 50).Seconds()
	fmt.Println(strings.Join([]string{
		title(t, "Rolling restart of three instances"),
		"| | longest write gap, median | maximum | total time, median |", "|---|---|---|---|",
		rolling.row(), switchover.row(), baseline.row(),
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

// restartableSemiSync starts plain servers that resume their roles after a restart and stop cleanly on SIGTERM. The
// shell of plainServers ignores that signal, which would add the whole grace period to each restart.
func restartableSemiSync(t *testing.T, ns string) plain {
	t.Helper()
	p := semiSync(t, ns)
	for n := range 3 {
		statement := "SET PERSIST super_read_only = ON"
		if n == 0 {
			statement = "SET PERSIST rpl_semi_sync_source_enabled = ON"
		} else {
			// With the default of a minute, commits would wait that long for the replicas to return to a restarted source.
			statement += "; STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 86400; START REPLICA"
		}
		_, err := p.sql(t.Context(), p.server(n), statement)
		must(t, err)
	}
	set := &appsv1.StatefulSet{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: p.name}, set))
	changed := set.DeepCopy()
	script := &changed.Spec.Template.Spec.Containers[0].Command[2]
	// With --no-defaults, mysqld would ignore the persisted variables.
	*script = strings.NewReplacer("while true; do mysqld --no-defaults", "exec mysqld --defaults-file=/dev/null", "; sleep 1; done", "").Replace(*script)
	must(t, env.Patch(t.Context(), changed, client.MergeFrom(set)))
	awaitStatefulSet(t, p)
	return p
}

// rollStatefulSet changes a pod annotation, as `kubectl rollout restart` does, and waits for the new pods.
func rollStatefulSet(t *testing.T, p plain, run int) {
	t.Helper()
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: p.ns, Name: p.name}}
	patch := fmt.Appendf(nil, `{"spec":{"template":{"metadata":{"annotations":{"run":"%d"}}}}}`, run)
	must(t, env.Patch(t.Context(), set, client.RawPatch(types.MergePatchType, patch)))
	awaitStatefulSet(t, p)
}

func awaitStatefulSet(t *testing.T, p plain) {
	t.Helper()
	eventually(t, func() error {
		set := &appsv1.StatefulSet{}
		if err := env.Get(t.Context(), client.ObjectKey{Namespace: p.ns, Name: p.name}, set); err != nil {
			return err
		}
		if s := set.Status; s.ObservedGeneration != set.Generation || s.CurrentRevision != s.UpdateRevision || s.ReadyReplicas < 3 {
			return fmt.Errorf("%d pods are updated and %d are Ready", s.UpdatedReplicas, s.ReadyReplicas)
		}
		return nil
	})
}
