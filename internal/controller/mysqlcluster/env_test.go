// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	kubeevents "k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

// server is the API server of this package's tests.
var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// clusterName is the name of every cluster here: the planner's model calls its instances c-0, c-1, ….
const clusterName = "c"

// env is one cluster in its own namespace: a real API server, fakes of the StatefulSet controller and the kubelets,
// modeled instances, and the real reconciler, driven step by step.
type env struct {
	t         *testing.T
	key       types.NamespacedName
	api       client.Client // used by the test and the fakes
	clock     *clocktesting.FakePassiveClock
	sim       *simInstances
	memory    *memory
	transport *countingTransport
	sink      *kubeevents.FakeRecorder
	r         *Reconciler
	// unpullable makes pods with that image fail as the kubelet would.
	unpullable string
	// unschedulable names an instance whose new pods stay Pending.
	unschedulable string
	// holds maps an image to its mysqld version. The default is 9.7.4.
	holds map[string]string
	// expands makes volumes as large as their claims ask for, as a storage driver would.
	expands bool
	// resizes makes the kubelets resize containers in place.
	resizes bool
	// formerPrimary is the primary that is about to be replaced; see rememberPrimary.
	formerPrimary string
	// scheduled gives each instance a node of its own.
	scheduled bool
	// endpointsStall stops the EndpointSlice controller.
	endpointsStall bool
}

func newEnv(t *testing.T, replicas int) *env {
	t.Helper()
	key := types.NamespacedName{Namespace: server.Namespace(t), Name: clusterName}
	clock := clocktesting.NewFakePassiveClock(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	e := &env{
		t: t, key: key, clock: clock, sim: newSim(key, replicas, clock), memory: newMemory(key.Namespace),
		sink: kubeevents.NewFakeRecorder(1000),
	}
	e.api = e.client(func(next http.RoundTripper) http.RoundTripper { return next })
	e.restart(0)
	return e
}

// client returns a client whose requests go through wrap and then through the response cache.
func (e *env) client(wrap func(http.RoundTripper) http.RoundTripper) client.Client {
	e.t.Helper()
	config := server.Config(e.t)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return wrap(e.memory.wrap(next)) })
	config.QPS = -1
	c, err := client.New(config, client.Options{Scheme: kubeapi.Scheme(e.t)})
	if err != nil {
		e.t.Fatal(err)
	}
	return c
}

// restart creates a new operator with no in-memory state, which is killed after its k-th write (0: never).
func (e *env) restart(k int) {
	e.t.Helper()
	e.transport = &countingTransport{dieAfter: k}
	c := e.client(func(next http.RoundTripper) http.RoundTripper {
		e.transport.next = next
		return kube.DeferWrites(e.transport)
	})
	m, err := metrics.New(prometheus.NewRegistry())
	if err != nil {
		e.t.Fatal(err)
	}
	e.r = &Reconciler{
		Client: kube.NewClient(c, c), Uncached: c, Instances: e.sim,
		Platform: resources.Platform{
			OperatorImage: "ghcr.io/keelson-dev/mysql-operator:test", MySQLRepository: "docker.io/library/mysql",
			OperatorNamespace: naming.OperatorNamespace,
		},
		Monitoring: func() bool { return false }, Alerting: func() bool { return false },
		Events:  events.NewRecorder(e.sink, e.clock),
		Metrics: m,
		Clock:   e.clock,
		Plan:    planner.Plan,
		Retries: workqueue.NewTypedItemExponentialFailureRateLimiter[ctrl.Request](time.Millisecond, time.Minute),
	}
}

// errKilled is returned for the requests of a killed operator.
var errKilled = errors.New("the operator was killed")

// countingTransport counts the operator's writes and rejects all requests after write number dieAfter.
type countingTransport struct {
	next   http.RoundTripper
	mu     sync.Mutex
	writes int
	log    []string
	// invalid counts the writes that the API server found invalid: they change nothing.
	invalid  int
	dieAfter int
	// faultAt is the write that goes wrong, once: see choose.
	faultAt int
	// disturb selects the fault for each request.
	disturb func(*http.Request) fault
	// refuseStatus lets no status be written but status.ha.
	refuseStatus bool
}

// errAfterCommit is a connection failure after the API server has executed the request.
var errAfterCommit = errors.New("connection reset by peer")

// errNoStatus is what refuseStatus gives.
var errNoStatus = errors.New("the status cannot be written")

func (c *countingTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	c.mu.Lock()
	dead := c.isDead()
	if request.Method != http.MethodGet && !dead {
		c.writes++
		c.log = append(c.log, request.Method+" "+request.URL.Path)
	}
	wrong := c.choose(request)
	c.mu.Unlock()
	switch {
	case dead:
		return nil, errKilled
	case c.refuseStatus && request.Method == http.MethodPatch && strings.HasSuffix(request.URL.Path, "/status"):
		return nil, errNoStatus
	}
	return c.send(request, wrong)
}

// fault is how a request goes wrong.
type fault int

const (
	faultNone fault = iota
	faultConflict
	faultBusy
	faultInternal
	faultAnswerLost // the API server has done what was asked
)

// choose selects the fault for a request. Write number faultAt gets a conflict if it is even, and loses its response if
// it is odd.
func (c *countingTransport) choose(request *http.Request) fault {
	switch {
	case c.disturb != nil:
		return c.disturb(request)
	case request.Method == http.MethodGet || c.writes != c.faultAt:
		return faultNone
	case c.faultAt%2 == 0:
		return faultConflict
	}
	return faultAnswerLost
}

func (c *countingTransport) send(request *http.Request, wrong fault) (*http.Response, error) {
	switch wrong {
	case faultConflict:
		return refusal(request, http.StatusConflict, metav1.StatusReasonConflict), nil
	case faultBusy:
		return refusal(request, http.StatusTooManyRequests, metav1.StatusReasonTooManyRequests), nil
	case faultInternal:
		return refusal(request, http.StatusInternalServerError, metav1.StatusReasonInternalError), nil
	case faultNone, faultAnswerLost:
	}
	response, err := c.next.RoundTrip(request)
	if wrong == faultNone {
		if err == nil && response.StatusCode == http.StatusUnprocessableEntity {
			c.mu.Lock()
			c.invalid++
			c.mu.Unlock()
		}
		return response, err
	}
	if err == nil {
		_ = response.Body.Close()
	}
	return nil, errAfterCommit
}

func refusal(request *http.Request, code int, reason metav1.StatusReason) *http.Response {
	body := fmt.Sprintf(`{"kind":"Status","apiVersion":"v1","status":"Failure","reason":%q,"code":%d,"message":"a fault of the test"}`, reason, code)
	return &http.Response{
		StatusCode: code, Header: http.Header{"Content-Type": {"application/json"}},
		Body: io.NopCloser(strings.NewReader(body)), Request: request,
	}
}

func (c *countingTransport) isDead() bool { return c.dieAfter > 0 && c.writes >= c.dieAfter }

// effective counts the writes that may have changed something.
func (c *countingTransport) effective() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.writes - c.invalid
}

func (c *countingTransport) count() (int, []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.writes, c.log
}

// cluster returns the spec that most tests use.
func (e *env) cluster(replicas int32) *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{
		Namespace: e.key.Namespace, Name: e.key.Name,
		Spec: mysqlv1.MySQLClusterSpec{
			Replicas: &replicas,
			Version:  "9.7.4",
			Storage:  mysqlv1.StorageSpec{Size: resource.MustParse("1Gi"), StorageClassName: new("fast")},
		},
	}
}

func (e *env) create(object client.Object) {
	e.t.Helper()
	if err := e.api.Create(e.t.Context(), object); err != nil {
		e.t.Fatal(err)
	}
}

func (e *env) get() *mysqlv1.MySQLCluster {
	e.t.Helper()
	cluster := &mysqlv1.MySQLCluster{}
	if err := e.api.Get(e.t.Context(), e.key, cluster); err != nil {
		e.t.Fatal(err)
	}
	return cluster
}

// edit changes the cluster as a user would.
func (e *env) edit(change func(*mysqlv1.MySQLCluster)) {
	e.t.Helper()
	cluster := e.get()
	change(cluster)
	if err := e.api.Update(e.t.Context(), cluster); err != nil {
		e.t.Fatal(err)
	}
}

// reconcile runs one reconcile.
func (e *env) reconcile() error {
	_, err := e.r.Reconcile(e.t.Context(), ctrl.Request{NamespacedName: e.key})
	e.transport.mu.Lock()
	defer e.transport.mu.Unlock()
	if err == nil && e.transport.isDead() {
		return errKilled // with a requeue due, the error is only logged
	}
	return err
}

// round runs the fakes, the operator and the instances once each.
func (e *env) round() (quiet bool, err error) {
	e.t.Helper()
	before := e.transport.effective()
	orders := e.sim.orderCount()
	changed := e.kubernetes()
	err = e.reconcile()
	e.sim.act()
	e.clock.SetTime(e.clock.Now().Add(time.Second))
	after := e.transport.effective()
	return after == before && orders == e.sim.orderCount() && !changed, err
}

// settle runs rounds until three in a row change nothing. It returns the last reconcile's error.
func (e *env) settle() error {
	e.t.Helper()
	const enough = 300
	still := 0
	var last error
	for range enough {
		quiet, err := e.round()
		last = err
		still++
		if !quiet {
			still = 0
		}
		if still == 3 || errors.Is(err, errKilled) {
			return last
		}
	}
	_, log := e.transport.count()
	e.t.Fatalf("not quiet after %d rounds; last error %v; last writes %v", enough, last, log[max(0, len(log)-10):])
	return last
}

// mustSettle is settle, and fails the test on an error.
func (e *env) mustSettle() {
	e.t.Helper()
	if err := e.settle(); err != nil {
		e.t.Fatalf("reconcile: %v", err)
	}
}

func (e *env) condition(want mysqlv1.ConditionType) metav1.Condition {
	e.t.Helper()
	for _, c := range e.get().Status.Conditions {
		if c.Type == string(want) {
			return c
		}
	}
	e.t.Fatalf("there is no condition %s", want)
	return metav1.Condition{}
}

func (e *env) mustBe(want mysqlv1.ConditionType, status metav1.ConditionStatus, reason mysqlv1.Reason) metav1.Condition {
	e.t.Helper()
	c := e.condition(want)
	if c.Status != status || c.Reason != string(reason) {
		e.t.Fatalf("condition %s is %s %s (%s), want %s %s", want, c.Status, c.Reason, c.Message, status, reason)
	}
	return c
}

// kubernetes does what the StatefulSet and EndpointSlice controllers, the garbage collector and the kubelets would, and
// reports whether it changed anything.
func (e *env) kubernetes() bool {
	e.t.Helper()
	set := &appsv1.StatefulSet{}
	err := e.api.Get(e.t.Context(), e.key, set)
	switch {
	case apierrors.IsNotFound(err):
		return e.collectPods(nil)
	case err != nil:
		e.t.Fatal(err)
	case set.DeletionTimestamp != nil: // deleted with Orphan: the pods stay
		set.Finalizers = nil
		e.must(e.api.Update(e.t.Context(), set))
		return true
	}
	revision := revisionOf(set)
	changed := e.updateSet(set, revision)
	changed = e.scaleInPods(set) || changed
	for i := range int(*set.Spec.Replicas) {
		name := naming.Instance(e.key.Name, i)
		claim := e.ensureClaim(set, name)
		pod := e.ensurePod(set, name, revision)
		ran := e.runPod(name)
		changed = claim || pod || ran || changed
	}
	return e.syncEndpoints() || changed
}

func (e *env) must(err error) {
	e.t.Helper()
	if err != nil {
		e.t.Fatal(err)
	}
}

func revisionOf(set *appsv1.StatefulSet) string {
	text, err := json.Marshal(set.Spec.Template)
	if err != nil {
		panic(err) // Kubernetes' own types are always writable
	}
	sum := sha256.Sum256(text)
	return set.Name + "-" + hex.EncodeToString(sum[:5])
}

func (e *env) updateSet(set *appsv1.StatefulSet, revision string) bool {
	if set.Status.ObservedGeneration == set.Generation && set.Status.UpdateRevision == revision {
		return false
	}
	set.Status.ObservedGeneration, set.Status.UpdateRevision = set.Generation, revision
	e.must(e.api.Status().Update(e.t.Context(), set))
	return true
}

// collectPods deletes the pods of a StatefulSet that is gone, unless they were orphaned.
func (e *env) collectPods(keep map[string]bool) bool {
	e.t.Helper()
	list := &corev1.PodList{}
	e.must(e.api.List(e.t.Context(), list, client.InNamespace(e.key.Namespace)))
	cluster := &mysqlv1.MySQLCluster{}
	err := e.api.Get(e.t.Context(), e.key, cluster)
	if err == nil && cluster.DeletionTimestamp == nil {
		return false // deleted with Orphan
	}
	for i := range list.Items {
		if !keep[list.Items[i].Name] && metav1.GetControllerOf(&list.Items[i]) != nil {
			e.must(e.api.Delete(e.t.Context(), &list.Items[i], client.GracePeriodSeconds(0)))
			e.sim.endPod(list.Items[i].Name)
		}
	}
	return len(list.Items) > 0
}

// deletePod deletes a pod if it exists, as a user or a drain would.
func (e *env) deletePod(name string) {
	e.t.Helper()
	pod := &corev1.Pod{Namespace: e.key.Namespace, Name: name}
	e.must(client.IgnoreNotFound(e.api.Delete(e.t.Context(), pod, client.GracePeriodSeconds(0))))
}

// wipe deletes the PVC and the pod of an instance, as a user would after a disk failure.
func (e *env) wipe(name string) {
	e.t.Helper()
	e.deletePod(name)
	e.sim.wipe(name)
	claim := &corev1.PersistentVolumeClaim{}
	e.must(e.api.Get(e.t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: naming.PVC(name)}, claim))
	claim.Finalizers = nil // Kubernetes protects it as long as a pod uses it
	e.must(e.api.Update(e.t.Context(), claim))
	e.must(client.IgnoreNotFound(e.api.Delete(e.t.Context(), claim))) // it went with its pod if it was being deleted
}

func (e *env) ensureClaim(set *appsv1.StatefulSet, name string) bool {
	e.t.Helper()
	template := set.Spec.VolumeClaimTemplates[0]
	claim := &corev1.PersistentVolumeClaim{}
	key := types.NamespacedName{Namespace: set.Namespace, Name: naming.PVC(name)}
	switch err := e.api.Get(e.t.Context(), key, claim); {
	case err == nil && claim.Status.Phase == corev1.ClaimBound:
		return e.expands && e.expand(claim)
	case err != nil:
		claim = &corev1.PersistentVolumeClaim{
			Namespace: key.Namespace, Name: key.Name, Labels: set.Spec.Selector.MatchLabels,
			Spec: *template.Spec.DeepCopy(),
		}
		e.create(claim)
	}
	claim.Status.Phase = corev1.ClaimBound
	claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: claim.Spec.Resources.Requests[corev1.ResourceStorage]}
	e.must(e.api.Status().Update(e.t.Context(), claim))
	return true
}

func (e *env) expand(claim *corev1.PersistentVolumeClaim) bool {
	e.t.Helper()
	if equality.Semantic.DeepEqual(claim.Status.Capacity, claim.Spec.Resources.Requests) {
		return false
	}
	claim.Status.Capacity = claim.Spec.Resources.Requests
	e.must(e.api.Status().Update(e.t.Context(), claim))
	return true
}

func (e *env) ensurePod(set *appsv1.StatefulSet, name, revision string) bool {
	e.t.Helper()
	pod := &corev1.Pod{}
	err := e.api.Get(e.t.Context(), types.NamespacedName{Namespace: set.Namespace, Name: name}, pod)
	if err == nil {
		return false
	}
	e.sim.endPod(name)
	pod = &corev1.Pod{ObjectMeta: *set.Spec.Template.ObjectMeta.DeepCopy(), Spec: *set.Spec.Template.Spec.DeepCopy()}
	pod.Namespace, pod.Name = set.Namespace, name
	pod.Labels[appsv1.ControllerRevisionHashLabelKey], pod.Labels[appsv1.StatefulSetPodNameLabel] = revision, name
	pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))}
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{
		Name:                  naming.VolumeData,
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: naming.PVC(name)},
	})
	if e.scheduled {
		pod.Spec.NodeName = e.node(name).Name
	}
	err = e.api.Create(e.t.Context(), pod)
	if apierrors.IsInvalid(err) || apierrors.IsForbidden(err) {
		return false // the StatefulSet controller records an event and retries
	}
	e.must(err)
	return true
}

// runPod does what a kubelet does: it starts the pod, or says why it cannot, and reports readiness.
func (e *env) runPod(name string) bool {
	e.t.Helper()
	pod := &corev1.Pod{}
	err := e.api.Get(e.t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: name}, pod)
	if apierrors.IsNotFound(err) || name == e.unschedulable && pod.Status.Phase == corev1.PodPending {
		return false
	}
	e.must(err)
	before := pod.Status.DeepCopy()
	at := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == naming.ContainerMySQL })
	container := corev1.ContainerStatus{Name: naming.ContainerMySQL, Image: pod.Spec.Containers[at].Image}
	if e.resizes {
		container.Resources = &pod.Spec.Containers[at].Resources
	}
	state := corev1.ConditionFalse
	if container.Image == e.unpullable || slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Image == e.unpullable }) {
		container.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "not found"}
	} else {
		e.sim.runPod(name, cmp.Or(e.holds[container.Image], "9.7.4"))
		n, _ := naming.Ordinal(e.key.Name, name)
		pod.Status.PodIP = fmt.Sprintf("10.0.0.%d", n+1)
		pod.Status.PodIPs = []corev1.PodIP{{IP: pod.Status.PodIP}}
		pod.Status.Phase = corev1.PodRunning
		container.State.Running = &corev1.ContainerStateRunning{}
		if e.sim.isReady(name) {
			state, container.Ready = corev1.ConditionTrue, true
		}
	}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{container}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: state}}
	if same(before, &pod.Status) {
		return false
	}
	e.must(e.api.Status().Update(e.t.Context(), pod))
	return true
}

func same(a, b *corev1.PodStatus) bool {
	return a.PodIP == b.PodIP && a.Phase == b.Phase &&
		equality.Semantic.DeepEqual(a.Conditions, b.Conditions) &&
		equality.Semantic.DeepEqual(a.ContainerStatuses, b.ContainerStatuses)
}
