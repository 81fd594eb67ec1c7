// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	k8sevents "k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// fixture is a cluster of three on a real API server, whose replicas have had a clean pass.
type fixture struct {
	*testing.T

	api        client.Client
	cluster    *mysqlv1.MySQLCluster
	reconciler *Reconciler
	clock      *clocktesting.FakeClock
	sink       *k8sevents.FakeRecorder
	// report is that of the primary, and order the last one that it has got.
	report       *wire.VerificationReport
	order        *wire.VerificationOrder
	incarnations map[string]string
}

func (f *fixture) DirectVerification(_ context.Context, _ instances.Key, order *wire.VerificationOrder) error {
	f.order, f.report.Order, f.report.Epoch = order, order.GetId(), order.GetEpoch()
	return nil
}

func (f *fixture) observe(key instances.Key) clusterstate.Observation {
	return clusterstate.Observation{Received: f.clock.Now(), Snapshot: &wire.Snapshot{
		Marker: &wire.Marker{Initialized: true, Incarnation: f.incarnations[key.Instance], Epoch: f.cluster.Status.HA.Epoch},
		Server: &wire.Server{Open: true}, Verification: f.report,
	}}
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{
		T: t, api: server.Client(t), cluster: &mysqlv1.MySQLCluster{}, clock: clocktesting.NewFakeClock(time.Unix(1e9, 0)),
		sink: k8sevents.NewFakeRecorder(100), report: &wire.VerificationReport{}, incarnations: map[string]string{},
	}
	verified, err := metrics.NewVerification(prometheus.NewRegistry())
	f.must(err)
	f.reconciler = &Reconciler{
		Client: kube.NewClient(f.api, f.api), Instances: f, Clock: f.clock, Observe: f.observe, Metrics: verified, Events: events.NewRecorder(f.sink, f.clock),
	}
	f.cluster.Namespace, f.cluster.Name = server.Namespace(t), "db"
	f.cluster.Spec = mysqlv1.MySQLClusterSpec{Version: "9.7.4", Replicas: new(int32(3))}
	f.cluster.Spec.Storage.Size = resource.MustParse("1Gi")
	f.must(f.api.Create(t.Context(), f.cluster))
	f.cluster.Status.HA = &mysqlv1.HAStatus{Primary: "db-0", Opened: true, Epoch: 1, MinInSync: 2}
	for _, name := range []string{"db-0", "db-1", "db-2"} {
		f.cluster.Status.Instances, f.incarnations[name] = append(f.cluster.Status.Instances, mysqlv1.InstanceStatus{Name: name}), "first"
	}
	f.must(f.api.Status().Update(t.Context(), f.cluster))
	f.report.Replicas = []*wire.ReplicaVerification{clean("db-1", 1000), clean("db-2", 2000)}
	return f
}

func clean(name string, at int64) *wire.ReplicaVerification {
	return &wire.ReplicaVerification{Instance: &wire.Member{Name: name, Incarnation: "first"}, PassedAt: at, CleanAt: at}
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) patch(text string) {
	f.Helper()
	f.must(f.api.Patch(f.Context(), f.cluster, client.RawPatch(types.MergePatchType, []byte(text))))
}

func (f *fixture) annotate(key, value string) {
	f.Helper()
	f.patch(fmt.Sprintf(`{"metadata": {"annotations": {%q: %q}}}`, key, value))
}

// reconcile runs twice, because the first time may only deliver an order. It returns the message of the condition.
func (f *fixture) reconcile(reason mysqlv1.Reason, text string) string {
	f.Helper()
	key := client.ObjectKeyFromObject(f.cluster)
	for range 2 {
		_, err := f.reconciler.Reconcile(f.Context(), ctrl.Request{NamespacedName: key})
		f.must(err)
	}
	f.cluster = &mysqlv1.MySQLCluster{}
	f.must(f.api.Get(f.Context(), key, f.cluster))
	got := ptr.Deref(meta.FindStatusCondition(f.cluster.Status.Conditions, string(mysqlv1.ConditionReplicasVerified)), metav1.Condition{})
	if got.Reason != string(reason) || !strings.Contains(got.Message, text) {
		f.Fatalf("condition = %+v, want %s with %q", got, reason, text)
	}
	return got.Message
}

func (f *fixture) expect(instance string, wantDiffers, wantRepair bool) { //nolint:revive // expected values
	f.Helper()
	if differs, repair := f.cluster.Status.Differs(instance, f.incarnations[instance]); differs != wantDiffers || repair != wantRepair {
		f.Errorf("%s: differs %t and repair %t in %+v", instance, differs, repair, f.cluster.Status.Verification)
	}
}

func (f *fixture) expectEvents(want ...string) {
	f.Helper()
	for _, text := range want {
		select {
		case got := <-f.sink.Events:
			if !strings.Contains(got, text) {
				f.Errorf("event %q, want %q", got, text)
			}
		default:
			f.Errorf("no event has %q", text)
		}
	}
}

func TestOrderFollowsTheSpecAndTheRequest(t *testing.T) {
	f := newFixture(t)
	f.reconcile(mysqlv1.ReasonReplicasEqual, "1970-01-01T00:16:40Z") // of the older pass
	version := f.cluster.ResourceVersion
	if f.reconcile(mysqlv1.ReasonReplicasEqual, ""); f.cluster.ResourceVersion != version || f.order.GetIntervalSeconds() != 86400 {
		t.Errorf("an idle cluster was written, or has the order %v", f.order)
	}
	f.patch(`{"spec": {"replication": {"verifyInterval": "1h"}}}`)
	f.annotate(naming.AnnotationVerify, `{"id": "copied", "object": "another"}`)
	if f.reconcile(mysqlv1.ReasonReplicasEqual, ""); f.order.GetIntervalSeconds() != 3600 || f.order.GetRequest() != "" {
		t.Errorf("the order is %v", f.order)
	}
	f.annotate(naming.AnnotationVerify, fmt.Sprintf(`{"id": "one", "object": %q, "database": "d", "table": "t"}`, f.cluster.UID))
	if f.reconcile(mysqlv1.ReasonReplicasEqual, ""); f.order.GetRequest() != "one" || f.order.GetTable() != "t" {
		t.Errorf("the order is %v", f.order)
	}
	f.report.Answered, f.report.Incomplete = "one", "why"
	f.reconcile(mysqlv1.ReasonReplicasEqual, "")
	if got := f.cluster.Status.Verification; got.Answered != "one" || got.Incomplete != "why" || f.order.GetRequest() != "" {
		t.Errorf("the status is %+v, and the order %v", got, f.order)
	}
}

func TestConditionIsNotTrueWithoutACompletePass(t *testing.T) {
	f := newFixture(t)
	f.report.Replicas[1].Unsettled = "table t: not compared"
	f.reconcile(mysqlv1.ReasonNotVerifiedYet, "db-2, table t")
	f.report.Replicas[1] = &wire.ReplicaVerification{Instance: f.report.GetReplicas()[1].GetInstance(), Waiting: "it lags"}
	f.reconcile(mysqlv1.ReasonNotVerifiedYet, "db-2 waits, because it lags")
	f.report = nil
	f.annotate(naming.AnnotationVerify, fmt.Sprintf(`{"id": "one", "object": %q}`, f.cluster.UID))
	if f.reconcile(mysqlv1.ReasonNotVerifiedYet, "must restart"); !strings.Contains(f.cluster.Status.Verification.Incomplete, "must restart") {
		t.Errorf("the request to a manager of 0.5.0 ends with %+v", f.cluster.Status.Verification)
	}
}

func TestWitnessedDifferenceIsRepaired(t *testing.T) {
	f := newFixture(t)
	f.report.Replicas[0].Differences = []string{"table t: other rows"}
	f.reconcile(mysqlv1.ReasonReplicaDiffers, "db-1 differs from the primary db-0 (table t: other rows)")
	f.expect("db-1", true, true)
	f.expect("db-2", false, false)
	f.incarnations["db-1"], f.report.Replicas[0] = "second", &wire.ReplicaVerification{Instance: &wire.Member{Name: "db-1", Incarnation: "second"}}
	f.reconcile(mysqlv1.ReasonNotVerifiedYet, "db-1")
	f.expectEvents("differs from the primary in table t", "another instance agrees", "it was re-cloned")
	if d := f.cluster.Status.Verification.Differences; len(d) != 1 || d[0].EndTime == nil || d[0].CleanTime.Unix() != 1000 {
		t.Errorf("the backups of db-1 cannot be marked from %+v", d)
	}
	f.clock.Step(endedKept + time.Minute)
	if f.reconcile(mysqlv1.ReasonNotVerifiedYet, ""); f.cluster.Status.Verification != nil {
		t.Errorf("a day later the status is %+v", f.cluster.Status.Verification)
	}
}

func TestDataIsKeptUntilTheUserAcceptsExactlyWhatWasFound(t *testing.T) {
	f := newFixture(t)
	for _, r := range f.report.GetReplicas() {
		r.Differences, r.Obstacle = []string{"table t: other rows"}, "no witness"
	}
	accept := func() {
		f.annotate(naming.AnnotationAccept, regexp.MustCompile(`replicas-\w+`).FindString(f.reconcile(mysqlv1.ReasonReplicaDiffers, "because no witness")))
	}
	accept()
	f.report.Replicas[1].Differences = append(f.report.Replicas[1].Differences, "table u: missing")
	f.reconcile(mysqlv1.ReasonReplicaDiffers, "value is not for these differences. If db-1 is right, promote it")
	accept()
	f.expect("db-1", true, false)
	f.reconcile(mysqlv1.ReasonReplicaDiffers, "one replica at a time")
	f.expect("db-1", true, true)
	f.expect("db-2", true, true)

	f.cluster.Status.HA.Primary, f.cluster.Status.HA.Epoch = "db-1", 2
	f.must(f.api.Status().Update(t.Context(), f.cluster))
	f.expect("db-1", false, false)
	f.expect("db-2", true, false)
	f.report.Replicas[0].Instance.Name = "db-0"
	f.reconcile(mysqlv1.ReasonReplicaDiffers, "The data is kept")
	f.expect("db-0", true, false)
	f.expect("db-2", true, false)
}

func TestErrantPolicyManualRevokesARepairThatWaits(t *testing.T) {
	f := newFixture(t)
	f.report.Replicas[0].Differences = []string{"table t: other rows"}
	f.reconcile(mysqlv1.ReasonReplicaDiffers, "one replica at a time")
	f.patch(`{"spec": {"replication": {"errantPolicy": "Manual"}}}`)
	f.reconcile(mysqlv1.ReasonReplicaDiffers, "errantPolicy is Manual")
	f.expect("db-1", true, false)
}

func TestStandbySiteIsReportedButNeverRepaired(t *testing.T) {
	f := newFixture(t)
	f.cluster.Spec.Sites = &mysqlv1.SitesSpec{Peers: []mysqlv1.SitePeer{{Stream: &mysqlv1.SiteStream{}}}}
	f.cluster.Status.Sites = &mysqlv1.SitesStatus{Role: mysqlv1.SitePrimary}
	condition := func() string {
		d := decide(f.reconciler.view(f.cluster, f.clock.Now()))
		f.cluster.Status.Verification = d.status
		return string(d.condition.Reason) + ": " + d.condition.Message
	}
	if got := condition(); !strings.HasPrefix(got, "ReplicasEqual: db-1, db-2 had") {
		t.Errorf("without a standby that can be compared: %s", got)
	}
	f.report.Replicas = append(f.report.Replicas, clean(naming.StandbySite, 1000))
	f.report.Replicas[2].Differences = []string{"table t: other rows"}
	if got := condition(); !strings.Contains(got, "spec.sites.rebuild") || f.cluster.Status.Differences()[0].RepairFrom != "" {
		t.Errorf("%s: %+v", got, f.cluster.Status.Verification)
	}
}
