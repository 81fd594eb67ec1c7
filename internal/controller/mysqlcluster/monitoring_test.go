// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestMonitoringIsCreatedOnceItsAPIsExist(t *testing.T) {
	config := server.Config(t)
	api, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	clock := clocktesting.NewFakeClock(time.Unix(0, 0))
	features := kube.NewFeatures(api, clock)
	if err := features.Refresh(); err != nil || features.HasPodMonitors() || features.HasPrometheusRules() {
		t.Fatalf("before the kinds exist: %t, %t, %v", features.HasPodMonitors(), features.HasPrometheusRules(), err)
	}
	server.Install(t, "monitoring.coreos.com", "v1", "PodMonitor", "PrometheusRule")
	ended := make(chan error, 1)
	go func() { ended <- features.Start(t.Context()) }()
	gomega.NewWithT(t).Eventually(func() bool {
		clock.Step(kube.FeatureInterval)
		return features.HasPodMonitors() && features.HasPrometheusRules()
	}, time.Minute).Should(gomega.BeTrue())

	e := newEnv(t, 1)
	e.r.Monitoring, e.r.Alerting = features.HasPodMonitors, features.HasPrometheusRules
	e.create(e.cluster(1))
	if _, err := e.round(); err != nil {
		t.Fatal(err)
	}
	in := resources.Input{Cluster: e.get()}
	monitor, rule := resources.PodMonitor(in), resources.PrometheusRule(in)
	e.must(e.api.Get(t.Context(), client.ObjectKeyFromObject(monitor), monitor.DeepCopy()))
	if err := e.api.Get(t.Context(), client.ObjectKeyFromObject(rule), rule.DeepCopy()); !apierrors.IsNotFound(err) {
		t.Errorf("a bootstrapping cluster has alerts: reading them gives %v", err)
	}
	e.mustSettle()
	for _, want := range []*unstructured.Unstructured{monitor, rule} {
		e.checkReverted(want, func(spec map[string]any) { clear(spec) })
	}
	e.checkReverted(rule, func(spec map[string]any) {
		group := spec["groups"].([]any)[0].(map[string]any)
		group["rules"] = append(group["rules"].([]any), map[string]any{"alert": "OfAnEarlierRelease", "expr": "vector(1)"})
	})
	for _, inherited := range []map[string]string{{"team": "db"}, nil} {
		e.inherit(inherited)
		for _, object := range []*unstructured.Unstructured{monitor.DeepCopy(), rule.DeepCopy()} {
			e.must(e.api.Get(t.Context(), client.ObjectKeyFromObject(object), object))
			checkInherited(t, object, inherited, "team")
		}
	}
	e.checkMonitoringFollowsSpec()
	e.checkRouterMonitorFollowsSpec()
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

// checkMonitoringFollowsSpec sets and removes spec.monitoring.labels and disabledAlerts.
func (e *env) checkMonitoringFollowsSpec() {
	e.t.Helper()
	for _, given := range []mysqlv1.MonitoringSpec{
		{Labels: map[string]string{"scraper": "main"}, DisabledAlerts: []string{"MySQLDiskIsSlow"}},
		{Labels: map[string]string{"scraper": "main"}},
		{},
	} {
		e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) { s.Monitoring = given })
		in := resources.Input{Cluster: e.get()}
		want := resources.PrometheusRule(in)
		rule, dashboard := fetch(e, want.GetName(), want.DeepCopy()), fetch(e, naming.Dashboard(clusterName), &corev1.ConfigMap{})
		if diff := cmp.Diff(want.Object["spec"], rule.Object["spec"]); diff != "" {
			e.t.Errorf("alerts with %+v (-want +got):\n%s", given, diff)
		}
		for _, object := range []client.Object{rule, dashboard, fetch(e, naming.PodMonitor(clusterName), resources.PodMonitor(in))} {
			if got := object.GetLabels()["scraper"]; got != given.Labels["scraper"] || !metav1.IsControlledBy(object, in.Cluster) {
				e.t.Errorf("%T has the label %q and the owners %v with %+v", object, got, object.GetOwnerReferences(), given)
			}
		}
	}
}

// checkRouterMonitorFollowsSpec sets and removes spec.router.
func (e *env) checkRouterMonitorFollowsSpec() {
	e.t.Helper()
	monitor := resources.RouterPodMonitor(resources.Input{Cluster: e.get()})
	for _, router := range []*mysqlv1.RouterSpec{nil, {}, nil} {
		e.editAndSettle(func(s *mysqlv1.MySQLClusterSpec) { s.Router = router })
		err := e.api.Get(e.t.Context(), client.ObjectKeyFromObject(monitor), emptyOfKind(monitor))
		e.must(client.IgnoreNotFound(err))
		if exists := err == nil; exists != (router != nil) {
			e.t.Errorf("the router's PodMonitor exists: %t, with spec.router %v", exists, router)
		}
	}
}

// checkReverted modifies an object and checks that the operator's fields are restored. An added label must stay,
// because users need it for their Prometheus selectors.
func (e *env) checkReverted(want *unstructured.Unstructured, change func(spec map[string]any)) {
	e.t.Helper()
	live := want.DeepCopy()
	e.must(e.api.Get(e.t.Context(), client.ObjectKeyFromObject(want), live))
	if owners := live.GetOwnerReferences(); len(owners) != 1 || owners[0].Kind != "MySQLCluster" {
		e.t.Errorf("owners of the %s are %v, want the cluster", want.GetKind(), owners)
	}
	live.SetLabels(map[string]string{"release": "prometheus"})
	change(live.Object["spec"].(map[string]any))
	e.must(e.api.Update(e.t.Context(), live))
	e.mustSettle()
	e.must(e.api.Get(e.t.Context(), client.ObjectKeyFromObject(want), live))
	if diff := cmp.Diff(want.Object["spec"], live.Object["spec"]); diff != "" {
		e.t.Errorf("the %s was not restored (-want +got):\n%s", want.GetKind(), diff)
	}
	if got := live.GetLabels(); got["release"] != "prometheus" || got[naming.LabelCluster] != clusterName {
		e.t.Errorf("labels of the %s are %v, want ours and the one that was added", want.GetKind(), got)
	}
}

// The API server replaces a list of alerts, but merges rule groups by name.
func TestMonitorsAreComparedAsTheAPIMergesThem(t *testing.T) {
	want := resources.PrometheusRule(resources.Input{Cluster: &mysqlv1.MySQLCluster{}})
	for name, c := range map[string]struct {
		change func(groups []any) []any
		same   bool
	}{
		"nothing changed": {func(groups []any) []any { return groups }, true},
		"writing again would not take away a group of others": {func(groups []any) []any {
			return append([]any{map[string]any{"name": "theirs"}}, groups...)
		}, true},
		"the API filled in a field": {func(groups []any) []any {
			groups[0].(map[string]any)["interval"] = "30s"
			return groups
		}, true},
		"our group is gone": {func([]any) []any { return nil }, false},
		"an alert of an earlier release is left": {func(groups []any) []any {
			group := groups[0].(map[string]any)
			group["rules"] = append(group["rules"].([]any), map[string]any{"alert": "OfAnEarlierRelease"})
			return groups
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			live := want.DeepCopy()
			spec := live.Object["spec"].(map[string]any)
			spec["groups"] = c.change(spec["groups"].([]any))
			if got := sameMonitor(want, live); got != c.same {
				t.Errorf("sameMonitor() = %t, want %t", got, c.same)
			}
		})
	}
}
