// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"time"
	"uuid"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// buildView builds the planner's only input: the observed state, and what scaling and a restore ask of the planner.
func buildView(s *scope) planner.View {
	return convert.WhileLoading(scaling.Adjust(scalingView(s, observedView(s))), restoreOf(s.cluster))
}

func observedView(s *scope) planner.View {
	view := planner.View{
		Now:             s.now,
		Spec:            viewSpec(s.cluster),
		HA:              convert.HAToPlanner(s.ha()),
		NewUID:          uuid.NewV4().String(),
		Request:         readRequest(s.cluster),
		Final:           finalHistory(s.cluster),
		UnreachableNode: s.partitionedNode,
	}
	for _, name := range s.names() {
		view.Instances = append(view.Instances, s.withVersion(viewInstance(s, name)))
	}
	requestUpdateSwitchover(s, &view)
	return withSite(view, s.cluster)
}

func viewSpec(cluster *mysqlv1.MySQLCluster) planner.Spec {
	initdb, spec := resources.InitDB(cluster), cluster.Spec
	return planner.Spec{
		Replicas:          int(resources.Replicas(cluster)),
		MinInSync:         int(resources.MinInSync(cluster)),
		Database:          initdb.Database,
		Owner:             initdb.Owner,
		Preferred:         spec.Replication.DataDurability == mysqlv1.DurabilityPreferred,
		FailoverDelay:     duration(spec.Failover.Delay),
		MaxCatchUp:        duration(spec.Failover.MaxCatchUpTime),
		MaxAckDelay:       duration(spec.Replication.MaxAckDelay),
		SwitchoverTimeout: switchoverTimeout(&spec),
		Follow:            importsData(cluster),
		KeepErrant:        spec.Replication.ErrantPolicy == mysqlv1.ErrantManual,
	}
}

// leastRoutedSwitchover is twice the second for which a primary waits for the router's sessions. With less, a busy
// session would abort every switchover.
const leastRoutedSwitchover = 2 * time.Second

func switchoverTimeout(spec *mysqlv1.MySQLClusterSpec) time.Duration {
	if spec.Router != nil && spec.Switchover.Timeout != nil {
		return max(spec.Switchover.Timeout.Duration, leastRoutedSwitchover)
	}
	return duration(spec.Switchover.Timeout)
}

func duration(d *metav1.Duration) time.Duration {
	return ptr.Deref(d, metav1.Duration{}).Duration
}

func viewInstance(s *scope, name string) planner.Instance {
	ordinal, _ := naming.Ordinal(s.cluster.Name, name)
	pod := s.pods[name]
	out := planner.Instance{
		Name:    name,
		Ordinal: ordinal,
		// A running pod has its volume, even if the PVC is missing from the cache.
		PVC:            s.claims[name] != nil || pod != nil && pod.Status.PodIP != "",
		Pod:            pod != nil || s.liveWithoutPod[name],
		StartupFailure: clusterstate.ReportingFailure(pod).Message,
		FenceWanted:    wantsFence(s.cluster, name),
		Report:         s.report(name),
		Recreated:      s.seen[name].recreated && s.observations[name].Snapshot == nil,
		Unbound:        clusterstate.NeverBound(s.claims[name]),
	}
	if contact := s.lastContact(name); !contact.IsZero() {
		out.Silence = max(0, s.now.Sub(contact))
	}
	out.Differs, out.Repair = s.cluster.Status.Differs(name, s.observations[name].Snapshot.GetMarker().GetIncarnation())
	out.Deleting, out.Leaving = s.terminationState(name)
	// An instance that still reports is not gone, even if its node is declared out of service.
	out.Gone = s.nodes[s.nodeOf(name)].OutOfService && out.Silence > planner.FailureThreshold
	return out
}

// terminationState reports whether an instance's pod is terminating now, or will be later. If an instance keeps serving
// long after its grace period and was never asked to stop, its kubelet cannot reach the API server. The pod then counts
// as terminating later, because it may be needed as a failover candidate until then.
func (s *scope) terminationState(name string) (now, soon bool) {
	pod, reported := s.pods[name], s.observations[name]
	if pod == nil {
		return s.liveWithoutPod[name], false
	}
	at := pod.DeletionTimestamp
	ignored := at != nil && !s.now.Before(at.Add(rollout.StuckAfter)) && reported.IsRecent(s.now) && !reported.Snapshot.GetStopRequested()
	leaves := s.nodes[s.nodeOf(name)].Leaving && pod.Spec.NodeName != ""
	return at != nil && !ignored || s.liveWithoutPod[name], ignored || leaves
}

// report returns the instance's latest report.
func (s *scope) report(name string) planner.Known[planner.Report] {
	if reported := s.observations[name].Snapshot; reported != nil {
		return planner.Of(convert.Report(reported))
	}
	return planner.Known[planner.Report]{}
}

// lastContact returns when an instance last reported or, if it never has, when the operator started waiting for it. It
// is zero for an instance of which only a PVC is left.
func (s *scope) lastContact(name string) time.Time {
	reported := s.observations[name]
	if reported.Snapshot == nil && reported.Since.IsZero() {
		return s.seen[name].since // there is no stream to it
	}
	return reported.LastContact()
}
