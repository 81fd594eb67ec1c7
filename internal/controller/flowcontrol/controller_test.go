// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/testing/kubeapi"
)

var server kubeapi.Server

func TestMain(m *testing.M) { server.Main(m) }

// fixture is a cluster of three on a real API server, with the snapshots of its instances.
type fixture struct {
	*testing.T
	api        client.Client
	cluster    *mysqlv1.MySQLCluster
	reconciler *Reconciler
	clock      *clocktesting.FakeClock

	mu      sync.Mutex
	reports map[string]*wire.Snapshot
	ignored []string
}

func (f *fixture) SetBound(_ context.Context, key instances.Key, request *wire.SetBoundRequest) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ignored = request.GetIgnored()
	f.reports[key.Instance] = &wire.Snapshot{
		Instance: key.Instance, Server: &wire.Server{}, CatchUp: f.reports[key.Instance].GetCatchUp(), MaxCatchUpMilliseconds: new(request.GetMilliseconds()),
		LenientBound: new(request.GetLenient()),
	}
	return nil
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{
		T: t, api: server.Client(t), cluster: &mysqlv1.MySQLCluster{}, clock: clocktesting.NewFakeClock(time.Unix(1e9, 0)),
		reports: map[string]*wire.Snapshot{},
	}
	f.reconciler = &Reconciler{Client: kube.NewClient(f.api, f.api), Instances: f, Clock: f.clock, Observe: func(key instances.Key) clusterstate.Observation {
		return clusterstate.Observation{Snapshot: f.reports[key.Instance], Received: f.clock.Now()}
	}}
	f.cluster.Namespace, f.cluster.Name = server.Namespace(t), "db"
	f.cluster.Spec = mysqlv1.MySQLClusterSpec{Version: "9.7.4"}
	f.cluster.Spec.Storage.Size = resource.MustParse("1Gi")
	f.must(f.api.Create(t.Context(), f.cluster))
	ha := &mysqlv1.HAStatus{Primary: "db-0"}
	for _, name := range []string{"db-0", "db-1", "db-2"} {
		pod := &corev1.Pod{
			Namespace: f.cluster.Namespace, Name: name, Labels: resources.Selector(f.cluster),
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "mysql", Image: "mysql"}}},
		}
		f.must(f.api.Create(t.Context(), pod))
		pod.Status.PodIP = "192.0.2.1"
		f.must(f.api.Status().Update(t.Context(), pod))
		ha.InSync = append(ha.InSync, mysqlv1.MemberStatus{Name: name, Incarnation: name})
		f.reports[name] = &wire.Snapshot{Instance: name, Server: &wire.Server{}, CatchUp: &wire.CatchUp{}, MaxCatchUpMilliseconds: new(int64(0))}
	}
	f.cluster.Status.HA = ha
	f.must(f.api.Status().Update(t.Context(), f.cluster))
	f.patch(`{"spec": {"failover": {"maxCatchUpTime": "2s"}}}`)
	return f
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

// reconcile checks the condition afterwards, and reports whether another reconcile is due soon.
func (f *fixture) reconcile(reason mysqlv1.Reason, text string) (again bool) {
	f.Helper()
	key := client.ObjectKeyFromObject(f.cluster)
	result, err := f.reconciler.Reconcile(f.Context(), ctrl.Request{NamespacedName: key})
	f.must(err)
	f.cluster = &mysqlv1.MySQLCluster{}
	f.must(f.api.Get(f.Context(), key, f.cluster))
	var got metav1.Condition
	if c := meta.FindStatusCondition(f.cluster.Status.Conditions, string(mysqlv1.ConditionCatchUpBounded)); c != nil {
		got = *c
	}
	if got.Reason != string(reason) || !strings.Contains(got.Message, text) {
		f.Fatalf("condition = %+v, want %s with %q", got, reason, text)
	}
	return result.RequeueAfter < deliveryInterval/2
}

func (f *fixture) wantBound(milliseconds int64) {
	f.Helper()
	for name, s := range f.reports {
		if got := s.GetMaxCatchUpMilliseconds(); got != milliseconds {
			f.Errorf("%s has a bound of %d ms, want %d", name, got, milliseconds)
		}
	}
}

func TestBoundReachesEveryMemberAndOneThatReturns(t *testing.T) {
	f := newFixture(t)
	f.reconcile(mysqlv1.ReasonWithinBound, "within 2s")
	f.wantBound(2000)

	away := f.reports["db-2"]
	delete(f.reports, "db-2")
	f.patch(`{"spec": {"failover": null}}`)
	f.reconcile("", "")
	if !f.reconcile("", "") {
		t.Fatal("the controller has stopped while db-2 may still have the bound")
	}
	f.reports["db-2"] = &wire.Snapshot{Instance: "db-2"}
	if !f.reconcile("", "") {
		t.Fatal("the controller has stopped before the restarted manager reported its bound")
	}
	f.reports["db-2"] = away
	f.reconcile("", "")
	if f.wantBound(5000); f.reconcile("", "") {
		t.Error("the controller still checks a cluster without the field often")
	}
}

func TestDefaultBoundFollowsTheSwitchoverTimeout(t *testing.T) {
	f := newFixture(t)
	for _, step := range []struct {
		spec         string
		milliseconds int64
	}{
		{`{"failover": null}`, 5000},
		{`{"switchover": {"timeout": "30s"}}`, 30000},
		{`{"switchover": {"timeout": "1s"}}`, 2000},
		{`{"mysql": {"config": {"binlog_group_commit_sync_delay": "0"}}}`, 0},
		{`{"mysql": null}`, 2000},
		{`{"replicas": 1}`, 0},
	} {
		f.patch(`{"spec": ` + step.spec + `}`)
		f.reconcile("", "")
		f.wantBound(step.milliseconds)
	}
}

func TestOnlyTheDefaultBoundIsLenient(t *testing.T) {
	f := newFixture(t)
	f.patch(`{"spec": {"failover": null}}`)
	if f.reconcile("", ""); !f.reports["db-0"].GetLenientBound() {
		t.Error("the default bound is not lenient")
	}
	f.patch(`{"spec": {"failover": {"maxCatchUpTime": "5s"}}}`)
	if f.reconcile(mysqlv1.ReasonWithinBound, ""); f.reports["db-0"].GetLenientBound() {
		t.Error("the same bound is still lenient after the user has set it")
	}
}

func TestChangingEstimatesAndShortExcessesCauseNoWrite(t *testing.T) {
	f := newFixture(t)
	f.reconcile(mysqlv1.ReasonWithinBound, "")
	version := f.cluster.ResourceVersion
	for _, milliseconds := range []int64{0, 900, 2500, 3000, 1200, 2500, 2500, 0} {
		f.reports["db-1"].CatchUp, f.reports["db-2"].CatchUp = &wire.CatchUp{Milliseconds: milliseconds}, &wire.CatchUp{Milliseconds: 60000}
		f.clock.Step(checkInterval)
		f.reconcile(mysqlv1.ReasonWithinBound, "")
	}
	if f.cluster.ResourceVersion != version {
		t.Error("the status was written")
	}
}

func TestConditionNamesWhyTheBoundIsExceeded(t *testing.T) {
	donor := &wire.CatchUp{Milliseconds: 3000, ApplierStopped: true}
	for reason, test := range map[mysqlv1.Reason]struct {
		one, other *wire.CatchUp
		text       string
	}{
		mysqlv1.ReasonReplicasBehind:  {donor, &wire.CatchUp{Milliseconds: 9000, Cause: "applies many transactions, most on `a`.`b`"}, "`a`.`b`"},
		mysqlv1.ReasonLongTransaction: {nil, &wire.CatchUp{Milliseconds: 3000, StalledMilliseconds: 3000, Cause: "runs a long statement: DROP"}, "DROP"},
		mysqlv1.ReasonApplierStopped:  {donor, nil, "backup"},
		mysqlv1.ReasonNotMeasured:     {nil, nil, ""},
	} {
		t.Run(string(reason), func(t *testing.T) {
			f := newFixture(t)
			f.reconcile(mysqlv1.ReasonWithinBound, "")
			f.reports["db-1"].CatchUp, f.reports["db-2"].CatchUp = test.one, test.other
			f.reconcile(mysqlv1.ReasonWithinBound, "")
			f.clock.Step(tolerance)
			f.reconcile(reason, test.text)
		})
	}
}

func TestLargeExcessIsReportedAtOnce(t *testing.T) {
	f := newFixture(t)
	f.reconcile(mysqlv1.ReasonWithinBound, "")
	f.reports["db-1"].CatchUp, f.reports["db-2"].CatchUp = &wire.CatchUp{Milliseconds: 4100}, &wire.CatchUp{Milliseconds: 60000}
	f.reconcile(mysqlv1.ReasonReplicasBehind, "")
}

func TestBrokenReplicaWithASmallBacklogIsNotWithinTheBound(t *testing.T) {
	f := newFixture(t)
	delete(f.reports, "db-2")
	f.reports["db-1"].Server.ApplierError = "duplicate key"
	f.reconcile(mysqlv1.ReasonApplierStopped, "error")
}

func TestConflictingSettingThatPassedTheWebhookEndsTheDelay(t *testing.T) {
	f := newFixture(t)
	f.reconcile(mysqlv1.ReasonWithinBound, "")
	f.patch(`{"spec": {"mysql": {"config": {"binlog_group_commit_sync_delay": "100"}}}}`)
	f.reconcile(mysqlv1.ReasonInvalidSpec, "remove one of them")
	f.wantBound(0)
}

func TestPausedClusterKeepsItsBound(t *testing.T) {
	f := newFixture(t)
	f.reconcile(mysqlv1.ReasonWithinBound, "")
	f.patch(`{"metadata": {"annotations": {"mysql.keelson.dev/paused": "true"}}, "spec": {"failover": {"maxCatchUpTime": "9s"}}}`)
	f.reconcile(mysqlv1.ReasonWithinBound, "")
	f.wantBound(2000)
}

func TestUpdateBoundsCatchUpOnlyWhileItAwaitsABacklog(t *testing.T) {
	f := newFixture(t)
	awaits := func(what string) {
		f.must(f.api.Status().Patch(t.Context(), f.cluster, client.RawPatch(types.MergePatchType, []byte(`{"status": {"rollout": {"waitingFor": "`+what+`"}}}`))))
	}
	f.patch(`{"spec": {"failover": null}}`)
	for _, step := range []struct {
		end          func()
		milliseconds int64
	}{
		{func() { awaits("Switchover") }, 5000},
		{func() { f.patch(`{"spec": {"mysql": {"config": {"binlog_group_commit_sync_delay": "100"}}}}`) }, 0},
		{func() { f.patch(`{"metadata": {"annotations": {"mysql.keelson.dev/paused": "true"}}}`) }, 5000},
	} {
		f.patch(`{"spec": {"mysql": null}}`)
		awaits("CatchUp")
		f.reconcile("", "")
		f.wantBound(updateBound.Milliseconds())
		step.end()
		f.reconcile("", "")
		f.wantBound(step.milliseconds)
	}
}

func TestReturnBoundsTheCatchUpOfItsTargetOnly(t *testing.T) {
	f := newFixture(t)
	f.patch(`{"spec": {"failover": null}}`)
	f.must(f.api.Status().Patch(t.Context(), f.cluster, client.RawPatch(types.MergePatchType, []byte(`{"status": {
		"mysql": {"version": "9.7.4"}, "instances": [{"name": "db-1"}, {"name": "db-2"}],
		"rollout": {"waitingFor": "CatchUp", "wayBack": {"series": "8.4", "instance": "db-1"}}}}`))))
	for _, step := range [][2]string{{"9.7.4", "db-1"}, {"8.4.2", "db-2"}} {
		f.patch(`{"spec": {"version": "` + step[0] + `"}}`)
		if f.reconcile("", ""); strings.Join(f.ignored, ",") != step[1] {
			t.Errorf("with version %s, %v are ignored, want %s", step[0], f.ignored, step[1])
		}
	}
}
