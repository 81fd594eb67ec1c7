// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/resources"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// Limits of the fields, as the API's markers say them.
const (
	maxGTID = 512
	maxWhy  = 1024
)

// stateUnreachable is the state of an instance that says nothing.
const stateUnreachable = "Unreachable"

// buildStatus computes the whole status but ha.
func buildStatus(s *scope) mysqlv1.MySQLClusterStatus {
	f := gatherFacts(s)
	list := status.Conditions(f)
	out := mysqlv1.MySQLClusterStatus{
		ObservedGeneration: s.cluster.Generation,
		Phase:              status.Phase(f, list),
		Replicas:           int32(len(s.pods)), //nolint:gosec // a handful
		ReadyReplicas:      int32(f.Ready),     //nolint:gosec // a handful
		Selector:           labels.SelectorFromSet(resources.Selector(s.cluster)).String(),
		Primary:            f.HA.Primary,
		Instances:          instanceStatuses(s),
		Conditions:         s.cluster.Status.Conditions,
	}
	if !f.Planned && f.Deleting == "" && s.cluster.Status.Phase != "" {
		out.Phase = s.cluster.Status.Phase // it sums up conditions that were left as they are
	}
	for _, c := range list {
		out.Conditions = kube.SetCondition(out.Conditions, c, s.cluster.Generation, s.now)
	}
	return out
}

func gatherFacts(s *scope) status.Facts {
	f := status.Facts{
		Replicas:         int(resources.Replicas(s.cluster)),
		MinInSync:        int(resources.MinInSync(s.cluster)),
		HA:               s.ha(),
		Decision:         s.found.decision,
		Planned:          s.found.planned,
		Why:              map[string]string{},
		Growing:          s.found.growing,
		GrowRefused:      s.found.growRefused,
		SeriesMismatch:   otherSeries(s),
		Failed:           s.found.failed,
		Invalid:          s.invalid,
		Certificates:     s.found.certificates,
		Paused:           s.paused,
		StatefulSetStale: !isSettled(s.set),
		Deleting:         s.found.deleting,
		TerminatingPVCs:  s.fleeting(),
	}
	f.HA.InSync = s.holders()
	for i, name := range s.names() {
		pod := s.pods[name]
		f.Why[name] = whyNot(s, name)
		noteTroubles(&f, s, name)
		if isReady(pod) {
			f.Ready++
		} else if i < f.Replicas {
			f.NotReady = append(f.NotReady, name)
		}
		if o := findObstacle(pod); o.Message != "" && f.PodFailure.Message == "" {
			f.PodFailure = status.Problem{Reason: o.Reason, Message: name + ": " + o.Message}
		}
		if pod != nil && isOutdated(s.set, pod) {
			f.Outdated = append(f.Outdated, name)
		}
	}
	return f
}

// noteTroubles adds what is wrong with an instance that may be Ready all the same.
func noteTroubles(f *status.Facts, s *scope, name string) {
	said := s.said[name].Snapshot
	if why := hangs(said); why != "" {
		f.Hanging = append(f.Hanging, name+" "+why)
	}
	if said.GetVolume().GetSlow() {
		f.SlowDisks = append(f.SlowDisks, name)
	}
	if why := outOfMemory(s.pods[name], said, s.now); why != "" {
		f.OutOfMemory = append(f.OutOfMemory, name+": "+why)
	}
}

// whyNot says why an instance is not as it should be, or was not lately; empty when all is well.
func whyNot(s *scope, name string) string {
	parts := []string{"", whyNow(s, name), outOfMemory(s.pods[name], s.said[name].Snapshot, s.now)}
	if s.isFleeting(name) {
		parts[0] = whyFleeting
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

// hangs says what does not get done by a mysqld that runs; empty unless that lasts.
func hangs(said *wire.Snapshot) string {
	if h := said.GetHang(); h.GetMilliseconds() >= planner.FailureThreshold.Milliseconds() {
		return "hangs: " + h.GetWhy()
	}
	return ""
}

func whyNow(s *scope, name string) string {
	pod := s.pods[name]
	said := s.said[name]
	refused := s.found.decision.Refused[name]
	fence := wantsFence(s.cluster, name)
	switch o := findObstacle(pod); {
	case pod == nil:
		return "its pod does not exist; if that lasts, `kubectl describe statefulset " + s.cluster.Name + "` says why"
	case o.Message != "":
		return o.Message
	case whyUnheard(pod, said) != "":
		return whyUnheard(pod, said)
	case hangs(said.Snapshot) != "":
		return hangs(said.Snapshot)
	case fence && said.Snapshot.GetState() == wire.State_STATE_FENCED:
		return "is fenced, because a person wants it so"
	case said.Snapshot.GetWhy() != "":
		return said.Snapshot.GetWhy()
	case fence:
		return "is to be fenced, as soon as the others can do without it"
	case refused != "":
		return refused
	}
	return s.whyNoReads(name)
}

func whyUnheard(pod *corev1.Pod, said Observation) string {
	switch {
	case said.Snapshot != nil:
		return ""
	case said.Err != nil:
		return "does not answer: " + rootCause(said.Err)
	case pod.Status.PodIP == "":
		return "its containers have not started; if that lasts, `kubectl describe pod " + pod.Name + "` says why"
	}
	return ""
}

// rootCause is the last part of an error's text. What comes before it names addresses and source ports, which change
// with every attempt: a status that quotes them would be written with every attempt.
func rootCause(err error) string {
	text := err.Error()
	if at := strings.LastIndex(text, ": "); at >= 0 {
		text = text[at+2:]
	}
	return strings.Trim(text, `"`)
}

func instanceStatuses(s *scope) []mysqlv1.InstanceStatus {
	ha := s.ha()
	primary, known := executed(s.said[ha.Primary].Snapshot)
	var out []mysqlv1.InstanceStatus
	for _, name := range s.names() {
		pod, said := s.pods[name], s.said[name].Snapshot
		instance := mysqlv1.InstanceStatus{
			Name:    name,
			Role:    roleOf(ha, name, said),
			InSync:  isMember(ha.InSync, name, said),
			Ready:   isReady(pod),
			State:   stateOf(s, name),
			Version: said.GetMysqlVersion(),
			Node:    s.nodeOf(name),
			Why:     kube.Truncate(whyNot(s, name), maxWhy),
		}
		if own, ok := executed(said); ok {
			text := own.String()
			if known && name != ha.Primary {
				text = describeDifference(primary, own, said.GetErrant() != "")
			}
			instance.GTID = kube.Truncate(text, maxGTID)
		}
		out = append(out, instance)
	}
	return out
}

func roleOf(ha mysqlv1.HAStatus, name string, said *wire.Snapshot) string {
	switch {
	case name == ha.Primary && ha.Primary != "":
		return "primary"
	case said.GetMarker().GetRole() == wire.Role_ROLE_REPLICA:
		return "replica"
	}
	return ""
}

// holders returns the members of the in-sync set that have their data, as far as anybody can tell. One whose volume was lost stays in the
// stored set while there would be too few without it.
func (s *scope) holders() []mysqlv1.MemberStatus {
	ha := s.ha()
	return slices.DeleteFunc(slices.Clone(ha.InSync), func(m mysqlv1.MemberStatus) bool {
		return !isMember(ha.InSync, m.Name, s.said[m.Name].Snapshot)
	})
}

// isMember tells whether the incarnation that runs there is a member; one that says nothing is taken for the stored one.
func isMember(inSync []mysqlv1.MemberStatus, name string, said *wire.Snapshot) bool {
	if state := said.GetState(); state == wire.State_STATE_EMPTY || state == wire.State_STATE_CLONING {
		return false
	}
	return slices.ContainsFunc(inSync, func(m mysqlv1.MemberStatus) bool {
		return m.Name == name && (said.GetMarker() == nil || said.GetMarker().GetIncarnation() == m.Incarnation)
	})
}

func stateOf(s *scope, name string) string {
	said := s.said[name]
	switch {
	case s.pods[name] == nil:
		return ""
	case s.pods[name].Status.Phase == corev1.PodPending:
		return string(corev1.PodPending)
	case !said.recent(s.now):
		return stateUnreachable
	}
	return string(convert.State(said.Snapshot.GetState()))
}

func executed(said *wire.Snapshot) (gtid.Set, bool) {
	if said.GetGtid() == nil {
		return gtid.Set{}, false
	}
	set, err := gtid.Parse(said.GetGtid().GetExecuted())
	return set, err == nil
}

// describeDifference is how a set differs from the primary's: people compare, they do not read. What an instance has more
// counts only when it says itself that the primary lacks it: the primary's set may have been read a moment earlier.
func describeDifference(primary, own gtid.Set, errant bool) string { //nolint:revive // a fact, not a switch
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

// sameStatus compares two statuses without ha and its journal, which are written elsewhere, and without the GTID sets, which
// change with every write of the application and are taken along when something else changes.
func sameStatus(a, b mysqlv1.MySQLClusterStatus) bool {
	a, b = *a.DeepCopy(), *b.DeepCopy()
	for _, st := range []*mysqlv1.MySQLClusterStatus{&a, &b} {
		st.HA, st.Decisions = nil, nil
		for i := range st.Instances {
			st.Instances[i].GTID = ""
		}
	}
	return equalStatus(a, b)
}
