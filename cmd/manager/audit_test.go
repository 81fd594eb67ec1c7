// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/onsi/gomega"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
)

func TestAuditWebhookRecordsRequests(t *testing.T) {
	g := gomega.NewWithT(t)
	var mu sync.Mutex
	seen := map[string]bool{}
	defer startAuditedWebhooks(t, server.Client(t), &audit.Recorder{Clock: clock.RealClock{}, Send: func(r audit.Record) {
		mu.Lock()
		defer mu.Unlock()
		seen[fmt.Sprintf("%s %s %s/%s %s of %s: %d to %d", r.User, r.Operation, r.Kind, r.Subresource, r.Name, r.Cluster,
			ptr.Deref(r.Old.Replicas, 0), ptr.Deref(r.New.Replicas, 0))] = true
	}})()
	// The webhook fails open, so a request that it missed, at startup or under load, is repeated.
	records := func(want string, request func()) {
		t.Helper()
		g.Eventually(func() bool {
			request()
			mu.Lock()
			defer mu.Unlock()
			return seen[want]
		}, time.Minute, 100*time.Millisecond).Should(gomega.BeTrue(), func() string { return fmt.Sprint(want, " is not in ", seen) })
	}
	alice, ctx, namespace := clientOf(t, "alice", nil), t.Context(), server.Namespace(t)
	cluster := func() *mysqlv1.MySQLCluster {
		c := newCluster(namespace, "db")
		c.Finalizers = nil
		return c
	}
	life := func(object client.Object, use func()) {
		g.Expect(alice.Create(ctx, object)).To(gomega.Succeed())
		use()
		g.Expect(alice.DeleteAllOf(ctx, object, client.InNamespace(namespace))).To(gomega.Succeed())
	}
	scale := func() {
		patch := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":5}}`))
		scaled := &autoscalingv1.Scale{}
		g.Expect(alice.SubResource("scale").Patch(ctx, cluster(), patch, client.WithSubResourceBody(scaled))).To(gomega.Succeed())
		// Without the version, the API server may first apply the patch to its cached object, which has three replicas.
		empty := fmt.Appendf(nil, `{"metadata":{"resourceVersion":%q},"spec":{"replicas":5}}`, scaled.ResourceVersion)
		g.Expect(alice.Patch(ctx, cluster(), client.RawPatch(types.MergePatchType, empty))).To(gomega.Succeed())
		g.Expect(alice.Create(ctx, newCluster(namespace, "dry"), client.DryRunAll)).To(gomega.Succeed())
	}
	for _, want := range []string{
		"alice CREATE MySQLCluster/ db of db: 0 to 3", "alice UPDATE MySQLCluster/scale db of db: 3 to 5", "alice DELETE MySQLCluster/ db of db: 5 to 0",
	} {
		records(want, func() { life(cluster(), scale) })
	}
	records("alice DELETE MySQLRestore/ undo of db: 0 to 0", func() {
		life(&mysqlv1.MySQLRestore{
			Namespace: namespace, Name: "undo",
			Spec: mysqlv1.MySQLRestoreSpec{MySQLClusterRef: mysqlv1.ClusterReference{Name: "db"}},
		}, func() {})
	})
	meta, ref := metav1.ObjectMeta{Namespace: namespace, Name: "shop"}, mysqlv1.ClusterReference{Name: "db"}
	records("alice DELETE MySQLUser/ shop of db: 0 to 0", func() {
		life(&mysqlv1.MySQLUser{ObjectMeta: meta, Spec: mysqlv1.MySQLUserSpec{MySQLClusterRef: ref}}, func() {})
	})
	records("alice DELETE MySQLDatabase/ shop of db: 0 to 0", func() {
		life(&mysqlv1.MySQLDatabase{ObjectMeta: meta, Spec: mysqlv1.MySQLDatabaseSpec{MySQLClusterRef: ref}}, func() {})
	})
	mu.Lock()
	defer mu.Unlock()
	g.Expect(seen).NotTo(gomega.HaveKey(gomega.MatchRegexp("dry|UPDATE MySQLCluster/ ")), "a dry run or an empty update was recorded")
}

func TestReconcileLogsCarryCRName(t *testing.T) {
	g := gomega.NewWithT(t)
	var out bytes.Buffer
	log := newLogger(&zap.Options{DestWriter: &out}).WithValues("controller", "mysqlcluster")
	log.WithValues("namespace", "shop", "name", "db").WithValues("reconcileID", "1").WithValues("phase", "act").Info("Sent command")
	var line map[string]any
	g.Expect(json.Unmarshal(out.Bytes(), &line)).To(gomega.Succeed())
	g.Expect([]any{line["crName"], line["reconcileID"], line["phase"]}).To(gomega.Equal([]any{"db", "1", "act"}))
}

func TestBurstOfAuditRecordsIsLoggedCompletely(t *testing.T) {
	var out bytes.Buffer
	recorder := &audit.Recorder{Log: newAuditLogger(zap.Options{DestWriter: &out}), Clock: clock.RealClock{}}
	for range 1000 {
		recorder.Record(audit.Record{})
	}
	gomega.NewWithT(t).Expect(bytes.Count(out.Bytes(), []byte("Audit record"))).To(gomega.Equal(1000))
}

func TestAuditSinkIsConfiguredFromEnvironment(t *testing.T) {
	g := gomega.NewWithT(t)
	environment := map[string]string{"AUDIT_SINK_URL": "https://search", "AUDIT_SINK_CREDENTIALS_PATH": "/c", "AUDIT_SINK_CA_FILE": "/ca"}
	getenv := func(name string) string { return environment[name] }
	options, err := parseOperatorOptions(nil, getenv)
	g.Expect(err).To(gomega.Succeed())
	g.Expect(options.audit).To(gomega.Equal(audit.SinkConfig{URL: "https://search", Index: "keelson-audit", CredentialsPath: "/c", CAFile: "/ca"}))
	_, err = parseOperatorOptions([]string{"--audit-sink-url=search"}, getenv)
	g.Expect(err).To(gomega.MatchError(gomega.ContainSubstring("--audit-sink-url must be a URL")))
}
