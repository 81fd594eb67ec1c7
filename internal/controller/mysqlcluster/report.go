// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1ac "github.com/keelson-dev/mysql-operator/api/v1/applyconfiguration/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch

// report records the events for this reconcile's actions, writes the status if it changed, and only then records events
// for changed conditions. The action events come first because no later reconcile would repeat them if the status write
// fails.
func (r *Reconciler) report(ctx context.Context, s *scope) kube.Outcome {
	r.Events.Publish(s.cluster, s.found.events)
	if !s.found.observed || s.found.connecting || s.found.fastPath || s.found.deleting == deletionComplete {
		return kube.Done() // nothing was observed, a failover has priority, or the object is gone
	}
	if err := checkEndpoints(ctx, r, s); err != nil {
		return kube.Retry(err)
	}
	status := buildStatus(s)
	if !sameStatus(s.cluster.Status, status) {
		own := kube.OwnConditions(status.Conditions,
			mysqlv1.ConditionReady, mysqlv1.ConditionAvailable, mysqlv1.ConditionDurable, mysqlv1.ConditionProgressing,
			mysqlv1.ConditionUpToDate, mysqlv1.ConditionDegraded, mysqlv1.ConditionPaused, mysqlv1.ConditionHibernated,
			mysqlv1.ConditionCertificatesValid, mysqlv1.ConditionServerCertificateReady, mysqlv1.ConditionNetworkRestricted, mysqlv1.ConditionWayBack)
		report := kube.StatusReport{Client: r.Client, Owner: naming.OwnerStatus}
		if err := report.Write(ctx, s.cluster, statusConfiguration(status), own); err != nil {
			return kube.Retry(err)
		}
	}
	r.publish(s, status)
	return recheckWhilePaused(s).Merge(recheckFirstVolumes(s)).Merge(recheckEndpoints(s))
}

func (r *Reconciler) publish(s *scope, status mysqlv1.MySQLClusterStatus) {
	r.Events.Publish(s.cluster, terminatingPVCEvents(s.cluster.Status.Instances, status.Instances))
	r.Events.Publish(s.cluster, conditionEvents(s.cluster.Status.Conditions, status.Conditions))
	ha := s.ha()
	name := metrics.Cluster{Namespace: s.cluster.Namespace, Name: s.cluster.Name}
	r.Metrics.Observe(name, metrics.State{Epoch: ha.Epoch, InSync: len(s.inSyncWithData()), Ready: int(status.ReadyReplicas)})
}

// needsUserAction reports whether a reason persists until the user intervenes.
func needsUserAction(reason mysqlv1.Reason) bool {
	return slices.Contains([]mysqlv1.Reason{
		mysqlv1.ReasonImagePullFailed, mysqlv1.ReasonPodUnschedulable, mysqlv1.ReasonContainerFailing, mysqlv1.ReasonInvalidSpec,
		mysqlv1.ReasonApplyFailed, mysqlv1.ReasonStorageGrowRefused, mysqlv1.ReasonSeriesRefused, mysqlv1.ReasonExpiring, mysqlv1.ReasonCertificateInvalid,
		mysqlv1.ReasonRestoreFailed, mysqlv1.ReasonStorageChangeRefused, mysqlv1.ReasonRolledBack, mysqlv1.ReasonPreflightFailed, mysqlv1.ReasonRolloutStalled,
		mysqlv1.ReasonPodRefused, mysqlv1.ReasonCertificateRejected, mysqlv1.ReasonAcceptanceRequired,
	}, reason)
}

// conditionEvents returns events for conditions that stopped being True, became True again, or need user action. A new
// cluster gets no event for conditions that have not been True yet, because the bootstrap has its own events.
func conditionEvents(before, after []metav1.Condition) []events.Event {
	recorded := []mysqlv1.ConditionType{
		mysqlv1.ConditionAvailable, mysqlv1.ConditionReady, mysqlv1.ConditionUpToDate, mysqlv1.ConditionCertificatesValid,
		mysqlv1.ConditionServerCertificateReady,
	}
	var out []events.Event
	if ready := meta.FindStatusCondition(after, string(mysqlv1.ConditionReady)); ready != nil && isInterrupted(*ready) {
		// The event of Ready quotes Available, whose reason does not tell a requested change from a fault.
		recorded = slices.DeleteFunc(recorded, func(t mysqlv1.ConditionType) bool { return t == mysqlv1.ConditionAvailable })
	}
	for _, c := range after {
		if !slices.Contains(recorded, mysqlv1.ConditionType(c.Type)) {
			continue
		}
		was := ptr.Deref(meta.FindStatusCondition(before, c.Type), metav1.Condition{})
		if was.Status != c.Status || was.Reason != c.Reason {
			out = append(out, conditionEvent(was, c)...)
		}
	}
	return out
}

// conditionEvent returns the event for one changed condition. was is the zero value if the condition is new.
func conditionEvent(was, is metav1.Condition) []events.Event {
	t, reason := mysqlv1.ConditionType(is.Type), mysqlv1.Reason(is.Reason)
	// A spec change makes UpToDate Unknown briefly. That state is skipped, and only the result is recorded.
	passing := was.Reason == string(mysqlv1.ReasonWaitingForStatefulSet)
	wasTrue := was.Status == metav1.ConditionTrue || passing
	switch {
	case hasNoEvent(reason):
		return nil
	case is.Status == metav1.ConditionTrue && !wasTrue && was.Status != "":
		return []events.Event{events.ConditionTrue(t, reason, is.Message)}
	case is.Status != metav1.ConditionTrue && (wasTrue || isInterrupted(was) || needsUserAction(reason)):
		return []events.Event{lossEvent(is)}
	}
	return nil
}

// isInterrupted reports whether a condition says that a requested change interrupts writes. That causes no warning, so
// a fault that follows must cause one although the condition stays False.
func isInterrupted(c metav1.Condition) bool {
	return c.Type == string(mysqlv1.ConditionReady) && c.Status == metav1.ConditionFalse && c.Reason == string(mysqlv1.ReasonChangeInProgress)
}

// lossEvent returns the event for a condition that is not True. It is a warning unless the user asked for the cause.
func lossEvent(c metav1.Condition) events.Event {
	requested := []mysqlv1.Reason{
		mysqlv1.ReasonChangeInProgress, mysqlv1.ReasonRollingOut, mysqlv1.ReasonRestartPending, mysqlv1.ReasonStorageGrowing,
		mysqlv1.ReasonCertificateLoading, mysqlv1.ReasonPausedByUser, mysqlv1.ReasonRestoring, mysqlv1.ReasonDeleting,
		mysqlv1.ReasonCuttingOver,
	}
	t, reason := mysqlv1.ConditionType(c.Type), mysqlv1.Reason(c.Reason)
	switch {
	case slices.Contains(requested, reason):
		return events.ConditionChanging(t, reason, c.Message)
	case c.Status == metav1.ConditionUnknown:
		return events.ConditionUnknown(t, reason, c.Message)
	}
	return events.ConditionFalse(t, reason, c.Message)
}

func hasNoEvent(reason mysqlv1.Reason) bool {
	return reason == mysqlv1.ReasonWaitingForStatefulSet || isRequested(reason) ||
		reason == mysqlv1.ReasonInitialSQLPending || reason == mysqlv1.ReasonInitialSQLRunning
}

// statusConfiguration returns the fields that this controller observes, apart from the conditions. Server-side apply
// would remove one that is omitted here.
func statusConfiguration(status mysqlv1.MySQLClusterStatus) *mysqlv1ac.MySQLClusterStatusApplyConfiguration {
	out := mysqlv1ac.MySQLClusterStatus().
		WithObservedGeneration(status.ObservedGeneration).
		WithPhase(status.Phase).
		WithReplicas(status.Replicas).
		WithReadyReplicas(status.ReadyReplicas).
		WithSelector(status.Selector).
		WithPrimary(status.Primary).
		WithMySQL(mysqlStatusConfiguration(status.MySQL))
	for _, i := range status.Instances {
		out.WithInstances(mysqlv1ac.InstanceStatus().
			WithName(i.Name).WithRole(i.Role).WithInSync(i.InSync).WithReady(i.Ready).WithState(i.State).
			WithVersion(i.Version).WithManagerVersion(i.ManagerVersion).WithNode(i.Node).
			WithGTID(i.GTID).WithWhy(i.Why).WithReasons(i.Reasons...))
	}
	return out
}
