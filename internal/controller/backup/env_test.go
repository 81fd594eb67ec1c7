// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	kubeevents "k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/backup"
	"github.com/keelson-dev/mysql-operator/internal/controller/backupschedule"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterbackup"
	"github.com/keelson-dev/mysql-operator/internal/controller/restore"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

// server is shared by the tests of all three backup controllers, which work on each other's objects.
var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// env is a namespace with restricted Pod Security and the four controllers, which have only the operator's RBAC
// permissions. The test plays the cluster controller, the Job controller and the kubelet.
type env struct {
	t         *testing.T
	namespace string
	api       client.Client
	clock     *clocktesting.FakePassiveClock
	sink      *kubeevents.FakeRecorder
	registry  *prometheus.Registry
	// served is the status that each running pod serves, by IP address.
	served                                 podStatuses
	clusters, schedules, backups, restores reconcile.Reconciler
	// inspections makes the helpers for Jobs see the hourly inspections, and no other Jobs.
	inspections bool
	// cutOff is the instance that cannot connect to a restore Job.
	cutOff string
	crash  crash
}

func (e *env) CheckSource(_ context.Context, key instances.Key, _ string) (string, error) {
	if key.Instance == e.cutOff {
		return "i/o timeout", nil
	}
	return "", nil
}

type podStatuses map[string]task.Status

func (p podStatuses) Fetch(_ context.Context, ip string) (task.Status, error) {
	if status, ok := p[ip]; ok {
		return status, nil
	}
	return task.Status{}, errors.New("connection refused")
}

func newEnv(t *testing.T) *env {
	t.Helper()
	e := &env{
		t: t, api: server.Client(t), sink: kubeevents.NewFakeRecorder(1000), registry: prometheus.NewRegistry(),
		served: podStatuses{},
	}
	namespace := &corev1.Namespace{
		GenerateName: "test-", Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	}
	e.create(namespace)
	e.namespace, e.clock = namespace.Name, clocktesting.NewFakePassiveClock(namespace.CreationTimestamp.Time)

	c := e.operatorClient()
	runner := taskpod.Runner{Client: kube.NewClient(c, c), Uncached: c, Fetcher: e.served}
	platform := resources.Platform{OperatorImage: "operator", MySQLRepository: "mysql", OperatorNamespace: "system"}
	recorder := events.NewRecorder(e.sink, e.clock)
	exported, err := metrics.NewBackups(e.registry)
	e.must(err)
	e.backups = &backup.Reconciler{Runner: runner, Platform: platform, Events: recorder, Clock: e.clock}
	e.restores = &restore.Reconciler{Tasks: runner, Instances: e, Platform: platform, Events: recorder, Clock: e.clock}
	e.clusters = &clusterbackup.Reconciler{Runner: runner, Platform: platform, Events: recorder, Metrics: exported, Clock: e.clock}
	e.schedules = &backupschedule.Reconciler{Runner: runner, Platform: platform, Events: recorder, Metrics: exported, Clock: e.clock}
	return e
}

// operatorClient returns a client that is bound to the role in config/rbac.
func (e *env) operatorClient() client.Client {
	const user = "operator"
	text, err := os.ReadFile("../../../config/rbac/role.yaml")
	e.must(err)
	role := &rbacv1.ClusterRole{}
	e.must(yaml.Unmarshal(text, role))
	e.must(client.IgnoreAlreadyExists(e.api.Create(e.t.Context(), role)))
	e.must(client.IgnoreAlreadyExists(e.api.Create(e.t.Context(), &rbacv1.ClusterRoleBinding{
		Name:     user,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user}},
	})))
	config := server.Config(e.t)
	config.Impersonate.UserName, config.QPS = user, -1
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		e.crash.RoundTripper = next
		return &e.crash
	})
	c, err := client.New(config, client.Options{Scheme: kubeapi.Scheme(e.t)})
	e.must(err)
	e.eventually(func() bool { return c.List(e.t.Context(), &corev1.PodList{}, client.InNamespace(e.namespace)) == nil })
	return c
}

// eventually waits for a cache of the API server itself.
func (e *env) eventually(done func() bool) {
	e.t.Helper()
	e.must(wait.PollUntilContextTimeout(e.t.Context(), 10*time.Millisecond, time.Minute, true,
		func(context.Context) (bool, error) { return done(), nil }))
}

func (e *env) must(err error) {
	e.t.Helper()
	if err != nil {
		e.t.Fatal(err)
	}
}

func (e *env) meta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: e.namespace, Name: name}
}

func (e *env) create(object client.Object) {
	e.t.Helper()
	e.must(e.api.Create(e.t.Context(), object))
}

// exists reads an object and reports whether it was found.
func (e *env) exists(name string, object client.Object) bool {
	e.t.Helper()
	err := e.api.Get(e.t.Context(), client.ObjectKey{Namespace: e.namespace, Name: name}, object)
	e.must(client.IgnoreNotFound(err))
	return err == nil
}

func get[T client.Object](e *env, name string, object T) T {
	e.t.Helper()
	if !e.exists(name, object) {
		e.t.Fatalf("%T %s does not exist", object, name)
	}
	return object
}

func list[T client.ObjectList](e *env, objects T) T {
	e.t.Helper()
	e.must(e.api.List(e.t.Context(), objects, client.InNamespace(e.namespace)))
	return objects
}

func (e *env) cluster() *mysqlv1.MySQLCluster { return get(e, "shop", &mysqlv1.MySQLCluster{}) }

func (e *env) backup(name string) *mysqlv1.MySQLBackup { return get(e, name, &mysqlv1.MySQLBackup{}) }

func (e *env) allBackups() []mysqlv1.MySQLBackup { return list(e, &mysqlv1.MySQLBackupList{}).Items }

func (e *env) secret(name string, data map[string]string) {
	e.t.Helper()
	e.create(&corev1.Secret{ObjectMeta: e.meta(name), StringData: data})
}

func (e *env) s3Secret() {
	e.secret("s3-credentials", map[string]string{"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key"})
}

// newCluster creates the healthy cluster shop on the timeline t1.
func (e *env) newCluster(settings *mysqlv1.BackupSpec) {
	ca, err := pki.NewCA(e.clock.Now())
	e.must(err)
	key, err := ca.KeyPEM()
	e.must(err)
	e.secret("shop-ca", map[string]string{naming.KeyCACert: string(ca.CertPEM()), naming.KeyCAKey: string(key)})
	e.secret("shop-tls", map[string]string{naming.KeyCACert: string(ca.CertPEM())})
	e.secret("shop-internal", map[string]string{naming.KeyClonePassword: "clone", naming.KeyCatchupPassword: "catchup"})
	e.create(&mysqlv1.MySQLCluster{ObjectMeta: e.meta("shop"), Spec: mysqlv1.MySQLClusterSpec{
		Version: "9.7.4", Storage: mysqlv1.StorageSpec{Size: resource.MustParse("1Gi")}, Backup: settings,
	}})
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.HA = &mysqlv1.HAStatus{ClusterUID: "t1", Bootstrapped: true, Opened: true, Primary: "shop-0"}
		s.ReadyReplicas = 3
		for i := range 3 {
			s.Instances = append(s.Instances, mysqlv1.InstanceStatus{Name: naming.Instance("shop", i), Ready: true, InSync: true})
		}
		meta.SetStatusCondition(&s.Conditions, metav1.Condition{Type: "Available", Status: metav1.ConditionTrue, Reason: "PrimaryOpen"})
	})
}

func (e *env) editCluster(change func(*mysqlv1.MySQLCluster)) {
	e.t.Helper()
	c := e.cluster()
	change(c)
	e.must(e.api.Update(e.t.Context(), c))
}

func (e *env) editStatus(change func(*mysqlv1.MySQLClusterStatus)) {
	e.t.Helper()
	c := e.cluster()
	change(&c.Status)
	e.must(e.api.Status().Update(e.t.Context(), c))
}

func (e *env) newBackup(name string, s mysqlv1.MySQLBackupSpec) {
	e.t.Helper()
	s.MySQLClusterRef.Name = "shop"
	e.create(&mysqlv1.MySQLBackup{ObjectMeta: e.meta(name), Spec: s})
}

func (e *env) reconcile(r reconcile.Reconciler, name string) {
	e.t.Helper()
	_, err := r.Reconcile(e.t.Context(), ctrl.Request{Namespace: e.namespace, Name: name})
	e.must(err)
}

// round reconciles the cluster and the schedules, then each backup, then the cluster and the schedules again.
func (e *env) round() {
	e.t.Helper()
	creators := func() {
		e.reconcile(e.clusters, "shop")
		for _, s := range list(e, &mysqlv1.MySQLBackupScheduleList{}).Items {
			e.reconcile(e.schedules, s.Name)
		}
	}
	creators()
	for _, b := range e.allBackups() {
		e.reconcile(e.backups, b.Name)
	}
	creators()
}

// after advances the clock and runs a round.
func (e *env) after(d time.Duration) {
	e.t.Helper()
	e.clock.SetTime(e.clock.Now().Add(d))
	e.round()
}

func (e *env) activeJobs() []batchv1.Job {
	return slices.DeleteFunc(list(e, &batchv1.JobList{}).Items, func(job batchv1.Job) bool {
		kind := task.Kind(job.Labels[naming.LabelTask])
		return taskpod.JobEnded(&job) || kind == task.KindRestore || (kind == task.KindInspect) != e.inspections
	})
}

func (e *env) wantNoJob() {
	e.t.Helper()
	if jobs := e.activeJobs(); len(jobs) > 0 {
		e.t.Fatalf("Job %s is active", jobs[0].Name)
	}
}

// job returns the only active Job and its task.
func (e *env) job() (*batchv1.Job, task.Task) {
	e.t.Helper()
	jobs := e.activeJobs()
	if len(jobs) != 1 {
		e.t.Fatalf("%d Jobs are active, want 1; backups: %+v", len(jobs), e.allBackups())
	}
	return &jobs[0], e.taskOf(jobs[0].Spec.Template)
}

func (e *env) taskOf(template corev1.PodTemplateSpec) task.Task {
	decoded, err := task.Decode(template.Spec.Containers[0].Env[0].Value)
	e.must(err)
	return decoded
}

// setPod creates a pod from a template unless it exists, and sets its status.
func (e *env) setPod(name string, template corev1.PodTemplateSpec, phase corev1.PodPhase, state corev1.ContainerState) {
	e.t.Helper()
	pod := &corev1.Pod{}
	if !e.exists(name, pod) {
		pod = &corev1.Pod{ObjectMeta: e.meta(name), Spec: template.Spec}
		pod.Labels = template.Labels
		e.create(pod)
	}
	pod.Status.Phase, pod.Status.PodIP = phase, jobIP
	if pod.Labels[naming.LabelTask] == string(task.KindArchive) {
		pod.Status.PodIP = archiverIP
	}
	pod.Status.PodIPs = nil
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerTask, State: state}}
	e.must(e.api.Status().Update(e.t.Context(), pod))
}

// These addresses are only keys of podStatuses.
const (
	jobIP      = "192.0.2.1"
	archiverIP = "192.0.2.2"
)

var running = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}

// run lets the active Job's pod run and serve a status.
func (e *env) run(status task.Status) {
	e.t.Helper()
	job, _ := e.job()
	e.setPod(job.Name, job.Spec.Template, corev1.PodRunning, running)
	e.served[jobIP] = status
	e.round()
}

// finish ends the active Job with a final status, runs a round, and returns the Job's task.
func (e *env) finish(status task.Status) task.Task {
	e.t.Helper()
	job, work := e.job()
	e.endJob(job, status)
	e.after(time.Second)
	return work
}

func (e *env) endJob(job *batchv1.Job, status task.Status) {
	e.t.Helper()
	message, err := json.Marshal(status)
	e.must(err)
	exit, phase := &corev1.ContainerStateTerminated{Message: string(message)}, corev1.PodSucceeded
	now := metav1.NewTime(e.clock.Now())
	types := []batchv1.JobConditionType{batchv1.JobSuccessCriteriaMet, batchv1.JobComplete}
	job.Status.StartTime, job.Status.CompletionTime = &now, &now
	if status.Error != "" {
		exit.ExitCode, phase, job.Status.CompletionTime = 1, corev1.PodFailed, nil
		types = []batchv1.JobConditionType{batchv1.JobFailureTarget, batchv1.JobFailed}
	}
	e.setPod(job.Name, job.Spec.Template, phase, corev1.ContainerState{Terminated: exit})
	for _, t := range types {
		job.Status.Conditions = append(job.Status.Conditions, batchv1.JobCondition{Type: t, Status: corev1.ConditionTrue})
	}
	e.must(e.api.Status().Update(e.t.Context(), job))
}

// succeed completes the active backup Job.
func (e *env) succeed(deleted ...string) task.Task {
	e.t.Helper()
	return e.finish(task.Status{Backup: &task.BackupResult{Copies: 1, Size: 312 << 20, Deleted: deleted}})
}

func (e *env) want(conditions []metav1.Condition, t mysqlv1.ConditionType, reason mysqlv1.Reason, message string) {
	e.t.Helper()
	got := ptr.Deref(meta.FindStatusCondition(conditions, string(t)), metav1.Condition{})
	if got.Reason != string(reason) || !strings.Contains(got.Message, message) {
		e.t.Fatalf("%s is %s %s: %q; want %s with %q", t, got.Status, got.Reason, got.Message, reason, message)
	}
}

func (e *env) wantBackup(name string, phase mysqlv1.OperationPhase, reason mysqlv1.Reason, message string) {
	e.t.Helper()
	status := e.backup(name).Status
	e.want(status.Conditions, mysqlv1.ConditionComplete, reason, message)
	if status.Phase != phase {
		e.t.Fatalf("backup %s is %s, want %s", name, status.Phase, phase)
	}
}

func (e *env) wantCluster(t mysqlv1.ConditionType, reason mysqlv1.Reason, message string) {
	e.t.Helper()
	e.want(e.cluster().Status.Conditions, t, reason, message)
}

func (e *env) wantEvent(text string) {
	e.t.Helper()
	var seen []string
	for len(e.sink.Events) > 0 {
		if seen = append(seen, <-e.sink.Events); strings.Contains(seen[len(seen)-1], text) {
			return
		}
	}
	e.t.Fatalf("no event with %q in %q", text, seen)
}
