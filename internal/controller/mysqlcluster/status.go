// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Field length limits, which must match the API's validation markers.
const (
	maxGTID           = 512
	maxWhy            = 1024
	maxManagerVersion = 64
)

// stateUnreachable is the state of an instance that is not reporting.
const stateUnreachable = "Unreachable"

// buildStatus computes the whole status except ha.
func buildStatus(s *scope) mysqlv1.MySQLClusterStatus {
	f := gatherFacts(s)
	list := status.WithSites(status.WithInitialSQL(s.withScaling(status.Conditions(f)), s.cluster), s.cluster)
	out := mysqlv1.MySQLClusterStatus{
		ObservedGeneration: s.cluster.Generation,
		Phase:              s.scalingPhase(status.Phase(f, list)),
		Replicas:           int32(len(s.pods)), //nolint:gosec // a handful
		ReadyReplicas:      int32(f.Ready),     //nolint:gosec // a handful
		Selector:           s.scaleSelector(),
		Primary:            f.HA.Primary,
		Instances:          instanceStatuses(s, f.Change),
		MySQL:              mysqlStatus(s),
		Conditions:         s.certificates.Server.SetCondition(s.cluster.Status.Conditions, s.cluster.Generation, s.now),
	}
	if !f.Planned && f.Deleting == "" && s.cluster.Status.Phase != "" {
		out.Phase = s.cluster.Status.Phase // it summarizes conditions that were left unchanged
	}
	for _, c := range list {
		out.Conditions = kube.SetCondition(out.Conditions, c, s.cluster.Generation, s.now)
	}
	out.Conditions = withWayBack(withExposure(out.Conditions, s), s)
	if s.awaitsCheck() {
		return withoutInstances(out)
	}
	return out
}

func gatherFacts(s *scope) status.Facts {
	f := status.Facts{
		Replicas:         int(resources.Replicas(s.cluster)),
		MinInSync:        int(resources.MinInSync(s.cluster)),
		HA:               s.ha(),
		Decision:         s.found.decision,
		Planned:          isDecided(s),
		Why:              map[string]string{},
		Nodes:            map[string]string{},
		Growing:          s.found.growing,
		GrowRefused:      s.found.growRefused,
		SeriesMismatch:   seriesMismatch(s),
		Failed:           s.found.failed,
		Invalid:          s.invalid,
		Certificates:     s.certificates.Problem,
		Paused:           s.paused,
		CuttingOver:      s.cluster.Status.ImportStep() == mysqlv1.ImportOpening,
		StatefulSetStale: !clusterstate.IsStatusCurrent(s.set),
		Deleting:         s.found.deleting,
		Rollout:          ptr.Deref(s.cluster.Status.Rollout, mysqlv1.RolloutStatus{}),
		RolloutStale:     isRolloutStale(s),
		Change:           requestedChange(s),
		TerminatingPVCs:  s.withTerminatingPVC(),
	}
	f.HA.InSync = s.inSyncWithData()
	f.WritesBlocked, f.RestartRequired = writesBlocked(s), operation.RestartRequired(s.cluster)
	for name, pod := range s.pods {
		f.Nodes[name] = pod.Spec.NodeName
	}
	for i, name := range s.names() {
		pod := s.pods[name]
		f.Why[name] = instanceWhy(s, name)
		addHealthFacts(&f, s, name)
		if clusterstate.IsReady(pod) {
			f.Ready++
		} else if i < f.Replicas {
			f.NotReady = append(f.NotReady, name)
		}
		expected := slices.Contains(f.Change.Instances, name) || awaitsFirstVolume(s, name)
		if o := s.startupFailure(name); o.Message != "" && f.PodFailure.Message == "" && !expected {
			f.PodFailure = status.Problem{Reason: o.Reason, Message: name + ": " + o.Message}
		}
		if pod != nil && isOutdated(s, pod) {
			f.Outdated = append(f.Outdated, name)
		}
	}
	return f
}

// isRolloutStale reports whether status.rollout does not say yet what happens with the latest spec. Until then the pods
// match their template, and the cluster would appear to be up to date.
func isRolloutStale(s *scope) bool {
	p := s.progress()
	return !s.paused && (p.Revision != revision.Of(s.cluster).Name || p.Phase == rollout.PhasePending && p.WaitingFor == "")
}

// managerVersion returns the release of an instance's manager. It is remembered while the instance is unreachable.
func managerVersion(s *scope, name string) string {
	if reported := s.observations[name].Snapshot.GetManagerVersion(); reported != "" || s.pods[name] == nil {
		return kube.Truncate(reported, maxManagerVersion)
	}
	return storedStatus(s, name).ManagerVersion
}

// storedStatus returns an instance's entry in status.instances, or the zero value.
func storedStatus(s *scope, name string) mysqlv1.InstanceStatus {
	for _, i := range s.cluster.Status.Instances {
		if i.Name == name {
			return i
		}
	}
	return mysqlv1.InstanceStatus{}
}

// addHealthFacts adds the problems that an instance can have while it is Ready.
func addHealthFacts(f *status.Facts, s *scope, name string) {
	reported := s.observations[name].Snapshot
	if why := hangMessage(reported); why != "" {
		f.Hanging = append(f.Hanging, name+" "+why)
	}
	if why := convert.WhyBroken(reported.GetServer()); why != "" && name != s.ha().Primary {
		f.Broken = append(f.Broken, name+" cannot replicate: "+why)
	}
	if isAlmostFull(reported.GetVolume()) {
		f.AlmostFull = append(f.AlmostFull, name)
	}
	if reported.GetVolume().GetSlow() {
		f.SlowDisks = append(f.SlowDisks, name)
	}
	if why := outOfMemory(s.pods[name], reported, s.now); why != "" {
		f.OutOfMemory = append(f.OutOfMemory, name+": "+why)
	}
}

// instanceWhy describes an instance's current and recent problems, or returns "".
func instanceWhy(s *scope, name string) string {
	if s.pods[name] == nil && s.scalingState().Stopped() {
		return "hibernated"
	}
	parts := []string{"", currentProblem(s, name), outOfMemory(s.pods[name], s.observations[name].Snapshot, s.now)}
	if s.hasTerminatingPVC(name) {
		parts[0] = whyPVCTerminating
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

// instanceReasons returns the problems of an instance that clients need to recognize without parsing a message.
func instanceReasons(s *scope, name string) []string {
	var reasons []string
	if clusterstate.RefusesSeries(s.observations[name].Snapshot) {
		reasons = append(reasons, string(mysqlv1.ReasonSeriesRefused))
	}
	if s.hasTerminatingPVC(name) {
		reasons = append(reasons, string(mysqlv1.ReasonVolumeClaimDeleted))
	}
	if isAlmostFull(s.observations[name].Snapshot.GetVolume()) {
		reasons = append(reasons, string(mysqlv1.ReasonVolumeAlmostFull))
	}
	return reasons
}

// hangMessage describes a mysqld hang that has lasted for the failure threshold, or returns "".
func hangMessage(reported *wire.Snapshot) string {
	if h := reported.GetHang(); h.GetMilliseconds() >= planner.FailureThreshold.Milliseconds() {
		return "hangs: " + h.GetWhy()
	}
	return ""
}

func currentProblem(s *scope, name string) string {
	pod := s.pods[name]
	reported := s.observations[name]
	refused := s.found.decision.Refused[name]
	fence := wantsFence(s.cluster, name)
	switch o := s.startupFailure(name); {
	case o.Message != "":
		return o.Message
	case pod == nil:
		return "its pod does not exist; if this persists, check `kubectl describe statefulset " + s.cluster.Name + "`"
	case unreachableMessage(pod, reported) != "":
		return unreachableMessage(pod, reported)
	case hangMessage(reported.Snapshot) != "":
		return hangMessage(reported.Snapshot)
	case fence && reported.Snapshot.GetState() == wire.State_STATE_FENCED:
		return "fenced by request"
	case reported.Snapshot.GetWhy() != "":
		return reported.Snapshot.GetWhy()
	case fence:
		return "will be fenced as soon as the other instances can continue without it"
	case refused != "":
		return refused
	}
	return s.whyNoReads(name)
}

func unreachableMessage(pod *corev1.Pod, reported Observation) string {
	switch {
	case reported.Snapshot != nil:
		return ""
	case reported.Err != nil:
		return "unreachable: " + rootCause(reported.Err)
	case pod.Status.PodIP == "":
		return "its containers have not started; if this persists, check `kubectl describe pod " + pod.Name + "`"
	}
	return ""
}

// rootCause returns the last part of an error message. The earlier parts contain addresses and source ports that change
// with each attempt, and would cause a status write each time.
func rootCause(err error) string {
	text := err.Error()
	if at := strings.LastIndex(text, ": "); at >= 0 {
		text = text[at+2:]
	}
	return strings.Trim(text, `"`)
}

func instanceStatuses(s *scope, change status.Change) []mysqlv1.InstanceStatus {
	ha := s.ha()
	primary, known := clusterstate.Executed(s.observations[ha.Primary].Snapshot)
	var out []mysqlv1.InstanceStatus
	for _, name := range s.names() {
		pod, reported := s.pods[name], s.observations[name].Snapshot
		instance := mysqlv1.InstanceStatus{
			Name:           name,
			Role:           roleOf(ha, name, reported),
			InSync:         clusterstate.IsMember(ha.InSync, name, reported),
			Ready:          clusterstate.IsReady(pod),
			State:          stateOf(s, name),
			Version:        reported.GetMysqlVersion(),
			ManagerVersion: managerVersion(s, name),
			Node:           s.nodeOf(name),
			Why:            kube.Truncate(instanceWhy(s, name), maxWhy),
			Reasons:        instanceReasons(s, name),
		}
		if slices.Contains(change.Instances, name) {
			instance.Reasons = append(instance.Reasons, string(mysqlv1.ReasonChangeInProgress))
		}
		if own, ok := clusterstate.Executed(reported); ok {
			text := own.String()
			if known && name != ha.Primary {
				text = describeDifference(primary, own, reported.GetErrant() != "")
			}
			instance.GTID = kube.Truncate(text, maxGTID)
		}
		out = append(out, instance)
	}
	return out
}

func roleOf(ha mysqlv1.HAStatus, name string, reported *wire.Snapshot) string {
	switch {
	case name == ha.Primary && ha.Primary != "":
		return "primary"
	case reported.GetMarker().GetRole() == wire.Role_ROLE_REPLICA:
		return "replica"
	}
	return ""
}

// inSyncWithData returns the members of the in-sync set that are not known to have lost their data. A member whose
// volume was lost stays in the stored set while the set would be too small without it.
func (s *scope) inSyncWithData() []mysqlv1.MemberStatus {
	ha := s.ha()
	return slices.DeleteFunc(slices.Clone(ha.InSync), func(m mysqlv1.MemberStatus) bool {
		return !clusterstate.IsMember(ha.InSync, m.Name, s.observations[m.Name].Snapshot)
	})
}

func stateOf(s *scope, name string) string {
	reported := s.observations[name]
	switch {
	case s.pods[name] == nil:
		return ""
	case s.pods[name].Status.Phase == corev1.PodPending:
		return string(corev1.PodPending)
	case !reported.IsRecent(s.now):
		return stateUnreachable
	}
	return string(convert.State(reported.Snapshot.GetState()))
}

// describeDifference formats a GTID set as its difference from the primary's. Extra transactions are shown only if the
// instance reports them as errant, because the primary's set may have been read slightly earlier.
func describeDifference(primary, own gtid.Set, errant bool) string { //nolint:revive // input data, not a mode flag
	var parts []string
	if lacks := primary.Subtract(own); !lacks.IsEmpty() {
		parts = append(parts, "-"+lacks.String())
	}
	if extra := own.Subtract(primary); errant && !extra.IsEmpty() {
		parts = append(parts, "+"+extra.String())
	}
	if len(parts) == 0 {
		return "="
	}
	return strings.Join(parts, " ")
}

// sameStatus compares two statuses. It ignores the parts that are written elsewhere, and the GTID sets,
// which change with every transaction and are written only together with other changes.
func sameStatus(a, b mysqlv1.MySQLClusterStatus) bool {
	a, b = *a.DeepCopy(), *b.DeepCopy()
	for _, st := range []*mysqlv1.MySQLClusterStatus{&a, &b} {
		st.HA, st.Decisions, st.Rollout, st.ReadReplicas = nil, nil, nil, nil
		st.Backup, st.Restore, st.Origin, st.Scaling = nil, nil, nil, nil
		st.Autopilot, st.Import, st.Sites, st.Verification, st.Rehearsal = nil, nil, nil, nil, nil
		// The order of the list depends on which field owner wrote last.
		slices.SortFunc(st.Conditions, func(x, y metav1.Condition) int { return strings.Compare(x.Type, y.Type) })
		for i := range st.Instances {
			st.Instances[i].GTID = ""
		}
	}
	return equality.Semantic.DeepEqual(a, b)
}
