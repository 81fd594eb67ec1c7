// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"context"
	"errors"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	kubeevents "k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// unreachable are instances that have never reported.
type unreachable struct{}

func (unreachable) Observe(instances.Key) clusterstate.Observation { return clusterstate.Observation{} }

func (unreachable) Send(context.Context, instances.Key, any) error { return errors.New("unreachable") }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// bootstrapped creates what the cluster controller leaves of a cluster with one member and one desired read replica.
func bootstrapped(t *testing.T, r *Reconciler) *mysqlv1.MySQLCluster {
	t.Helper()
	c := &mysqlv1.MySQLCluster{Namespace: server.Namespace(t), Name: "db"}
	c.Spec.Version, c.Spec.Replicas, c.Spec.ReadReplicas = "9.7.4", new(int32(1)), 1
	c.Spec.Storage.Size = resource.MustParse("3Gi")
	must(t, r.Client.Create(t.Context(), c))
	current := revision.Of(c)
	c.Status.HA = &mysqlv1.HAStatus{Bootstrapped: true, Opened: true, ClusterUID: "uid", Epoch: 1, Revision: 1, Primary: "db-0"}
	c.Status.Rollout = &mysqlv1.RolloutStatus{Revision: current.Name, LastGoodRevision: current.Name, Revisions: []mysqlv1.RevisionStatus{current.Status()}}
	must(t, r.Client.Status().Update(t.Context(), c))
	members, err := resources.StatefulSet(resources.Input{Cluster: c, Platform: r.Platform}, nil)
	must(t, err)
	must(t, r.Client.Apply(t.Context(), members, client.FieldOwner(naming.OwnerCluster)))
	return c
}

func TestReadReplicaGetsItsPVCAndPodAfterItsCertificate(t *testing.T) {
	api := server.Client(t)
	r := &Reconciler{
		Client: kube.NewClient(api, api), Uncached: api, Instances: unreachable{}, Clock: clock.RealClock{},
		Platform: resources.Platform{OperatorImage: "operator:test", MySQLRepository: "mysql", OperatorNamespace: naming.OperatorNamespace},
		Events:   events.NewRecorder(kubeevents.NewFakeRecorder(10), clock.RealClock{}),
	}
	c, name := bootstrapped(t, r), naming.ReadReplica("db", 0)
	key := func(name string) client.ObjectKey { return client.ObjectKey{Namespace: c.Namespace, Name: name} }
	reconcile := func(want string) {
		t.Helper()
		_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: key(c.Name)})
		must(t, err)
		must(t, api.Get(t.Context(), key(c.Name), c))
		if got := storedReadReplica(c.Status.ReadReplicas, name); got.Message != want {
			t.Fatalf("the status is %+v, want the message %q", got, want)
		}
	}
	reconcile("waiting for its certificate")

	must(t, api.Create(t.Context(), &corev1.Secret{
		Namespace: c.Namespace, Name: naming.SecretTLS(c.Name),
		Data: map[string][]byte{naming.CertKey(name): []byte("certificate")},
	}))
	reconcile("waiting for the StatefulSet to create its pod")
	claim, set := &corev1.PersistentVolumeClaim{}, &appsv1.StatefulSet{}
	must(t, api.Get(t.Context(), key(naming.PVC(name)), claim))
	must(t, api.Get(t.Context(), key(naming.ReadReplicaSet(c.Name)), set))
	if size := claim.Spec.Resources.Requests.Storage().String(); size != "3Gi" || *set.Spec.Replicas != 1 {
		t.Errorf("the PVC has %s and the StatefulSet %d pods, want 3Gi and 1", size, *set.Spec.Replicas)
	}
}
