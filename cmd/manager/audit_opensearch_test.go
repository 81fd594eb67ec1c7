// SPDX-License-Identifier: Apache-2.0

//go:build opensearch

package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	controllermetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/testing/opensearch"
)

// metric returns the sum of a counter's or a gauge's series.
func metric(t *testing.T, name string) (sum float64) {
	t.Helper()
	families, err := controllermetrics.Registry.Gather()
	gomega.NewWithT(t).Expect(err).To(gomega.Succeed())
	for _, family := range families {
		if family.GetName() == "mysql_operator_"+name {
			for _, m := range family.GetMetric() {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
			return sum
		}
	}
	t.Fatalf("there is no metric %s", name)
	return 0
}

func probeText(address, path string) (string, error) {
	response, err := http.Get("http://" + address + path)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	return string(text), err
}

// startAuditedOperator runs the whole operator with its webhooks until the test ends.
func startAuditedOperator(t *testing.T, sink string) {
	t.Helper()
	g := gomega.NewWithT(t)
	port, config := installOperator(t, server.Client(t))
	probes := fmt.Sprint("127.0.0.1:", freePort(t))
	options, err := parseOperatorOptions([]string{
		"--operator-image=operator:test", "--health-probe-bind-address=" + probes, fmt.Sprint("--webhook-port=", port), "--audit-sink-url=" + sink,
	}, func(name string) string { return map[string]string{"POD_NAMESPACE": naming.OperatorNamespace}[name] })
	g.Expect(err).To(gomega.Succeed())
	ended := make(chan error, 1)
	go func() { ended <- startOperator(t.Context(), config, options) }()
	t.Cleanup(func() { g.Expect(<-ended).To(gomega.Succeed()) })
	g.Eventually(probeText, 2*time.Minute).WithArguments(probes, "/readyz?verbose").Should(gomega.ContainSubstring("[+]caches ok\n[+]webhooks ok"))
	g.Expect(probeText(probes, "/healthz?verbose")).To(gomega.ContainSubstring("[+]ping ok"))
}

// TestAuditSurvivesOpenSearchOutage runs with `make test-audit`.
func TestAuditSurvivesOpenSearchOutage(t *testing.T) {
	g := gomega.NewWithT(t)
	search := opensearch.New(t)
	search.Start(t)
	startAuditedOperator(t, search.URL)
	alice, namespace := clientOf(t, "alice", nil), server.Namespace(t)
	g.Eventually(func() ([]audit.Record, error) {
		probe := newCluster(namespace, "")
		probe.GenerateName = "probe-"
		g.Expect(clientOf(t, "probe", nil).Create(t.Context(), probe)).To(gomega.Succeed())
		return opensearch.Search[audit.Record](t.Context(), search, audit.DefaultIndex, "user:probe")
	}, 2*time.Minute, 3*time.Second).ShouldNot(gomega.BeEmpty(), "the API server calls the webhook once it trusts it")

	cluster := newCluster(namespace, "db")
	cluster.Annotations = map[string]string{naming.AnnotationPaused: "true"} // fewer status writes to conflict with
	g.Expect(alice.Create(t.Context(), cluster)).To(gomega.Succeed())
	changes := 0
	// change alternates between 5 and 3 replicas for a while, and returns the median duration of a request.
	change := func(duration time.Duration) time.Duration {
		var took []time.Duration
		ctx, cancel := context.WithTimeout(t.Context(), duration)
		defer cancel()
		wait.UntilWithContext(ctx, func(ctx context.Context) {
			patch := fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, 5-changes%2*2)
			began := time.Now()
			g.Expect(alice.Patch(context.WithoutCancel(ctx), cluster, client.RawPatch(types.MergePatchType, patch))).To(gomega.Succeed())
			took, changes = append(took, time.Since(began)), changes+1
		}, 500*time.Millisecond)
		slices.Sort(took)
		t.Logf("%d requests: median %s, slowest %s", len(took), took[len(took)/2], took[len(took)-1])
		return took[len(took)/2]
	}
	before := change(15 * time.Second)
	search.Stop(t)
	during := change(time.Minute)
	g.Expect(during).To(gomega.BeNumerically("<", 2*before+50*time.Millisecond), "admission slowed down")
	g.Expect(metric(t, "audit_queue_length")).To(gomega.BeNumerically(">", 20))
	search.Start(t)
	change(3 * time.Second)

	var want []int64
	for generation := range changes + 1 {
		want = append(want, int64(generation+1))
	}
	generations := func(query string) (out []int64, err error) {
		records, err := opensearch.Search[audit.Record](t.Context(), search, audit.DefaultIndex, "name:db AND "+query)
		times := map[time.Time]bool{}
		for _, r := range records {
			g.Expect(times).NotTo(gomega.HaveKey(r.Time), "a record is stored twice")
			// After a conflict with a status write the API server admits a request again, which is a record of its own.
			if times[r.Time] = true; r.Stage == audit.StageStored || !slices.Contains(out, r.Generation) {
				out = append(out, r.Generation)
			}
		}
		slices.Sort(out)
		return out, err
	}
	g.Eventually(generations, 2*time.Minute, time.Second).WithArguments("stage:Stored").Should(gomega.Equal(want))
	g.Eventually(generations, time.Minute, time.Second).WithArguments("stage:Requested AND user:alice").Should(gomega.Equal(want))
	g.Eventually(func() float64 { return metric(t, "audit_queue_length") }, time.Minute).Should(gomega.BeZero())
	g.Expect(metric(t, "audit_records_lost_total")).To(gomega.BeZero())
	g.Expect(metric(t, "scale_ins_total")).To(gomega.BeNumerically("==", changes/2))
	t.Logf("each of %d generations has its Requested record and one Stored record", len(want))
}
