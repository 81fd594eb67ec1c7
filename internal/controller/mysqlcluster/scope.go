// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/resources"
)

// scope is what one reconcile knows of one cluster. load and observe fill it; the steps after them read it, and
// leave what they found in found.
type scope struct {
	cluster *mysqlv1.MySQLCluster // from the cache: not to be changed
	in      resources.Input
	now     time.Time
	// storedAt is when this operator stored the state of the cluster; zero when somebody else did, or long ago.
	storedAt time.Time
	paused   bool
	standby  bool  // another operator leads
	invalid  error // what is wrong with the spec, in sentences

	set             *appsv1.StatefulSet // nil when there is none
	pods            map[string]*corev1.Pod
	claims          map[string]*corev1.PersistentVolumeClaim
	nodes           map[string]nodeState // by the name of the node
	partitionedNode string               // a node that Kubernetes does not hear, once a person accepts the loss of data
	seen            map[string]seen      // since when we have known of the pod of an instance, or that it has none

	secrets        secrets
	observations   map[string]Observation
	liveWithoutPod map[string]bool // instances that are heard though their pod is gone
	view           planner.View

	found found
}

// secrets is the secret material that the steps need.
type secrets struct {
	replicationKey []byte
	clusterCA      clusterCA
}

// found is what the steps of one reconcile leave for its report.
type found struct {
	decision     planner.Decision
	events       []events.Event // of what was done in this reconcile
	failed       []string       // children that could not be written, in sentences
	growing      []string       // volume claims that are being expanded
	growRefused  string         // why volumes cannot grow
	certificates status.Problem
	deleting     string // what a deletion waits for
	observed     bool   // the objects of the cluster were read
	planned      bool   // a decision was made, so decision is one
	connecting   bool   // the pass ended before anything was decided
	fastPath     bool   // the pass left out all but the change of the primary
}

// unheard tells that a stream to an instance that had a role was begun and has not come up nor failed yet. An operator
// that has just started would otherwise report every cluster as unreachable for a moment, and wake whoever watches the
// conditions. A first attempt ends within the client's dial timeout. Without an authority no stream is begun at all, and
// waiting for one would go on for ever, with not a word in the status of what is wrong.
func (s *scope) connecting() bool {
	if !s.secrets.clusterCA.isKnown() {
		return false
	}
	for name, reported := range s.observations {
		if reported.Snapshot == nil && reported.Err == nil && s.pods[name].Labels[naming.LabelRole] != "" {
			return true
		}
	}
	return false
}

// names returns the names of the instances, by ordinal: those that the spec asks for, and every other one of which a
// volume claim or a pod exists.
func (s *scope) names() []string {
	ordinals := map[int]bool{}
	for i := range int(resources.Replicas(s.cluster)) {
		ordinals[i] = true
	}
	add := func(instance string) {
		if n, ok := naming.Ordinal(s.cluster.Name, instance); ok {
			ordinals[n] = true
		}
	}
	for name := range s.pods {
		add(name)
	}
	for name := range s.claims {
		add(name)
	}
	list := make([]int, 0, len(ordinals))
	for n := range ordinals {
		list = append(list, n)
	}
	slices.Sort(list)
	out := make([]string, 0, len(list))
	for _, n := range list {
		out = append(out, naming.Instance(s.cluster.Name, n))
	}
	return out
}

// ha returns the stored state: this reconcile's own write if there was one.
func (s *scope) ha() mysqlv1.HAStatus { return haOf(s.cluster) }

// hurries tells that clients wait for the next step, or are just coming to a new primary, and that a step was stored a moment ago.
// The other writes wait meanwhile, labels above all: for each one that changes the firewalls of all nodes write their rules anew.
func (s *scope) onFastPath() bool {
	if s.storedAt.IsZero() || s.now.Sub(s.storedAt) >= fastPathWindow {
		return false
	}
	ha := s.ha()
	counted := int(s.observations[ha.Primary].Snapshot.GetMarker().GetWaitFor())
	// The primary is being changed; a member is to acknowledge from now on; or commits wait for one that was left out.
	waited := ha.Step != "" || len(ha.Joining) > 0 || counted >= len(ha.InSync)
	return ha.Bootstrapped && (waited || s.lacksPrimaryLabel(ha.Primary))
}

// lacksPrimaryLabel tells that the labels of the pods name another primary yet.
func (s *scope) lacksPrimaryLabel(name string) bool {
	pod, found := s.pods[name]
	return found && pod.Labels[naming.LabelRole] != naming.RolePrimary
}
