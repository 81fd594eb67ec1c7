// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/resources"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// buildView maps what is known of a cluster to what the planner may know: the whole of what it decides from.
func buildView(s *scope) planner.View {
	view := planner.View{
		Now:             s.now,
		Spec:            viewSpec(s.cluster),
		HA:              haToPlanner(s.ha()),
		NewUID:          string(uuid.NewUUID()),
		Request:         readRequest(s.cluster),
		UnreachableNode: s.cutOff,
	}
	for _, name := range s.names() {
		view.Instances = append(view.Instances, viewInstance(s, name))
	}
	return view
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
		MaxAckDelay:       duration(spec.Replication.MaxAckDelay),
		SwitchoverTimeout: duration(spec.Switchover.Timeout),
		KeepErrant:        spec.Replication.ErrantPolicy == mysqlv1.ErrantManual,
	}
}

func duration(d *metav1.Duration) time.Duration {
	if d == nil {
		return 0
	}
	return d.Duration
}

func viewInstance(s *scope, name string) planner.Instance {
	ordinal, _ := naming.Ordinal(s.cluster.Name, name)
	pod := s.pods[name]
	out := planner.Instance{
		Name:    name,
		Ordinal: ordinal,
		// A pod that runs has its volume, whatever the cache says of the claim.
		PVC:            s.claims[name] != nil || pod != nil && pod.Status.PodIP != "",
		Pod:            pod != nil || s.lingers[name],
		StartupFailure: silencing(pod).text,
		FenceWanted:    wantsFence(s.cluster, name),
		Report:         s.report(name),
		Recreated:      s.seen[name].recreated && s.said[name].Snapshot == nil,
		Unbound:        neverBound(s.claims[name]),
	}
	if heard := s.heard(name); !heard.IsZero() {
		out.Silence = max(0, s.now.Sub(heard))
	}
	out.Deleting, out.Leaving = s.ends(name)
	out.Gone = s.nodes[s.nodeOf(name)].out && out.Silence > planner.FailureThreshold // who still speaks is not gone, whatever was declared
	return out
}

// ends tells whether the pod of an instance goes now, and whether it is to go some time. One that serves long after its end, and was never told to stop, has a kubelet that
// does not hear the API server: nobody knows when it goes, and until then it may be the one that is needed.
func (s *scope) ends(name string) (now, soon bool) {
	pod, said := s.pods[name], s.said[name]
	if pod == nil {
		return s.lingers[name], false
	}
	at := pod.DeletionTimestamp
	unheeded := at != nil && !s.now.Before(at.Add(stuckAfter)) && said.recent(s.now) && !said.Snapshot.GetStopRequested()
	leaves := s.nodes[s.nodeOf(name)].leaving && pod.Spec.NodeName != ""
	return at != nil && !unheeded || s.lingers[name], unheeded || leaves
}

// report returns what an instance said last.
func (s *scope) report(name string) planner.Known[planner.Report] {
	if said := s.said[name].Snapshot; said != nil {
		return planner.Of(toReport(said))
	}
	return planner.Known[planner.Report]{}
}

// heard returns when an instance last said something; when it never did, since when somebody has waited for it. It is zero
// for one of which nothing is left but a volume.
func (s *scope) heard(name string) time.Time {
	said := s.said[name]
	switch {
	case said.Snapshot != nil:
		return said.Received
	case said.Since.IsZero():
		return s.seen[name].since // nobody can listen to it
	}
	return said.Since
}

func toReport(s *wire.Snapshot) planner.Report {
	r := planner.Report{
		State:           toState(s.GetState()),
		Why:             s.GetWhy(),
		Offline:         s.GetOffline(),
		Intact:          s.GetIntact(),
		AppliedEpoch:    s.GetAppliedEpoch(),
		AppliedRevision: s.GetAppliedRevision(),
		Ready:           s.GetReady(),
		StopRequested:   s.GetStopRequested(),
		Donating:        s.GetLending(),
		CannotRewind:    s.GetCannotRewind(),
		DownFor:         milliseconds(s.GetDownMilliseconds()),
		Hang:            toHang(s.GetHang()),
	}
	if s.Errant != nil {
		if set, err := gtid.Parse(s.GetErrant()); err == nil {
			r.Errant = planner.Of(set)
		}
	}
	if m := s.GetMarker(); m != nil {
		r.Marker = planner.Of(toMarker(m))
	}
	if g, ok := toGTIDs(s.GetGtid()); ok {
		r.GTID = planner.Of(g)
	}
	if server := s.GetServer(); server != nil {
		r.Server = toServer(s.GetInstance(), server)
	}
	return r
}

func milliseconds(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

func toHang(h *wire.Hang) planner.Hang {
	kinds := map[wire.HangKind]planner.HangKind{
		wire.HangKind_HANG_KIND_PROBE:  planner.HangProbe,
		wire.HangKind_HANG_KIND_COMMIT: planner.HangCommit,
		wire.HangKind_HANG_KIND_DISK:   planner.HangDisk,
		wire.HangKind_HANG_KIND_ENGINE: planner.HangEngine,
	}
	kind := kinds[h.GetKind()]
	if h.GetFull() {
		kind = planner.HangFull
	}
	return planner.Hang{Kind: kind, For: milliseconds(h.GetMilliseconds()), Why: h.GetWhy()}
}

// toState maps states by name; an unknown one (from a newer manager) becomes the empty State, which no rule matches.
func toState(s wire.State) planner.State {
	states := map[wire.State]planner.State{
		wire.State_STATE_EMPTY:        planner.StateEmpty,
		wire.State_STATE_INITIALIZING: planner.StateInitializing,
		wire.State_STATE_CLONING:      planner.StateCloning,
		wire.State_STATE_OFFLINE:      planner.StateOffline,
		wire.State_STATE_STARTING:     planner.StateStarting,
		wire.State_STATE_RUNNING:      planner.StateRunning,
		wire.State_STATE_STOPPING:     planner.StateStopping,
		wire.State_STATE_DOWN:         planner.StateDown,
		wire.State_STATE_FENCED:       planner.StateFenced,
		wire.State_STATE_QUARANTINED:  planner.StateQuarantined,
	}
	return states[s]
}

func toRole(r wire.Role) planner.Role {
	switch r {
	case wire.Role_ROLE_PRIMARY:
		return planner.RolePrimary
	case wire.Role_ROLE_REPLICA:
		return planner.RoleReplica
	case wire.Role_ROLE_FENCED:
		return planner.RoleFenced
	case wire.Role_ROLE_UNSPECIFIED:
	}
	return planner.RoleNone
}

func toMarker(m *wire.Marker) planner.Marker {
	return planner.Marker{
		ClusterUID:          m.GetClusterUid(),
		Incarnation:         m.GetIncarnation(),
		Epoch:               m.GetEpoch(),
		Revision:            m.GetRevision(),
		Primary:             m.GetPrimary(),
		Role:                toRole(m.GetRole()),
		InSync:              toMembers(m.GetInSync()),
		MinInSync:           int(m.GetMinInSync()),
		Members:             toMembers(m.GetMembers()),
		WaitFor:             int(m.GetWaitFor()),
		Open:                m.GetOpen(),
		Drain:               m.GetDrain(),
		Acking:              m.GetAcking(),
		Source:              m.GetSource(),
		Initialized:         m.GetInitialized(),
		SkippedTransactions: m.GetHollow(),
	}
}

func toMembers(list []*wire.Member) []planner.Member {
	var out []planner.Member
	for _, m := range list {
		out = append(out, planner.Member{Name: m.GetName(), Incarnation: m.GetIncarnation()})
	}
	return out
}

// toGTIDs reads the sets; one that cannot be read makes all of them unknown, never empty: a decision from an empty
// set would take an instance for one that has nothing.
func toGTIDs(g *wire.GTIDs) (planner.GTIDs, bool) {
	if g == nil {
		return planner.GTIDs{}, false
	}
	var out planner.GTIDs
	for _, part := range []struct {
		text string
		set  *gtid.Set
	}{
		{g.GetExecuted(), &out.Executed},
		{g.GetReceived(), &out.Received},
		{g.GetOwned(), &out.Owned},
		{g.GetPurged(), &out.Purged},
	} {
		set, err := gtid.Parse(part.text)
		if err != nil {
			return planner.GTIDs{}, false
		}
		*part.set = set
	}
	return out, true
}

func toServer(instance string, s *wire.Server) planner.Known[planner.Server] {
	barrier, err := gtid.Parse(s.GetBarrier())
	if err != nil {
		return planner.Known[planner.Server]{}
	}
	return planner.Of(planner.Server{
		StartID:           s.GetStartId(),
		UpFor:             milliseconds(s.GetUpMilliseconds()),
		ServerUUID:        s.GetServerUuid(),
		SourceEnabled:     s.GetSourceEnabled(),
		WaitFor:           int(s.GetWaitFor()),
		WaitSessions:      int(s.GetWaitSessions()),
		Open:              s.GetOpen(),
		Barrier:           barrier,
		PeerStatus:        toHearsay(s.GetHearsay()),
		ReplicaEnabled:    s.GetReplicaEnabled(),
		ReplicaStatus:     s.GetReplicaStatus(),
		ReceiverConnected: s.GetReceiver() == wire.ReceiverState_RECEIVER_STATE_CONNECTED,
		ApplierRunning:    s.GetApplierRunning(),
		ApplierError:      s.GetApplierError(),
		ReceiverError:     s.GetReceiverError(),
		NeedsClone:        s.GetNeedsClone(),
		ConnectedReplicas: toFollowers(instance, s.GetDumpAccounts()),
		ReceiverDown:      milliseconds(s.GetReceiverDownMilliseconds()),
		OldestWait:        milliseconds(s.GetOldestWaitMilliseconds()),
		Closed:            s.GetClosed(),
		Lag:               toLag(s.GetLagMilliseconds()),
	})
}

func toHearsay(h *wire.Hearsay) planner.Known[planner.PeerStatus] {
	if h == nil {
		return planner.Known[planner.PeerStatus]{}
	}
	return planner.Of(planner.PeerStatus{Lacking: h.GetLacking(), BarrierHeld: h.GetBarrierHeld()})
}

// toLag leaves a lag unknown while the applier does not run.
func toLag(milli int64) planner.Known[time.Duration] {
	if milli < 0 {
		return planner.Known[time.Duration]{}
	}
	return planner.Of(milliseconds(milli))
}

// toFollowers returns the instances whose own accounts have a dump thread on an instance. Its name tells the
// cluster's; the shared account of those that catch up tells nobody's.
func toFollowers(instance string, accounts []string) []string {
	cluster := instance[:max(0, strings.LastIndexByte(instance, '-'))]
	var out []string
	for _, account := range accounts {
		if n, ok := naming.ReplicationOrdinal(account); ok {
			out = append(out, naming.Instance(cluster, n))
		}
	}
	slices.Sort(out)
	return out
}

// isReady tells whether a pod is Ready.
func isReady(pod *corev1.Pod) bool {
	if pod == nil || pod.DeletionTimestamp != nil {
		return false
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}
