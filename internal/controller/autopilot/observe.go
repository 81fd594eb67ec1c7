// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/advice"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// scope is what one reconcile knows about a cluster.
type scope struct {
	cluster *mysqlv1.MySQLCluster
	// now is in whole seconds, as stored times are.
	now time.Time
	// goal is the revision that the pods have or are being updated to. The applied values are relative to it.
	goal   revision.Revision
	policy rules.Policy
	state  rules.State
	// instances holds the members and read replicas that have a pod, with the primary last.
	instances []*instance
	// changing is true if a pod is being changed, and correcting if one is applying the corrections of its defaults.
	changing, correcting bool
}

// instance is one pod and what its manager reports.
type instance struct {
	pod         *corev1.Pod
	key         instances.Key
	readReplica bool
	observed    instances.Observation
	// report is nil if the instance did not answer.
	report *signals.Report
}

func (i *instance) running() bool {
	return i.observed.Connected && i.observed.Snapshot.GetState() == wire.State_STATE_RUNNING
}

func newScope(c *mysqlv1.MySQLCluster, now time.Time) *scope {
	s := &scope{cluster: c, now: now.Truncate(time.Second), goal: revision.Of(c)}
	if r := c.Status.Rollout; r != nil && (r.FailedRevision == s.goal.Name || r.Phase == mysqlv1.RolloutPreflightFailed) {
		s.goal = revision.Of(revision.Effective(c))
	}
	s.state = readState(s.stored(), c.Spec.ReadReplicas, s.goal.Spec.Resources)
	s.policy = readPolicy(s.goal.Apply(c), s.state)
	s.state = rules.Bounded(s.state, s.policy)
	return s
}

func (s *scope) stored() mysqlv1.AutopilotStatus {
	return ptr.Deref(s.cluster.Status.Autopilot, mysqlv1.AutopilotStatus{})
}

// observe asks all instances at once, so that one that is unreachable does not delay the others.
func (r *Reconciler) observe(ctx context.Context, s *scope, pods []corev1.Pod) {
	var calls sync.WaitGroup
	settings := advice.Settings(s.cluster)
	for n := range pods {
		pod := &pods[n]
		if !naming.IsInstance(s.cluster.Name, pod.Name) {
			continue
		}
		i := &instance{
			pod: pod, readReplica: naming.IsReadReplica(s.cluster.Name, pod.Name),
			key: instances.Key{Namespace: pod.Namespace, Cluster: s.cluster.Name, Instance: pod.Name},
		}
		s.instances = append(s.instances, i)
		if i.observed, _ = r.Instances.Get(i.key); i.observed.Connected {
			calls.Go(func() {
				if report, err := r.Instances.ReadSignals(ctx, i.key, settings); err == nil {
					i.report = &report
				}
			})
		}
	}
	calls.Wait()
	last := map[string]int{s.cluster.Status.HA.Primary: 1}
	slices.SortFunc(s.instances, func(a, b *instance) int {
		return cmp.Or(cmp.Compare(last[a.pod.Name], last[b.pod.Name]), cmp.Compare(a.pod.Name, b.pod.Name))
	})
}

// acknowledgeKills lets the instances forget the kills that are now in the history.
func (r *Reconciler) acknowledgeKills(ctx context.Context, s *scope) {
	for _, i := range s.instances {
		if i.report == nil {
			continue
		}
		if err := r.Instances.AcknowledgeKills(ctx, i.key, i.report.Kills); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "Acknowledging the guard's actions", naming.LogInstance, i.pod.Name)
		}
	}
}

// complete reports whether every instance has reported its signals.
func (s *scope) complete() bool { return len(s.reports()) == len(s.instances) }

// connecting reports whether the operator has not yet connected to an instance, nor failed to.
func (s *scope) connecting() bool {
	return slices.ContainsFunc(s.instances, func(i *instance) bool { return !i.observed.Connected && i.observed.Err == nil })
}

func (s *scope) reports() []signals.Report {
	var out []signals.Report
	for _, i := range s.instances {
		if i.report != nil {
			out = append(out, *i.report)
		}
	}
	return out
}

// facts returns the input of the rules, except the progress.
func (s *scope) facts() rules.Cluster {
	// A volume at 80% is reported as almost full, and may be expanded.
	const usableShare = 0.8
	c := rules.Cluster{Busy: s.busy(), Cloning: slices.ContainsFunc(s.instances, (*instance).clones), PrimarySince: primarySince(s.cluster)}
	for _, i := range s.instances {
		name, volume := i.pod.Name, i.observed.Snapshot.GetVolume()
		report := ptr.Deref(i.report, signals.Report{})
		c.Instances = append(c.Instances, rules.Instance{
			Name: name, Node: i.pod.Spec.NodeName,
			Primary: name == s.cluster.Status.HA.Primary,
			InSync: slices.ContainsFunc(s.cluster.Status.Instances, func(m mysqlv1.InstanceStatus) bool {
				return m.Name == name && m.InSync && m.Ready
			}),
			ServesReads:   i.pod.Labels[naming.LabelTraffic] == naming.TrafficRO,
			Newest:        name == s.readReplica(s.state.Value(s.policy, rules.ReadReplicas)),
			OutOfMemoryAt: s.outOfMemoryAt(i),
			SpareBytes:    int64(usableShare*float64(volume.GetSizeBytes())) - volume.GetUsedBytes(),
			Samples:       report.Samples, Summaries: report.Summaries, Outlook: report.Outlook,
		})
	}
	return c
}

// readReplica returns the name of the last of a number of read replicas, or "".
func (s *scope) readReplica(count int64) string {
	if count < 1 {
		return ""
	}
	return naming.ReadReplica(s.cluster.Name, int(count-1))
}

// busy returns what is wrong with the cluster or which operation is under way, or "".
func (s *scope) busy() string {
	c := s.cluster
	switch answer := operation.Of(c, s.now).Ask(operation.Tuning); {
	case answer.Blocks():
		return "it is " + answer.Message
	case c.Status.HA.Step != "":
		return "the primary is changing"
	case !isTrue(c, mysqlv1.ConditionReady):
		return "the cluster is not Ready"
	case c.Status.ObservedGeneration != c.Generation || !isTrue(c, mysqlv1.ConditionUpToDate),
		slices.ContainsFunc(s.instances, func(i *instance) bool { return !i.readReplica && !s.hasGoal(i.pod) }):
		return "an instance does not have the current spec; see the condition UpToDate"
	case isTrue(c, mysqlv1.ConditionProgressing):
		return "the operator is changing the cluster; see the condition Progressing"
	}
	return ""
}

func (i *instance) clones() bool {
	return i.observed.Snapshot.GetLending() || i.observed.Snapshot.GetState() == wire.State_STATE_CLONING
}

// mustWait reports whether the primary is changing, or another operation is in the way of a request.
func (s *scope) mustWait(request operation.Kind) bool {
	return s.cluster.Status.HA.Step != "" || operation.Of(s.cluster, s.now).Ask(request).Blocks()
}

// goalOf differs from goal for the instance that keeps an earlier series.
func (s *scope) goalOf(pod *corev1.Pod) revision.Revision {
	if pod.Name != s.cluster.Status.WayBack().Instance {
		return s.goal
	}
	return wayback.RevisionOf(s.cluster, clusterstate.ProgressOf(s.cluster), pod.Name, s.goal.Name)
}

// hasGoal reports whether no rollout is changing a pod or is about to.
func (s *scope) hasGoal(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && pod.Annotations[naming.AnnotationRevision] == s.goalOf(pod).Name &&
		pod.Annotations[naming.AnnotationApplying] == ""
}

// primarySince returns the time of the oldest stored decision that already had the current primary.
func primarySince(c *mysqlv1.MySQLCluster) time.Time {
	var since time.Time
	for _, d := range slices.Backward(c.Status.Decisions) {
		if d.Primary != c.Status.HA.Primary {
			break
		}
		since = d.Time.Time
	}
	return since
}

// outOfMemoryAt returns the last kill of mysqld or of its container. A kill before the latest rollout does not count,
// because that may have been the user's remedy.
func (s *scope) outOfMemoryAt(i *instance) time.Time {
	last := time.Unix(i.observed.Snapshot.GetOutOfMemoryAt(), 0)
	for _, c := range i.pod.Status.ContainerStatuses {
		for _, t := range []*corev1.ContainerStateTerminated{c.State.Terminated, c.LastTerminationState.Terminated} {
			if c.Name == naming.ContainerMySQL && t != nil && t.Reason == "OOMKilled" && t.FinishedAt.After(last) {
				last = t.FinishedAt.Time
			}
		}
	}
	updated := meta.FindStatusCondition(s.cluster.Status.Conditions, string(mysqlv1.ConditionUpToDate))
	if updated == nil || last.Before(updated.LastTransitionTime.Time) {
		return time.Time{}
	}
	return last
}
