// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/operation"
	"github.com/keelson-dev/mysql-operator/internal/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/resources"
	"github.com/keelson-dev/mysql-operator/internal/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/version"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// readReplicaView builds the input of internal/readreplica.
func (r *readReplicas) readReplicaView(s *readScope) readreplica.View {
	ha := s.ha()
	view := readreplica.View{
		Now: s.now, Desired: int(resources.ReadReplicas(s.cluster)),
		Drain: resources.ReadReplicaDrain(s.cluster), MaxLag: clusterstate.MaxLagOf(s.cluster),
		KeepErrant: s.cluster.Spec.Replication.ErrantPolicy == mysqlv1.ErrantManual,
		Stopped:    s.whyStopped(),
		Open:       ha.Opened && ha.Step == "" && s.serves(ha.Primary) && s.primaryReport().GetServer().GetOpen(),
		MemberBusy: ha.Reprovision != nil || s.operations().Has(operation.Update),
		Update:     s.readReplicaUpdate(),
		Primary:    s.asDonor(ha.Primary),
	}
	for _, name := range s.names() {
		s.addMember(&view, name)
	}
	for ordinal := range naming.MaxReadReplicas {
		view.Replicas = append(view.Replicas, r.viewReadReplica(s, naming.ReadReplica(s.cluster.Name, ordinal)))
	}
	return view
}

// addMember adds what a member needs for itself, and what it can offer as a donor.
func (s *readScope) addMember(view *readreplica.View, name string) {
	if pod := s.pods[name]; clusterstate.PodFailure(pod).Reason == mysqlv1.ReasonPodUnschedulable {
		view.MemberNeedsNode = s.cluster.Spec.Placement.RequireSeparateNodes
		view.Unschedulable = append(view.Unschedulable, pod.CreationTimestamp.Time)
	}
	observed := s.observations[name]
	switch state := observed.Snapshot.GetState(); {
	case name == s.ha().Primary || !observed.IsLive(s.now):
	case state == wire.State_STATE_EMPTY || state == wire.State_STATE_CLONING:
		view.MemberBusy = true
	case s.serves(name) && s.holdsPurged(name): // after an import with GTID_PURGED, only the primary's clones can replicate
		view.Members = append(view.Members, s.asDonor(name))
	case s.joinsSoon(name):
		view.Members = append(view.Members, readreplica.Member{Name: name, Version: s.asDonor(name).Version})
	}
}

// joinsSoon reports whether a member has just started or is joining the in-sync set. It is worth waiting for as a
// donor, which one that stays out of the set is not.
func (s *readScope) joinsSoon(name string) bool {
	reported := s.observations[name].Snapshot
	started := reported.GetState() == wire.State_STATE_RUNNING && clusterstate.Milliseconds(reported.GetServer().GetUpMilliseconds()) < clusterstate.UptimeCap
	return started || reported.GetState() == wire.State_STATE_STARTING || clusterstate.IsMember(s.ha().Joining, name, nil)
}

func (s *readScope) primaryReport() *wire.Snapshot { return s.observations[s.ha().Primary].Snapshot }

// whyStopped names an operation that stops all instances, or returns "".
func (s *readScope) whyStopped() string {
	switch step := restoreOf(s.cluster).Step; {
	case step == mysqlv1.RestoreStopping || step == mysqlv1.RestoreLoading:
		return "the cluster is being restored"
	case s.scalingState().Stopped():
		return "the cluster is hibernating"
	}
	return ""
}

func (s *readScope) readReplicaUpdate() readreplica.Update {
	return readreplica.Update{
		Target: s.target.Name,
		TemplateReady: s.invalid == nil && s.progress().LastGood != "" && clusterstate.IsStatusCurrent(s.readSet) &&
			s.readSet.Spec.Template.Annotations[naming.AnnotationRevision] == s.target.Name,
		MayBegin: s.invalid == nil && s.progress().LastGood != "" && s.state().MembersAreHealthy() &&
			!s.operations().Ask(operation.ReadReplicaUpdate).Blocks(),
		MayRestart: s.state().MayRestartReadReplicas(),
		Timeout:    clusterstate.UpdateStrategy(s.cluster.Spec.UpdateStrategy, s.now).Timeout,
	}
}

func (s *readScope) asDonor(name string) readreplica.Member {
	reported := s.observations[name].Snapshot
	own, _ := version.ParseMySQL(reported.GetMysqlVersion()) // zero if it is unknown
	return readreplica.Member{Name: name, Version: own, MayDonate: reported.GetReady() && !reported.GetLending() && !reported.GetStopRequested()}
}

// holdsPurged reports whether an instance has executed everything that the primary has purged from its binlogs.
func (s *readScope) holdsPurged(name string) bool {
	own, known := clusterstate.Executed(s.observations[name].Snapshot)
	purged, err := gtid.Parse(s.primaryReport().GetGtid().GetPurged())
	return known && err == nil && own.Contains(purged)
}

func (r *readReplicas) viewReadReplica(s *readScope, name string) readreplica.Replica {
	pod, claim, observed := s.readPods[name], s.readClaims[name], s.observations[name]
	out := readreplica.Replica{
		Name: name, Stored: storedReadReplica(s.cluster.Status.ReadReplicas, name), Blocker: s.podBlocker(name),
		PVC: claim != nil, PVCTerminating: claim != nil && claim.DeletionTimestamp != nil,
	}
	if pod == nil {
		return out
	}
	out.Pod = readreplica.Pod{
		Exists: true, Scheduled: pod.Spec.NodeName != "", Terminating: pod.DeletionTimestamp != nil,
		Selected: pod.Labels[naming.LabelTraffic] == naming.TrafficRO,
		Revision: pod.Annotations[naming.AnnotationRevision], Applying: pod.Annotations[naming.AnnotationApplying] != "",
		Online: r.isOnline(s, pod), Failure: clusterstate.ReportingFailure(pod).Message,
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionTrue {
			out.Pod.ScheduledAt = c.LastTransitionTime.Time
		}
	}
	if contact := s.lastContact(name); !contact.IsZero() {
		out.Silence = s.now.Sub(contact)
	}
	if observed.IsLive(s.now) && clusterstate.IsReportOf(observed.Snapshot, pod) {
		out.Report = s.readReplicaReport(name)
	}
	return out
}

// podBlocker explains why the pod of a read replica may not be created yet, or returns "".
func (s *readScope) podBlocker(name string) string {
	// The manager of release 0.2.0 rejects the certificate of a read replica. Its pods are those that lack the annotation.
	outdated := slices.ContainsFunc(s.names(), func(member string) bool {
		return s.pods[member] != nil && s.pods[member].Annotations[naming.AnnotationServesBackups] == ""
	})
	switch {
	case s.isTaken():
		return "StatefulSet " + s.readSet.Name + " belongs to another MySQLCluster"
	case s.invalid != nil:
		return "the spec is invalid"
	case !s.ha().Bootstrapped || s.progress().LastGood == "" || s.set == nil:
		return "waiting for the primary to start"
	case outdated:
		return "pods created by an earlier release cannot serve read replicas; restart them with kubectl mysql restart"
	case s.tls.Data[naming.CertKey(name)] == nil:
		return "waiting for its certificate"
	}
	return ""
}

// isOnline reports whether a pod can reach the target revision without a restart. After an attempt that failed or was
// for another revision, its settings are unknown.
func (r *readReplicas) isOnline(s *readScope, pod *corev1.Pod) bool {
	from, known := revision.Stored(s.cluster, pod.Annotations[naming.AnnotationRevision])
	if !known || from.Name == s.target.Name || cmp.Or(pod.Annotations[naming.AnnotationApplying], s.target.Name) != s.target.Name {
		return false
	}
	return !revision.Diff(from, s.target).NeedsRestart() && r.actor(s.scope).CanApplyOnline(pod.Name, from, s.target)
}

func (s *readScope) readReplicaReport(name string) *readreplica.Report {
	ha, reported := s.ha(), s.observations[name].Snapshot
	marker, state, donor := reported.GetMarker(), reported.GetState(), s.asDonor(name)
	out := &readreplica.Report{
		Server: donor.Version, MayDonate: donor.MayDonate && s.holdsPurged(name),
		Empty: state == wire.State_STATE_EMPTY, Cloning: state == wire.State_STATE_CLONING,
		Down:  state == wire.State_STATE_DOWN || state == wire.State_STATE_QUARANTINED,
		Ready: reported.GetReady(), Donating: reported.GetLending(), Initialized: marker.GetInitialized(),
		Unusable: whyUnusable(ha, reported), Source: marker.GetSource(), Why: reported.GetWhy(),
		Ordered: marker.GetRole() == wire.Role_ROLE_REPLICA && marker.GetEpoch() == ha.Epoch && marker.GetRevision() == ha.Revision,
	}
	out.Data, _ = version.OfData(marker.GetSeries(), marker.GetVersion()) // zero if it is unknown
	out.Lag = readReplicaLag(reported, s.primaryReport())
	// What it has found out about an earlier primary says nothing about the current one.
	if marker.GetEpoch() == ha.Epoch && marker.GetSource() == ha.Primary {
		out.Errant, out.Broken = reported.GetErrant() != "", whyBroken(reported)
	}
	return out
}

// readReplicaLag is lagOf, with a negative result for unknown.
func readReplicaLag(replica, primary *wire.Snapshot) time.Duration {
	if lag, known := clusterstate.LagOf(replica, primary); known {
		return lag
	}
	return -1
}

// whyBroken explains why only a clone lets an instance replicate again, or returns "". A clone does not help against a
// full or failing volume.
func whyBroken(reported *wire.Snapshot) string {
	switch server := reported.GetServer(); {
	case server.GetNeedsClone():
		return cmp.Or(server.GetReceiverError(), reported.GetWhy(), "it lacks transactions")
	case !server.GetApplierRunning() && !reported.GetLending() && reported.GetHang() == nil:
		return server.GetApplierError()
	}
	return ""
}

// whyUnusable explains why an instance would reject every command, including a clone, or returns "".
func whyUnusable(ha mysqlv1.HAStatus, reported *wire.Snapshot) string {
	marker := reported.GetMarker()
	own, err := version.ParseMySQL(reported.GetMysqlVersion())
	ours := marker.GetClusterUid() == ha.ClusterUID
	newer := cmp.Or(cmp.Compare(marker.GetEpoch(), ha.Epoch), cmp.Compare(marker.GetRevision(), ha.Revision)) > 0
	switch {
	case !ha.Bootstrapped:
		return ""
	case marker.GetInitialized() && !ours:
		return "its data predates a restore or belongs to an earlier cluster"
	case ours && newer:
		return "its volume is newer than status.ha"
	case reported.GetState() == wire.State_STATE_QUARANTINED && err == nil && version.Supported(own) == nil && !clusterstate.RefusesSeries(reported):
		return reported.GetWhy() // mysqld is usable, so the volume is the cause
	}
	return ""
}
