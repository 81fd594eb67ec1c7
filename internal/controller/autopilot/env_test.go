// SPDX-License-Identifier: Apache-2.0

package autopilot_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	kubeevents "k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/autopilot"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

const (
	window  = time.Minute
	mi      = int64(1) << 20
	primary = "db-0"
	replica = "db-1"
)

// env is a cluster of two instances on a real API server. The test plays the cluster controller, the kubelet and the
// instance managers. Every reconcile uses a new Reconciler, as if the operator had restarted.
type env struct {
	t        *testing.T
	api      client.Client
	key      client.ObjectKey
	clock    *clocktesting.FakePassiveClock
	sink     *kubeevents.FakeRecorder
	registry *prometheus.Registry
	metrics  *metrics.Autopilot
	audited  []audit.Record

	// load completes each sample of an instance.
	load func(instance string, s *signals.Sample)
	// infeasible makes the kubelet refuse to enlarge a pod.
	infeasible bool
	// managers holds the releases of the instance managers.
	managers map[string]string
	// steps lists the changes to the pods, and settings holds the last request to each instance.
	steps    []string
	settings map[string]*wire.SettingsRequest
	// mu guards kills, which is read by concurrent calls.
	mu    sync.Mutex
	kills []signals.Kill
}

func newEnv(t *testing.T, spec string) *env {
	t.Helper()
	now := time.Now() //nolint:forbidigo // the API server's timestamps are real
	e := &env{
		t: t, api: server.Client(t), key: client.ObjectKey{Namespace: server.Namespace(t), Name: "db"},
		clock: clocktesting.NewFakePassiveClock(now.Add(time.Hour)), sink: kubeevents.NewFakeRecorder(100),
		registry: prometheus.NewRegistry(), settings: map[string]*wire.SettingsRequest{}, load: func(string, *signals.Sample) {},
	}
	var err error
	e.metrics, err = metrics.NewAutopilot(e.registry)
	e.must(err)
	c := &mysqlv1.MySQLCluster{Namespace: e.key.Namespace, Name: e.key.Name}
	c.Spec.Version, c.Spec.Replicas, c.Spec.Storage.Size = "9.7.4", new(int32(2)), resource.MustParse("10Gi")
	c.Spec.Autopilot.Window = &metav1.Duration{Duration: window}
	c.Spec.Resources = corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("200m"), corev1.ResourceMemory: resource.MustParse("256Mi")},
		Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("512Mi")},
	}
	e.must(e.api.Create(t.Context(), c))
	e.patch(`{"spec":{"autopilot":` + spec + `}}`)
	e.createPod(primary)
	e.createPod(replica)
	return e
}

func (e *env) must(err error) {
	e.t.Helper()
	if err != nil {
		e.t.Fatal(err)
	}
}

func (e *env) cluster() *mysqlv1.MySQLCluster {
	c := &mysqlv1.MySQLCluster{}
	e.must(e.api.Get(e.t.Context(), e.key, c))
	return c
}

func (e *env) status() mysqlv1.AutopilotStatus {
	if s := e.cluster().Status.Autopilot; s != nil {
		return *s
	}
	return mysqlv1.AutopilotStatus{}
}

func (e *env) setStatus(change func(*mysqlv1.MySQLClusterStatus)) {
	c := e.cluster()
	change(&c.Status)
	e.must(e.api.Status().Update(e.t.Context(), c))
}

// patch changes the cluster as a user would, and reports it as healthy.
func (e *env) patch(text string) {
	e.t.Helper()
	c := e.cluster()
	e.must(e.api.Patch(e.t.Context(), c, client.RawPatch(types.MergePatchType, []byte(text))))
	e.setStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.ObservedGeneration, s.HA = c.Generation, &mysqlv1.HAStatus{Bootstrapped: true, Primary: primary}
		s.Instances = []mysqlv1.InstanceStatus{{Name: primary, Ready: true, InSync: true}, {Name: replica, Ready: true, InSync: true}}
		for _, name := range []string{"UpToDate", "Ready"} {
			meta.SetStatusCondition(&s.Conditions, metav1.Condition{Type: name, Status: metav1.ConditionTrue, Reason: "Test"})
		}
	})
}

func (e *env) createPod(name string) {
	c := e.cluster()
	pod := &corev1.Pod{
		Namespace: c.Namespace, Name: name, Labels: map[string]string{naming.LabelCluster: c.Name},
		Annotations: map[string]string{naming.AnnotationRevision: revision.Of(c).Name},
		Spec:        corev1.PodSpec{Containers: []corev1.Container{{Name: naming.ContainerMySQL, Image: "mysql", Resources: c.Spec.Resources}}},
	}
	if name != primary {
		pod.Labels[naming.LabelTraffic] = naming.TrafficRO
	}
	e.must(e.api.Create(e.t.Context(), pod))
	pod.Status.Phase = corev1.PodRunning
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: naming.ContainerMySQL, Resources: &c.Spec.Resources, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
	}}
	e.must(e.api.Status().Update(e.t.Context(), pod))
}

func (e *env) pod(name string) *corev1.Pod {
	pod := &corev1.Pod{}
	e.must(e.api.Get(e.t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: name}, pod))
	return pod
}

func (e *env) deletePod(name string) {
	e.must(e.api.Delete(e.t.Context(), e.pod(name), client.GracePeriodSeconds(0)))
}

// kubelet gives each container the resources of its spec.
func (e *env) kubelet() {
	for _, name := range []string{primary, replica} {
		pod := e.pod(name)
		want, status := pod.Spec.Containers[0].Resources, &pod.Status.ContainerStatuses[0]
		switch {
		case equality.Semantic.DeepEqual(want, *status.Resources):
			continue
		case e.infeasible:
			pod.Status.Conditions = []corev1.PodCondition{{
				Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: corev1.PodReasonInfeasible, Message: "Node didn't have enough capacity",
			}}
		default:
			status.Resources = &want
			e.steps = append(e.steps, fmt.Sprintf("%s container %s %s/%s", name, want.Requests.Cpu(), want.Requests.Memory(), want.Limits.Memory()))
		}
		e.must(e.api.Status().Update(e.t.Context(), pod))
	}
}

// reconcile runs the controller once, and lets the time pass that it asks for.
func (e *env) reconcile() {
	e.t.Helper()
	r := &autopilot.Reconciler{
		Client: e.api, Uncached: e.api, Instances: e, Events: events.NewRecorder(e.sink, e.clock), Metrics: e.metrics, Clock: e.clock,
		Audit: &audit.Recorder{Clock: e.clock, Send: func(record audit.Record) { e.audited = append(e.audited, record) }},
	}
	result, err := r.Reconcile(e.t.Context(), ctrl.Request{NamespacedName: e.key})
	e.must(err)
	e.clock.SetTime(e.clock.Now().Add(result.RequeueAfter))
	e.kubelet()
}

func (e *env) until(what string, done func(mysqlv1.AutopilotStatus) bool) mysqlv1.AutopilotStatus {
	e.t.Helper()
	for range 100 {
		e.reconcile()
		if s := e.status(); done(s) {
			return s
		}
	}
	e.t.Fatalf("never happened: %s\nstatus: %+v\naction: %+v\nsteps: %q", what, e.status(), e.status().Action, e.steps)
	return mysqlv1.AutopilotStatus{}
}

// finish waits for the end of the next action and checks its result.
func (e *env) finish(want mysqlv1.AutopilotResult) mysqlv1.AutopilotRecord {
	e.t.Helper()
	before := len(e.status().History)
	r := e.until("an action ends", func(s mysqlv1.AutopilotStatus) bool { return len(s.History) > before }).History[before]
	if r.Result != want || r.Evidence == "" || r.Message == "" {
		e.t.Fatalf("%+v, want %s with evidence", r, want)
	}
	return r
}

func (e *env) expectSteps(want ...string) {
	e.t.Helper()
	for range 8 {
		e.reconcile()
	}
	if !slices.Equal(e.steps, want) {
		e.t.Fatalf("steps %q, want %q", e.steps, want)
	}
	e.steps = nil
}

func (e *env) expectNoWrites() {
	e.t.Helper()
	versions := func() string {
		return e.cluster().ResourceVersion + " " + e.pod(primary).ResourceVersion + " " + e.pod(replica).ResourceVersion
	}
	before := versions()
	for range 4 {
		e.reconcile()
	}
	if after := versions(); after != before {
		e.t.Fatalf("the resource versions changed from %s to %s", before, after)
	}
}

func (e *env) eventReasons() (reasons []string) {
	for len(e.sink.Events) > 0 {
		reasons = append(reasons, strings.Fields(<-e.sink.Events)[1])
	}
	return reasons
}

// Get implements autopilot.Instances.
func (e *env) Get(key instances.Key) (instances.Observation, bool) {
	snapshot := &wire.Snapshot{
		State: wire.State_STATE_RUNNING, Volume: &wire.Volume{SizeBytes: 10240 * mi}, MysqlVersion: "9.7.4", ManagerVersion: e.managers[key.Instance],
	}
	return instances.Observation{Connected: true, Snapshot: snapshot}, true
}

// ReadSignals implements autopilot.Instances.
func (e *env) ReadSignals(_ context.Context, key instances.Key, _ signals.Settings) (signals.Report, error) {
	const tick = window / signals.SamplesPerWindow
	report := signals.Report{Instance: key.Instance}
	for n := 14 * signals.SamplesPerWindow; n >= 0; n-- {
		s := signals.Sample{Time: e.clock.Now().Add(-time.Duration(n) * tick), Duration: tick, Statements: 6000, CPUKnown: true, CPUSeconds: 0.78}
		e.load(key.Instance, &s)
		report.Samples = append(report.Samples, s)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if key.Instance == primary {
		report.Kills = e.kills
	}
	return report, nil
}

// AcknowledgeKills implements autopilot.Instances. The acknowledgement is lost, so the kills are reported again.
func (*env) AcknowledgeKills(context.Context, instances.Key, []signals.Kill) error { return nil }

// ApplySettings implements autopilot.Instances. A new request takes two calls.
func (e *env) ApplySettings(_ context.Context, key instances.Key, request *wire.SettingsRequest) (*wire.SettingsReply, error) {
	if last := e.settings[key.Instance]; last.GetSettings() == request.GetSettings() && last.GetMemoryBytes() == request.GetMemoryBytes() {
		return &wire.SettingsReply{State: wire.SettingsState_SETTINGS_STATE_APPLIED}, nil
	}
	e.settings[key.Instance] = request
	e.steps = append(e.steps, fmt.Sprintf("%s mysqld %dMi", key.Instance, request.GetMemoryBytes()/mi))
	return &wire.SettingsReply{}, nil
}

// missPool is a load that a server sized for more than 512Mi serves from its pool.
func (e *env) missPool(instance string, s *signals.Sample) {
	if s.PoolReads = 20000; e.settings[instance].GetMemoryBytes() <= 512*mi {
		s.PoolMisses = 2000
	}
}

// awaitQuota waits until the API server's cache has the namespace's quota, which it shows by refusing another pod.
func (e *env) awaitQuota() {
	e.t.Helper()
	probe := &corev1.Pod{Namespace: e.key.Namespace, Name: "probe", Spec: e.pod(replica).Spec}
	e.must(wait.PollUntilContextTimeout(e.t.Context(), 50*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		return strings.Contains(fmt.Sprint(e.api.Create(ctx, probe.DeepCopy(), client.DryRunAll)), "exceeded quota"), nil
	}))
}
