// SPDX-License-Identifier: Apache-2.0

package upgradeable

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

// server is the API server of this package's tests.
var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// notes is a fake OLM condition that records every write.
type notes struct {
	mu    sync.Mutex
	is    metav1.Condition
	wrote []string
}

func (n *notes) Get(context.Context) metav1.Condition {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.is
}

func (n *notes) Set(_ context.Context, want metav1.Condition) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := []metav1.Condition{n.is}
	meta.SetStatusCondition(&list, want)
	n.is = list[0]
	n.wrote = append(n.wrote, string(want.Status)+" "+want.Reason)
	return nil
}

func (n *notes) written() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return append([]string(nil), n.wrote...)
}

// status writes a cluster status, as the cluster controller would.
func status(t *testing.T, cluster *mysqlv1.MySQLCluster, changes ...change) {
	t.Helper()
	template := newCluster(cluster.Name, changes...)
	for i := range template.Status.Conditions {
		template.Status.Conditions[i].Reason, template.Status.Conditions[i].LastTransitionTime = "Test", metav1.Now()
	}
	cluster.Status = template.Status
	if err := server.Client(t).Status().Update(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
}

func TestConditionFollowsFirstAndLastOperation(t *testing.T) {
	const timeout = 30 * time.Second
	g := gomega.NewWithT(t)
	mgr, err := ctrl.NewManager(server.Config(t), ctrl.Options{
		Scheme: kubeapi.Scheme(t), Metrics: metricsserver.Options{BindAddress: "0"}, HealthProbeBindAddress: "0",
	})
	if err != nil {
		t.Fatal(err)
	}
	// The condition has been True for a long time when the operator starts.
	olm := &notes{is: metav1.Condition{Status: metav1.ConditionTrue}}
	if err := (&Reconciler{Client: mgr.GetClient(), Condition: olm, Clock: clock.RealClock{}}).SetupWithManager(mgr); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(t.Context()) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil { // t.Context has ended by now
			t.Errorf("the manager ended with %v", err)
		}
	})
	g.Eventually(olm.written, timeout).Should(gomega.Equal([]string{"True Idle"}), "the condition is set even without clusters")

	var clusters []*mysqlv1.MySQLCluster
	namespace := server.Namespace(t)
	for _, name := range []string{"a", "b"} {
		cluster := &mysqlv1.MySQLCluster{
			Namespace: namespace, Name: name,
			Spec: mysqlv1.MySQLClusterSpec{Version: "9.7.4", Storage: mysqlv1.StorageSpec{Size: resource.MustParse("1Gi")}},
		}
		if err := server.Client(t).Create(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
		clusters = append(clusters, cluster)
	}
	status(t, clusters[0], cloning)
	g.Eventually(olm.written, timeout).Should(gomega.Equal([]string{"True Idle", "False Cloning"}))
	status(t, clusters[1], closed, progressing)
	status(t, clusters[0])
	g.Eventually(olm.written, timeout).Should(gomega.Equal([]string{"True Idle", "False Cloning", "False ClientsWait"}), "the other one is still busy")
	status(t, clusters[1])
	g.Eventually(olm.written, timeout).Should(gomega.Equal([]string{"True Idle", "False Cloning", "False ClientsWait", "True Idle"}))
}

// An operator that crashes before it becomes the leader must not block the upgrade that fixes it.
func TestCrashingOperatorReleasesOverdueCondition(t *testing.T) {
	tests := map[string]struct {
		is   metav1.Condition
		want []string
	}{
		"False for too long":         {told(metav1.Condition{Status: metav1.ConditionFalse}, maxBlock), []string{"True WaitedLongEnough"}},
		"False since a moment":       {told(metav1.Condition{Status: metav1.ConditionFalse}, time.Minute), nil},
		"True, or never set, is let": {metav1.Condition{}, nil},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			olm := &notes{is: test.is}
			r := &Reconciler{Condition: olm, Clock: clocktesting.NewFakePassiveClock(now)}
			if err := r.Release(t.Context()); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, olm.written()); diff != "" {
				t.Errorf("writes mismatch (-want +got):\n%s", diff)
			}
		})
	}
}
