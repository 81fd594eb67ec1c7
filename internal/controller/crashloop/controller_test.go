// SPDX-License-Identifier: Apache-2.0

package crashloop

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolsevents "k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis/collect"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// world is a cluster with one Ready pod, whose mysqld exits before every reconcile while crashing is set.
type world struct {
	*gomega.WithT

	t        *testing.T
	api      client.Client
	cluster  *mysqlv1.MySQLCluster
	clock    *clocktesting.FakePassiveClock
	events   *toolsevents.FakeRecorder
	operator *Reconciler
	crashing bool
	exits    int64
}

func newWorld(t *testing.T, backup *mysqlv1.BackupSpec) *world {
	t.Helper()
	w := &world{WithT: gomega.NewWithT(t), t: t, api: server.Client(t), events: toolsevents.NewFakeRecorder(100), crashing: true}
	w.cluster = &mysqlv1.MySQLCluster{
		Namespace: server.Namespace(t), Name: "db",
		Spec: mysqlv1.MySQLClusterSpec{Version: "9.7.4", Storage: mysqlv1.StorageSpec{Size: resource.MustParse("1Gi")}, Backup: backup},
	}
	w.Expect(w.api.Create(t.Context(), w.cluster)).To(gomega.Succeed())
	w.clock = clocktesting.NewFakePassiveClock(w.cluster.CreationTimestamp.Add(-24 * time.Hour))
	node := &corev1.Node{GenerateName: "node-"}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeMemoryPressure, Status: corev1.ConditionTrue}}
	w.Expect(w.api.Create(t.Context(), node)).To(gomega.Succeed())
	w.addPod("db-0", resources.Selector(w.cluster), node.Name, corev1.ContainerStatus{
		Name: "mysql", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
	})
	w.restartOperator()
	return w
}

func (w *world) addPod(name string, labels map[string]string, node string, status corev1.ContainerStatus) {
	pod := &corev1.Pod{
		Namespace: w.cluster.Namespace, Name: name, Labels: labels,
		Spec: corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: status.Name, Image: "image"}}},
	}
	w.Expect(w.api.Create(w.t.Context(), pod)).To(gomega.Succeed())
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{status}
	w.Expect(w.api.Status().Update(w.t.Context(), pod)).To(gomega.Succeed())
}

func (w *world) Get(instances.Key) (instances.Observation, bool) {
	return instances.Observation{Connected: true, Snapshot: &wire.Snapshot{ManagerId: "m", MysqldExits: w.exits}}, true
}

func (w *world) restartOperator() {
	openLog := func(context.Context, client.ObjectKey, *corev1.PodLogOptions) (io.ReadCloser, error) {
		const line = ` {"level":"ERROR","logger":"mysqld","code":"MY-012224","msg":"Checksum mismatch near 'hunter2'"}`
		return io.NopCloser(strings.NewReader(w.clock.Now().Format(time.RFC3339) + line)), nil
	}
	w.operator = &Reconciler{
		Client: kube.NewClient(w.api, w.api), Uncached: w.api,
		Collector: collect.Collector{Reader: w.api, OpenLog: openLog},
		Instances: w, Platform: resources.Platform{OperatorImage: "operator"}, Events: events.NewRecorder(w.events, w.clock), Clock: w.clock,
	}
}

// pass reconciles once a minute, and returns the last result.
func (w *world) pass(minutes int) (result ctrl.Result) {
	for range minutes {
		if w.clock.SetTime(w.clock.Now().Add(time.Minute)); w.crashing {
			w.exits++
		}
		var err error
		result, err = w.operator.Reconcile(w.t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(w.cluster)})
		w.Expect(err).To(gomega.Succeed())
	}
	return result
}

func (w *world) state() *state {
	s, err := w.operator.load(w.t.Context(), w.cluster)
	w.Expect(err).To(gomega.Succeed())
	return s
}

func (w *world) jobs() []batchv1.Job {
	jobs, err := w.operator.Jobs(w.t.Context(), w.cluster.Namespace, nil)
	w.Expect(err).To(gomega.Succeed())
	return jobs
}

func TestIncidentGetsOneReportAcrossOperatorRestarts(t *testing.T) {
	w := newWorld(t, nil)
	w.pass(6) // the first reconcile only reads the count of exits
	w.Expect(w.state().stored).To(gomega.BeNil())
	w.pass(1)
	s := w.state()
	w.Expect(s.reports[s.Latest]).To(gomega.And(
		gomega.ContainSubstring("reason: DataCorruption"), gomega.ContainSubstring("MemoryPressure=True"), gomega.Not(gomega.ContainSubstring("hunter2"))))
	w.Expect(w.events.Events).To(gomega.Receive(gomega.HaveSuffix("db-0 (DataCorruption); see " + s.Latest + " in ConfigMap db-diagnosis")))

	w.pass(7)
	w.restartOperator()
	w.pass(8)
	w.Expect(w.state().stored.ResourceVersion).To(gomega.Equal(s.stored.ResourceVersion))
	w.Expect(w.events.Events).To(gomega.BeEmpty())

	for incident := 2; incident <= maxReports+1; incident++ {
		w.crashing = false
		w.Expect(w.pass(5)).To(gomega.BeZero(), "a recovered cluster is not polled")
		w.crashing = true
		w.pass(6)
		w.Expect(w.events.Events).To(gomega.HaveLen(incident - 1))
		w.Expect(w.state().reports).To(gomega.HaveLen(min(incident, maxReports)))
	}
	w.Expect(w.state().reports).NotTo(gomega.HaveKey(s.Latest))
}

func TestConfigMapOfAnEarlierClusterIsAdopted(t *testing.T) {
	w := newWorld(t, nil)
	left := &corev1.ConfigMap{
		Namespace: w.cluster.Namespace, Name: ConfigMapName("db"), Labels: resources.Selector(w.cluster),
		Data: map[string]string{keyState: `{"reported":["db-0"]}`},
	}
	w.Expect(w.api.Create(t.Context(), left)).To(gomega.Succeed())
	w.pass(8)
	w.Expect(w.events.Events).To(gomega.HaveLen(1))
	w.Expect(metav1.IsControlledBy(w.state().stored, w.cluster)).To(gomega.BeTrue())
}

func TestReportMovesToBackupStore(t *testing.T) {
	w := newWorld(t, &mysqlv1.BackupSpec{})
	w.pass(7)
	w.restartOperator()
	w.pass(1)
	s, jobs := w.state(), w.jobs()
	w.Expect(jobs).To(gomega.HaveLen(1))
	w.Expect(w.events.Events).To(gomega.BeEmpty())
	container := jobs[0].Spec.Template.Spec.Containers[0]
	given, err := task.Decode(container.Env[0].Value)
	w.Expect(given.Report, err).To(gomega.Equal(&task.Report{Name: s.Latest, Content: []byte(s.reports[s.Latest])}))
	w.Expect(container.Image).To(gomega.Equal("operator"))

	w.addPod("upload", map[string]string{batchv1.ControllerUidLabel: string(jobs[0].UID)}, "", corev1.ContainerStatus{
		Name:  container.Name,
		State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(task.Status{}.TerminationMessage())}},
	})
	w.pass(8)
	w.Expect(w.events.Events).To(gomega.Receive(gomega.HaveSuffix(s.Latest + " in local://db-backups/" + w.cluster.Namespace + "/db/diagnosis")))
	w.Expect(w.events.Events).To(gomega.BeEmpty())
	w.Expect(w.state().reports).To(gomega.BeEmpty())
	w.Expect(w.jobs()).To(gomega.BeEmpty())
}

func TestReportStaysInConfigMapIfStoreFails(t *testing.T) {
	for cause, backup := range map[string]*mysqlv1.BackupSpec{"does not exist": {StoragePath: "s3://bucket"}, "did not finish in time": {}} {
		w := newWorld(t, backup)
		w.pass(12)
		w.Expect(w.events.Events).To(gomega.Receive(gomega.MatchRegexp("in ConfigMap db-diagnosis. The backup store failed: .*" + cause)))
		w.Expect(w.events.Events).To(gomega.BeEmpty())
		w.Expect(w.state().reports).To(gomega.HaveLen(1))
		w.Expect(w.jobs()).To(gomega.BeEmpty())
	}
}
