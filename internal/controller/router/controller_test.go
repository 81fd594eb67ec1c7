// SPDX-License-Identifier: Apache-2.0

package router

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	build "github.com/keelson-dev/mysql-operator/internal/cluster/resources/router"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// managers records what the instances are told.
type managers struct {
	mu   sync.Mutex
	told map[string]bool
	err  error
}

func (m *managers) SetReads(_ context.Context, key instances.Key, request *wire.SetReadsRequest) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.told[key.Instance] = request.GetSelected()
	return m.err
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// fixture is a cluster on a real API server, and a reconciler whose writes are recorded.
type fixture struct {
	*testing.T
	api        client.Client
	cluster    *mysqlv1.MySQLCluster
	reconciler *Reconciler
	managers   managers
	writes     []string
	registry   *prometheus.Registry
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{T: t, api: server.Client(t), cluster: &mysqlv1.MySQLCluster{}}
	config := rest.CopyConfig(server.Config(t))
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.Method != http.MethodGet {
				f.writes = append(f.writes, r.Method+" "+r.URL.Path)
			}
			return next.RoundTrip(r)
		})
	})
	recorded, err := client.New(config, client.Options{Scheme: kubeapi.Scheme(t)})
	f.must(err)
	f.reconciler = &Reconciler{Client: kube.NewClient(recorded, recorded), Instances: &f.managers, Clock: clock.RealClock{}}
	f.registry = prometheus.NewRegistry()
	f.reconciler.Metrics, err = metrics.New(f.registry)
	f.must(err)
	f.cluster.Namespace, f.cluster.Name = server.Namespace(t), "db"
	f.reconciler.Platform.OperatorImage = "example.com/operator:1"
	f.cluster.Spec = mysqlv1.MySQLClusterSpec{Version: "9.7.4", Replicas: new(int32(1)), Router: &mysqlv1.RouterSpec{}}
	f.cluster.Spec.Storage.Size = resource.MustParse("1Gi")
	f.must(f.api.Create(t.Context(), f.cluster))
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func merge(patch string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(patch)) }

// reconcile applies a patch to the cluster, reconciles it, and checks the reason of its condition.
func (f *fixture) reconcile(patch string, want mysqlv1.Reason) ctrl.Result {
	f.Helper()
	f.must(f.api.Patch(f.Context(), f.cluster, merge(patch)))
	f.writes, f.managers.told = nil, map[string]bool{}
	key := client.ObjectKeyFromObject(f.cluster)
	result, err := f.reconciler.Reconcile(f.Context(), ctrl.Request{NamespacedName: key})
	f.must(err)
	f.cluster = &mysqlv1.MySQLCluster{}
	f.must(f.api.Get(f.Context(), key, f.cluster))
	got := meta.FindStatusCondition(f.cluster.Status.Conditions, string(mysqlv1.ConditionRouterReady))
	if got == nil && want != "" || got != nil && got.Reason != string(want) {
		f.Errorf("after %s the condition is %+v, want the reason %q", patch, got, want)
	}
	return result
}

func (f *fixture) deployment(wantReplicas int32) *appsv1.Deployment {
	f.Helper()
	d, err := f.reconciler.findDeployment(f.Context(), f.cluster)
	f.must(err)
	if *d.Spec.Replicas != wantReplicas {
		f.Errorf("the Deployment has %d replicas, want %d", *d.Spec.Replicas, wantReplicas)
	}
	return d
}

func (f *fixture) expectObjects(want int) {
	f.Helper()
	got := 0
	for _, list := range []client.ObjectList{
		&appsv1.DeploymentList{},
		&autoscalingv2.HorizontalPodAutoscalerList{},
		&corev1.ConfigMapList{},
		&corev1.ServiceList{},
		&networkingv1.NetworkPolicyList{},
		&policyv1.PodDisruptionBudgetList{},
	} {
		f.must(f.api.List(f.Context(), list, client.InNamespace(f.cluster.Namespace), client.HasLabels{naming.LabelRouterOf}))
		got += meta.LenList(list)
	}
	if got != want {
		f.Errorf("the router has %d objects, want %d", got, want)
	}
}

func (f *fixture) expectRest(reason mysqlv1.Reason) {
	f.Helper()
	if result := f.reconcile(`{}`, reason); len(f.writes)+len(f.managers.told) > 0 || !result.IsZero() {
		f.Errorf("at rest: writes %v, calls %v, result %+v", f.writes, f.managers.told, result)
	}
}

func (f *fixture) expectReadyPods(want ...float64) {
	f.Helper()
	families, err := f.registry.Gather()
	f.must(err)
	var got []float64
	for _, family := range families {
		if family.GetName() == "mysql_operator_router_ready_pods" {
			got = append(got, family.GetMetric()[0].GetGauge().GetValue())
		}
	}
	if !cmp.Equal(got, want) {
		f.Errorf("the metric of ready pods is %v, want %v", got, want)
	}
}

func TestObjectsFollowTheSpec(t *testing.T) {
	f := newFixture(t)
	f.reconcile(`{}`, mysqlv1.ReasonRouterUnavailable)
	f.expectObjects(5)
	f.expectReadyPods(0)
	f.expectRest(mysqlv1.ReasonRouterUnavailable)
	f.must(f.api.Status().Patch(t.Context(), f.deployment(2), merge(`{"status":{"replicas":2,"readyReplicas":1,"availableReplicas":1}}`)))
	f.reconcile(`{"spec":{"networkPolicy":{"enabled":false}}}`, mysqlv1.ReasonRouterAvailable)
	f.expectObjects(3)
	f.expectReadyPods(1)
	if got := meta.FindStatusCondition(f.cluster.Status.Conditions, string(mysqlv1.ConditionRouterReady)).Message; !strings.Contains(got, "no replica serves reads") {
		t.Errorf("the message is %q", got)
	}
	f.reconcile(`{"spec":{"networkPolicy":null,"router":{"maxReplicas":3}}}`, mysqlv1.ReasonRouterAvailable)
	f.expectObjects(6)
	f.reconcile(`{"metadata":{"annotations":{"`+naming.AnnotationPaused+`":"true"}},"spec":{"router":null}}`, mysqlv1.ReasonRouterAvailable)
	f.expectObjects(6)
	f.reconcile(`{"metadata":{"annotations":null}}`, "")
	f.expectObjects(0)
	f.expectReadyPods()
	f.expectRest("")
}

func TestReplicaCountIsLeftToTheAutoscaler(t *testing.T) {
	const waiting = mysqlv1.ReasonRouterUnavailable
	f := newFixture(t)
	f.reconcile(`{"spec":{"router":{"replicas":3}}}`, waiting)
	f.reconcile(`{"spec":{"router":{"replicas":2,"maxReplicas":6}}}`, waiting)
	f.must(f.api.Patch(t.Context(), f.deployment(3), merge(`{"spec":{"replicas":5}}`), client.FieldOwner("autoscaler")))
	f.expectRest(waiting)
	f.reconcile(`{"spec":{"router":{"resources":{"limits":{"cpu":"1"}}}}}`, waiting)
	f.deployment(5)

	f.must(f.api.Status().Patch(t.Context(), f.cluster, merge(`{"status":{"scaling":{"step":"`+string(mysqlv1.ScalingClosing)+`"}}}`)))
	f.reconcile(`{}`, mysqlv1.ReasonHibernated)
	f.deployment(0)
	f.must(f.api.Status().Patch(t.Context(), f.cluster, merge(`{"status":{"scaling":null}}`)))
	f.reconcile(`{}`, waiting)
	f.must(f.api.Patch(t.Context(), f.deployment(2), merge(`{"spec":{"replicas":4}}`), client.FieldOwner("autoscaler")))
	f.reconcile(`{"spec":{"router":{"maxReplicas":null}}}`, waiting)
	f.deployment(2)
	f.expectObjects(5)
}

func TestServiceOfAnotherApplicationIsLeftAlone(t *testing.T) {
	f := newFixture(t)
	other := &corev1.Service{
		Namespace: f.cluster.Namespace, Name: "db-router",
		Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}},
	}
	f.must(f.api.Create(t.Context(), other))
	version := other.ResourceVersion
	if f.reconcile(`{}`, mysqlv1.ReasonRouterFailed).RequeueAfter == 0 {
		t.Error("the failed write is not retried")
	}
	f.reconcile(`{"spec":{"router":null}}`, "")
	f.must(f.api.Get(t.Context(), client.ObjectKeyFromObject(other), other))
	if other.ResourceVersion != version {
		t.Errorf("the Service was changed: %+v", other)
	}
}

func TestInstancesLearnTheSelectionOfTheReadService(t *testing.T) {
	const reason = mysqlv1.ReasonRouterUnavailable
	f := newFixture(t)
	pod := &corev1.Pod{
		Namespace: f.cluster.Namespace, Name: "db-1", Labels: resources.Labels(f.cluster),
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "mysql", Image: "mysql"}}},
	}
	f.must(f.api.Create(t.Context(), pod))
	for _, step := range []struct {
		label string
		err   error
	}{{`null`, nil}, {`"ro"`, errors.New("timed out")}, {`null`, nil}, {`"ro"`, nil}} {
		f.must(f.api.Patch(t.Context(), pod, merge(`{"metadata":{"labels":{"`+naming.LabelTraffic+`":`+step.label+`}}}`)))
		f.managers.err = step.err
		if result := f.reconcile(`{}`, reason); result.IsZero() != (step.err == nil) {
			t.Errorf("%+v: result %+v", step, result)
		}
		if diff := cmp.Diff(map[string]bool{"db-1": step.label != `null`}, f.managers.told); diff != "" {
			t.Errorf("%+v: %s", step, diff)
		}
	}
	f.expectRest(reason)
}

func TestInvalidRouterIsRejectedWithAMessage(t *testing.T) {
	f := newFixture(t)
	for router, want := range map[string]string{
		`{"replicas":0}`:                                              "greater than or equal to 1",
		`{"maxReplicas":1}`:                                           "maxReplicas may not be less than replicas",
		`{"replicas":4,"maxReplicas":3}`:                              "maxReplicas may not be less than replicas",
		`{"targetCPU":50}`:                                            "set maxReplicas, or remove targetCPU",
		`{"maxReplicas":3,"targetCPU":0}`:                             "greater than or equal to 1",
		`{"image":"haproxy 3"}`:                                       "white space",
		`{"resources":{"limits":{"memory":"64"}}}`:                    "at least 32Mi",
		`{"resources":{"requests":{"cpu":"2"},"limits":{"cpu":"1"}}}`: "greater than the limit",
		`{"maxReplicas":3,"resources":{"requests":{"cpu":"0"}}}`:      "must be greater than zero",
	} {
		changed := f.cluster.DeepCopy()
		err := f.api.Patch(t.Context(), changed, merge(`{"spec":{"router":`+router+`}}`), client.DryRunAll)
		if err == nil {
			err = validation.ValidateUpdate(f.cluster, changed).ToAggregate() // as the webhook does
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", router, err, want)
		}
	}
}

// instance creates or replaces the pod of the primary.
func (f *fixture) instance(managerImage string) {
	f.Helper()
	pod := &corev1.Pod{Namespace: f.cluster.Namespace, Name: "db-0", Labels: resources.Labels(f.cluster), Spec: corev1.PodSpec{
		InitContainers: []corev1.Container{{Name: naming.ContainerInstall, Image: managerImage}},
		Containers:     []corev1.Container{{Name: "mysql", Image: "mysql"}},
	}}
	pod.Labels[naming.LabelRole] = naming.RolePrimary
	f.must(client.IgnoreNotFound(f.api.Delete(f.Context(), pod)))
	f.must(f.api.Create(f.Context(), pod))
}

func (f *fixture) expectImage(want string) {
	f.Helper()
	if got := f.deployment(2).Spec.Template.Spec.Containers; len(got) != 1 || got[0].Image != want {
		f.Errorf("the containers are %+v, want one with %s", got, want)
	}
}

func TestPodsAreReplacedWithTheInstancesOrForTheirSettings(t *testing.T) {
	const waiting, first, second, third = mysqlv1.ReasonRouterUnavailable, "example.com/operator:1", "example.com/operator:2", "example.com/operator:3"
	f := newFixture(t)
	f.reconcile(`{"spec":{"replicas":3}}`, waiting)
	f.expectObjects(4)
	f.instance(first)
	f.reconcile(`{}`, waiting)
	f.reconciler.Platform.OperatorImage = second
	f.expectRest(waiting)
	f.expectImage(first)
	f.instance(second)
	f.reconcile(`{}`, waiting)
	f.expectImage(second)
	f.reconciler.Platform.OperatorImage = third
	f.reconcile(`{"spec":{"router":{"resources":{"limits":{"cpu":"1"}}}}}`, waiting)
	f.expectImage(third)
}

func TestHAProxyStaysUntilTheInstancesAreRestarted(t *testing.T) {
	const waiting, haproxy = mysqlv1.ReasonRouterUnavailable, "example.com/haproxy:3"
	f := newFixture(t)
	f.instance("example.com/operator:0.5.0")
	f.must(f.api.Status().Patch(t.Context(), f.cluster, merge(`{"status":{"instances":[{"name":"db-0","managerVersion":"0.5.0"}]}}`)))
	f.reconcile(`{}`, mysqlv1.ReasonRestartRequired)
	old, err := build.Deployment(resources.Input{Cluster: f.cluster})
	f.must(err)
	old.Spec.WithReplicas(2).Template.Spec.Containers[0].WithName(naming.ContainerHAProxy).WithImage(haproxy)
	config := resources.Owned(f.cluster, corev1ac.ConfigMap("db-router", f.cluster.Namespace)).WithLabels(build.Selector(f.cluster))
	f.must(errors.Join(apply(t.Context(), f.reconciler.Client, kube.Deployments(), old), apply(t.Context(), f.reconciler.Client, kube.ConfigMaps(), config)))
	f.reconcile(`{"spec":{"router":{"resources":{"limits":{"cpu":"1"}}}}}`, waiting)
	f.expectImage(haproxy)
	f.instance(f.reconciler.Platform.OperatorImage)
	f.reconcile(`{}`, waiting)
	f.expectImage(f.reconciler.Platform.OperatorImage)
	for updated, objects := range []int{6, 6, 5} {
		d := f.deployment(2)
		f.must(f.api.Status().Patch(t.Context(), d, merge(fmt.Sprintf(`{"status":{"observedGeneration":%d,"replicas":2,"updatedReplicas":%d}}`, d.Generation, updated))))
		f.reconcile(`{}`, waiting)
		f.expectObjects(objects)
	}
}
