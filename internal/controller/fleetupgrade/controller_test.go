// SPDX-License-Identifier: Apache-2.0

package fleetupgrade

import (
	"context"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/fleet"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// staleCache lists the clusters as they were.
type staleCache struct {
	client.Client

	list *mysqlv1.MySQLClusterList
}

func (s staleCache) List(_ context.Context, into client.ObjectList, _ ...client.ListOption) error {
	s.list.DeepCopyInto(into.(*mysqlv1.MySQLClusterList))
	return nil
}

func TestFleetUpgradePassesPausedClustersAndStopsAtARollback(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	api, err := client.New(server.Config(t), client.Options{Scheme: kubeapi.Scheme(t)})
	must(err)
	ns, clock := server.Namespace(t), clocktesting.NewFakePassiveClock(time.Unix(2e9, 0))
	api = client.NewNamespacedClient(api, ns)
	named := func(name string) *mysqlv1.MySQLCluster {
		return &mysqlv1.MySQLCluster{Namespace: ns, Name: name}
	}
	merge := func(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }
	setRollout := func(name, text string) {
		must(api.Status().Patch(t.Context(), named(name), merge(`{"status":{"rollout":`+text+`}}`)))
	}
	list := func() *mysqlv1.MySQLClusterList {
		out := &mysqlv1.MySQLClusterList{}
		must(api.List(t.Context(), out))
		return out
	}
	restarted := func() *Reconciler { return &Reconciler{Client: api, Clock: clock, Image: "new", Limit: 1} }
	expect := func(r *Reconciler, want string) {
		t.Helper()
		_, err := r.Reconcile(t.Context(), ctrl.Request{})
		must(err)
		var got []string
		for _, c := range list().Items {
			switch upgrade := c.Status.Rollout.OperatorUpgrade; {
			case upgrade.StoppedBy != "":
				got = append(got, c.Name+" stopped")
			case upgrade.Failure == "" && upgrade.AdmittedUntil.After(clock.Now()):
				got = append(got, c.Name+" admitted")
			}
		}
		if strings.Join(got, ", ") != want {
			t.Fatalf("got %q, want %s", got, want)
		}
	}
	for _, name := range []string{"a", "b", "c"} {
		c := named(name)
		c.Spec.Version, c.Spec.Storage.Size = "9.7.4", resource.MustParse("1Gi")
		c.Spec.UpdateStrategy.OperatorUpgrade = mysqlv1.UpdateAutomatic
		must(api.Create(t.Context(), c))
		setRollout(name, `{"waitingFor":"Fleet","operatorUpgrade":{"image":"new"}}`)
	}
	setRollout("a", `{"waitingFor":"Window"}`)
	r, stale := restarted(), list()
	expect(r, "b admitted")

	setRollout("a", `{"waitingFor":"Fleet"}`)
	stale.Items[0] = list().Items[0]
	r.Client = staleCache{api, stale}
	expect(r, "b admitted")

	setRollout("b", `{"waitingFor":"Soak","instance":"b-2"}`)
	clock.SetTime(clock.Now().Add(fleet.Lifetime))
	expect(restarted(), "b admitted")

	must(api.Patch(t.Context(), named("b"), merge(`{"metadata":{"annotations":{"`+naming.AnnotationPaused+`":"true"}}}`)))
	clock.SetTime(clock.Now().Add(fleet.Lifetime))
	expect(restarted(), "a admitted")

	setRollout("a", `{"operatorUpgrade":{"failure":"a-2 crashed"}}`)
	expect(restarted(), "b stopped, c stopped")

	must(api.Patch(t.Context(), named("a"), merge(`{"spec":{"updateStrategy":{"operatorUpgrade":"Manual"}}}`)))
	expect(restarted(), "c admitted")
}
