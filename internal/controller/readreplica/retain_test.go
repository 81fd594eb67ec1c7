// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	kubeevents "k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// reporting are instances that all give the same report.
type reporting struct {
	unreachable

	latest clusterstate.Observation
}

func (r reporting) Observe(instances.Key) clusterstate.Observation { return r.latest }

func TestRemovalRetainsPVCWithDiscardedTransactions(t *testing.T) {
	api, recorder, now := server.Client(t), kubeevents.NewFakeRecorder(10), clocktesting.NewFakeClock(time.Unix(1e9, 0))
	reported, name := &wire.Snapshot{}, naming.ReadReplica("db", 0)
	r := &Reconciler{
		Client: kube.NewClient(api, api), Uncached: api, Clock: now, Events: events.NewRecorder(recorder, now),
		Instances: reporting{latest: clusterstate.Observation{Snapshot: reported, Received: now.Now()}},
		Platform:  resources.Platform{OperatorImage: "operator:test", MySQLRepository: "mysql", OperatorNamespace: naming.OperatorNamespace},
	}
	c, claim := bootstrapped(t, r), &corev1.PersistentVolumeClaim{}
	reconcile := func() (retained string) {
		t.Helper()
		_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(c)})
		must(t, err)
		claim = &corev1.PersistentVolumeClaim{}
		must(t, api.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.PVC(name)}, claim))
		return claim.Annotations[naming.AnnotationRetained]
	}
	must(t, api.Create(t.Context(), &corev1.Secret{
		Namespace: c.Namespace, Name: naming.SecretTLS(c.Name),
		Data: map[string][]byte{naming.CertKey(name): []byte("certificate")},
	}))
	reconcile()
	pod := &corev1.Pod{
		Namespace: c.Namespace, Name: name, Labels: claim.Labels,
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "mysql", Image: "mysql"}}},
	}
	must(t, api.Create(t.Context(), pod))
	const file = "7-i-binlog.000001"
	for _, reported.OnlyCopy = range []string{file, "", file} {
		if got := reconcile(); got != reported.GetOnlyCopy() {
			t.Fatalf("the PVC is marked with %q, want %q", got, reported.GetOnlyCopy())
		}
	}

	must(t, api.Patch(t.Context(), c, client.RawPatch(types.MergePatchType, []byte(`{"spec": {"readReplicas": 0}}`))))
	must(t, api.Delete(t.Context(), pod))
	if reconcile() != file || claim.DeletionTimestamp != nil || len(recorder.Events) != 1 {
		t.Fatalf("the PVC is %+v after %d events, want it retained with one", claim, len(recorder.Events))
	}
	if got := <-recorder.Events; !strings.Contains(got, "VolumeRetained") || !strings.Contains(got, file) {
		t.Errorf("the event is %q, want it to name the file", got)
	}
}
