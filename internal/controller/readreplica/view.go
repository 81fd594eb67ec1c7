// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"cmp"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// readReplicaView builds the input of internal/cluster/readreplica.
func (r *Reconciler) readReplicaView(s *scope) readreplica.View {
	ha, running := s.HA(), operation.Of(s.Cluster, s.Now)
	view := readreplica.View{
		Now: s.Now, Desired: int(resources.ReadReplicas(s.Cluster)),
		Drain: resources.ReadReplicaDrain(s.Cluster), MaxLag: clusterstate.MaxLagOf(s.Cluster),
		KeepErrant: s.Cluster.Spec.Replication.ErrantPolicy == mysqlv1.ErrantManual,
		Stopped:    running.WhyStopped(),
		Open:       ha.Opened && ha.Step == "" && s.Serves(ha.Primary) && s.primaryReport().GetServer().GetOpen(),
		MemberBusy: ha.Reprovision != nil || running.Ask(operation.ReadReplicaClone).Blocks(),
		Update:     s.readReplicaUpdate(running),
		Primary:    s.asDonor(ha.Primary),
	}
	for _, name := range s.Names() {
		s.addMember(&view, name)
	}
	for ordinal := range naming.MaxReadReplicas {
		view.Replicas = append(view.Replicas, r.viewReadReplica(s, naming.ReadReplica(s.Cluster.Name, ordinal)))
	}
	return view
}

// addMember adds what a member needs for itself, and what it can offer as a donor.
func (s *scope) addMember(view *readreplica.View, name string) {
	if pod := s.Pods[name]; clusterstate.PodFailure(pod).Reason == mysqlv1.ReasonPodUnschedulable {
		view.MemberNeedsNode = s.Cluster.Spec.Placement.RequireSeparateNodes
		view.Unschedulable = append(view.Unschedulable, pod.CreationTimestamp.Time)
	}
	observed := s.Observations[name]
	switch state := observed.Snapshot.GetState(); {
	case name == s.HA().Primary || !observed.IsLive(s.Now):
	case state == wire.State_STATE_EMPTY || state == wire.State_STATE_CLONING:
		view.MemberBusy = true
	case s.Differs(name):
	case s.Serves(name) && s.holdsPurged(name): // after an import with GTID_PURGED, only the primary's clones can replicate
		view.Members = append(view.Members, s.asDonor(name))
	case s.joinsSoon(name):
		view.Members = append(view.Members, readreplica.Member{Name: name, Version: s.asDonor(name).Version})
	}
}

// joinsSoon reports whether a member has just started or is joining the in-sync set. It is worth waiting for as a
// donor, which one that stays out of the set is not.
func (s *scope) joinsSoon(name string) bool {
	reported := s.Observations[name].Snapshot
	started := reported.GetState() == wire.State_STATE_RUNNING && clusterstate.Milliseconds(reported.GetServer().GetUpMilliseconds()) < clusterstate.UptimeCap
	return started || reported.GetState() == wire.State_STATE_STARTING || clusterstate.IsMember(s.HA().Joining, name, nil)
}

func (s *scope) primaryReport() *wire.Snapshot { return s.Observations[s.HA().Primary].Snapshot }

func (s *scope) readReplicaUpdate(running operation.Set) readreplica.Update {
	return readreplica.Update{
		Target: s.target.Name,
		TemplateReady: s.invalid == nil && s.Progress().LastGood != "" && clusterstate.IsStatusCurrent(s.readSet) &&
			s.readSet.Spec.Template.Annotations[naming.AnnotationRevision] == s.target.Name,
		MayBegin: s.invalid == nil && s.Progress().LastGood != "" && s.MembersAreHealthy() &&
			!running.Ask(operation.ReadReplicaUpdate).Blocks(),
		MayRestart: s.MayRestartReadReplicas(),
		Timeout:    clusterstate.UpdateStrategy(s.Cluster.Spec.UpdateStrategy, s.Now).Timeout,
	}
}

func (s *scope) asDonor(name string) readreplica.Member {
	reported := s.Observations[name].Snapshot
	own, _ := version.ParseMySQL(reported.GetMysqlVersion()) // zero if it is unknown
	return readreplica.Member{
		Name: name, Version: own, SpaceLow: reported.GetDonorSpaceLow(),
		MayDonate: reported.GetReady() && !reported.GetLending() && !reported.GetStopRequested(),
	}
}

// holdsPurged reports whether an instance has executed everything that the primary has purged from its binlogs.
func (s *scope) holdsPurged(name string) bool {
	own, known := clusterstate.Executed(s.Observations[name].Snapshot)
	purged, err := gtid.Parse(s.primaryReport().GetGtid().GetPurged())
	return known && err == nil && own.Contains(purged)
}

func (r *Reconciler) viewReadReplica(s *scope, name string) readreplica.Replica {
	pod, claim, observed := s.readPods[name], s.readClaims[name], s.Observations[name]
	out := readreplica.Replica{
		Name: name, Stored: storedReadReplica(s.Cluster.Status.ReadReplicas, name), Blocker: s.podBlocker(name),
		PVC: claim != nil, PVCTerminating: claim != nil && claim.DeletionTimestamp != nil,
	}
	if claim != nil {
		out.Retained = claim.Annotations[naming.AnnotationRetained]
	}
	if pod == nil {
		return out
	}
	out.Pod = readreplica.Pod{
		Exists: true, Scheduled: pod.Spec.NodeName != "", Terminating: pod.DeletionTimestamp != nil,
		Selected: pod.Labels[naming.LabelTraffic] == naming.TrafficRO,
		Revision: pod.Annotations[naming.AnnotationRevision], Applying: pod.Annotations[naming.AnnotationApplying] != "",
		Online: r.isOnline(s, pod), Failure: clusterstate.ReportingFailure(pod).Message,
		OldManager: s.needsNewManager(pod), CrashLooping: clusterstate.IsCrashLooping(pod, observed, s.Now),
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionTrue {
			out.Pod.ScheduledAt = c.LastTransitionTime.Time
		}
	}
	if contact := observed.LastContact(); !contact.IsZero() {
		out.Silence = s.Now.Sub(contact)
	}
	if observed.IsLive(s.Now) && clusterstate.IsReportOf(observed.Snapshot, pod) {
		out.Report = s.readReplicaReport(name)
		out.Advancing = clusterstate.IsAdvancing(observed.Snapshot, pod)
	}
	return out
}

// needsNewManager reports whether a read replica follows the members after an operator upgrade. It does so once they
// have all proven the new instance manager.
func (s *scope) needsNewManager(pod *corev1.Pod) bool {
	automatic := clusterstate.FollowsOperator(s.Cluster) && s.Cluster.Spec.UpdateStrategy.Mode != mysqlv1.UpdateManual
	if !automatic || s.Progress().Manager.Image != "" || !clusterstate.IsStatusCurrent(s.readSet) {
		return false
	}
	image := clusterstate.ManagerImage(&s.readSet.Spec.Template.Spec)
	return !hasManagerOf(s.readSet, pod) && s.Set != nil && clusterstate.ManagerImage(&s.Set.Spec.Template.Spec) == image &&
		!slices.ContainsFunc(s.Names(), func(name string) bool { return !hasManagerOf(s.Set, s.Pods[name]) })
}

// hasManagerOf reports whether a pod has the instance manager of a StatefulSet's template. Without the hash, an
// admission webhook that rewrites image names would cause endless restarts.
func hasManagerOf(set *appsv1.StatefulSet, pod *corev1.Pod) bool {
	template := &set.Spec.Template
	return pod != nil && (clusterstate.ManagerImage(&pod.Spec) == clusterstate.ManagerImage(&template.Spec) ||
		pod.Annotations[naming.AnnotationTemplateHash] == template.Annotations[naming.AnnotationTemplateHash])
}

// podBlocker explains why the pod of a read replica may not be created yet, or returns "".
func (s *scope) podBlocker(name string) string {
	restart := operation.RestartRequired(s.Cluster)
	switch {
	case s.isTaken():
		return "StatefulSet " + s.readSet.Name + " belongs to another MySQLCluster"
	case s.invalid != nil:
		return "the spec is invalid"
	case !s.HA().Bootstrapped || s.Progress().LastGood == "" || s.Set == nil:
		return "waiting for the primary to start"
	case restart != "":
		return restart
	case s.tls.Data[naming.CertKey(name)] == nil:
		return "waiting for its certificate"
	}
	return ""
}

// isOnline reports whether a pod can reach the target revision without a restart. After an attempt that failed or was
// for another revision, its settings are unknown.
func (r *Reconciler) isOnline(s *scope, pod *corev1.Pod) bool {
	from, known := revision.Stored(s.Cluster, pod.Annotations[naming.AnnotationRevision])
	if !known || from.Name == s.target.Name || cmp.Or(pod.Annotations[naming.AnnotationApplying], s.target.Name) != s.target.Name {
		return false
	}
	return !revision.Diff(from, s.target).NeedsRestart() && r.actor(s).CanApplyOnline(pod.Name, from, s.target)
}

func (s *scope) readReplicaReport(name string) *readreplica.Report {
	ha, reported := s.HA(), s.Observations[name].Snapshot
	marker, state, donor := reported.GetMarker(), reported.GetState(), s.asDonor(name)
	out := &readreplica.Report{
		Server: donor.Version, MayDonate: donor.MayDonate && s.holdsPurged(name),
		Empty: state == wire.State_STATE_EMPTY, Cloning: state == wire.State_STATE_CLONING,
		Down:  state == wire.State_STATE_DOWN || state == wire.State_STATE_QUARANTINED,
		Ready: reported.GetReady(), Donating: reported.GetLending(), SpaceLow: reported.GetDonorSpaceLow(), Initialized: marker.GetInitialized(),
		Unusable: whyUnusable(ha, reported), Source: marker.GetSource(), Why: reported.GetWhy(), OnlyCopy: clusterstate.OnlyCopy(reported),
		Ordered: marker.GetRole() == wire.Role_ROLE_REPLICA && marker.GetEpoch() == ha.Epoch && marker.GetRevision() == ha.Revision,
	}
	out.Data, _ = version.OfData(marker.GetSeries(), marker.GetVersion()) // zero if it is unknown
	out.Lag, out.LagCause = readReplicaLag(reported, s.primaryReport()), reported.GetCatchUp().GetCause()
	_, repair := s.Cluster.Status.Differs(name, marker.GetIncarnation())
	out.Differs, out.Repair = s.WhyDistrusted(name), repair && s.MembersAreHealthy()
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
