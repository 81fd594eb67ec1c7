// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/instanceop"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

const (
	// readReplicaInterval is how often the reports of read replicas are evaluated. That reads only memory.
	readReplicaInterval = time.Second
	// maxReadReplicaMessage is the length limit of a message in the API's validation markers.
	maxReadReplicaMessage = 1024
)

// Instances is the operator's connection to the instances of all clusters.
type Instances interface {
	instanceop.Sender
	// Observe returns the instance's latest state. Observation.Snapshot is nil if it has not reported yet.
	Observe(key instances.Key) clusterstate.Observation
}

// Reconciler reconciles the read replicas of a cluster. It has its own queue and workers, so that a slow read replica
// or a slow write cannot delay a failover.
type Reconciler struct {
	// Client reads from the cache, and Uncached from the API server.
	Client    *kube.Client
	Uncached  client.Reader
	Instances Instances
	Platform  resources.Platform
	Events    *events.Recorder
	Clock     clock.PassiveClock
}

// scope holds the state of one reconcile. Its pods and observations include those of the read replicas.
type scope struct {
	clusterstate.State

	readSet    *appsv1.StatefulSet // nil if it does not exist
	readPods   map[string]*corev1.Pod
	readClaims map[string]*corev1.PersistentVolumeClaim
	tls        *corev1.Secret
	target     revision.Revision
	invalid    error          // validation errors of the spec
	events     []events.Event // actions taken in this reconcile
}

func (r *Reconciler) actor(s *scope) instanceop.Actor {
	return instanceop.Actor{Client: r.Client, Uncached: r.Uncached, Instances: r.Instances, State: &s.State, Events: &s.events}
}

// SetupWithManager registers the reconciler with the manager. concurrency is the number of clusters that are reconciled
// at once.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, concurrency int) error {
	b := ctrl.NewControllerManagedBy(mgr).Named("readreplicas").For(&mysqlv1.MySQLCluster{})
	for _, kind := range []client.Object{&appsv1.StatefulSet{}, &corev1.Pod{}, &corev1.PersistentVolumeClaim{}} {
		b = b.Watches(kind, kube.ToCluster(), builder.WithPredicates(kube.Changed()))
	}
	return leader.Complete(mgr, b, controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}, r)
}

// Reconcile reconciles the read replicas of one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster := &mysqlv1.MySQLCluster{}
	if err := r.Client.Get(ctx, request.NamespacedName, cluster); err != nil {
		return kube.From(client.IgnoreNotFound(err)).Result()
	}
	s := &scope{Cluster: cluster, Now: r.Clock.Now()}
	if err := r.observeReadReplicas(ctx, s); err != nil {
		return kube.Retry(err).Result()
	}
	if s.isIdle() {
		return ctrl.Result{}, nil
	}
	// Writes wait while the primary changes: they could make its compare-and-swap fail, or delay kube-proxy (ADR 0015).
	if !s.ChangesPrimary() || operation.Of(s.Cluster, s.Now).WhyStopped() != "" {
		// A backoff would also postpone the removal of a lagging read replica from the -ro Service.
		if err := kube.From(r.converge(ctx, s)).Err(); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "Failed to reconcile the read replicas")
		}
		r.Events.Publish(s.Cluster, s.events)
	}
	return kube.Wait(readReplicaInterval, "").Result()
}

func (r *Reconciler) observeReadReplicas(ctx context.Context, s *scope) error {
	for name, into := range map[string]**appsv1.StatefulSet{
		naming.StatefulSet(s.Cluster.Name): &s.Set, naming.ReadReplicaSet(s.Cluster.Name): &s.readSet,
	} {
		set := &appsv1.StatefulSet{}
		err := r.Client.Get(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: name}, set)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("get StatefulSet %s: %w", name, err)
		}
		if err == nil {
			*into = set
		}
	}
	var err error
	if s.Pods, s.readPods, err = clusterstate.ListPods(ctx, r.Client, s.Cluster); err != nil {
		return err
	}
	if s.Claims, s.readClaims, err = clusterstate.ListClaims(ctx, r.Client, s.Cluster); err != nil {
		return err
	}
	maps.Copy(s.Pods, s.readPods)
	s.Observations = map[string]clusterstate.Observation{}
	for name := range s.Pods {
		s.Observations[name] = r.Instances.Observe(s.Key(name))
	}
	s.tls = &corev1.Secret{}
	err = r.Client.Get(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: naming.SecretTLS(s.Cluster.Name)}, s.tls)
	return client.IgnoreNotFound(err)
}

// isIdle reports whether there are no read replicas, or they must be left alone.
func (s *scope) isIdle() bool {
	none := resources.ReadReplicas(s.Cluster) == 0 && len(s.readPods)+len(s.readClaims)+len(s.Cluster.Status.ReadReplicas) == 0
	deleted := s.Cluster.DeletionTimestamp != nil && (s.readSet == nil || s.readSet.DeletionTimestamp != nil)
	return none || deleted || s.Cluster.Annotations[naming.AnnotationPaused] == "true"
}

// converge stores the plan and then carries it out. The labels come first, so that a read replica leaves the -ro
// Service even if the status cannot be written.
func (r *Reconciler) converge(ctx context.Context, s *scope) error {
	s.invalid = validation.Validate(s.Cluster).ToAggregate()
	var known bool
	if s.target, known = revision.Stored(s.Cluster, s.ReadReplicaRollout().Target()); !known {
		s.target = revision.Of(s.Cluster)
	}
	view := r.readReplicaView(s)
	plan := readreplica.Next(view)
	failed := r.labelReadReplicas(ctx, s, plan)
	if err := r.markRetainedPVCs(ctx, s, view); err != nil {
		return errors.Join(failed, err)
	}
	for i, d := range plan.Decisions {
		if d.FlushesFirst() && r.actor(s).Flush(ctx, d.Name) {
			plan.Decisions[i] = view.WhileFlushing(d)
		}
	}
	if err := r.storeReadReplicas(ctx, s, plan.Statuses()); err != nil {
		return errors.Join(failed, err)
	}
	for _, d := range plan.Decisions {
		if err := r.execute(ctx, s, d); err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s %s: %w", d.Action, d.Name, err))
		}
	}
	if s.invalid != nil {
		return failed
	}
	return errors.Join(failed, r.writeReadReplicaSet(ctx, s, plan.Pods), r.maintainReadReplicas(ctx, s))
}

// storeReadReplicas writes status.readReplicas if the cluster has not changed since it was read. status.rollout and
// status.scaling are written in the same way, so only one of them can begin to disrupt a pod.
func (r *Reconciler) storeReadReplicas(ctx context.Context, s *scope, statuses []mysqlv1.ReadReplicaStatus) error {
	for i := range statuses {
		statuses[i].Message = kube.Truncate(statuses[i].Message, maxReadReplicaMessage)
	}
	before := s.Cluster.Status.ReadReplicas
	if equality.Semantic.DeepEqual(before, statuses) {
		return nil
	}
	updated := s.Cluster.DeepCopy()
	updated.Status.ReadReplicas = statuses
	if err := kube.StoreStatus(ctx, r.Client, naming.OwnerReadReplicas, s.Cluster, updated); err != nil {
		return err
	}
	for _, now := range statuses {
		switch {
		case storedReadReplica(before, now.Name).State == now.State:
		case now.State == mysqlv1.ReadReplicaDiverged:
			s.events = append(s.events, events.ReadReplicaDiverged(now.Name, now.Message))
		case now.State == mysqlv1.ReadReplicaRemoving:
			s.events = append(s.events, events.ReadReplicaRemoved(now.Name))
		}
	}
	s.events = append(s.events, s.retentionEvents(before, statuses)...)
	return nil
}

func storedReadReplica(all []mysqlv1.ReadReplicaStatus, name string) mysqlv1.ReadReplicaStatus {
	if i := slices.IndexFunc(all, func(s mysqlv1.ReadReplicaStatus) bool { return s.Name == name }); i >= 0 {
		return all[i]
	}
	return mysqlv1.ReadReplicaStatus{}
}

// isTaken reports whether the name of the read replicas' StatefulSet belongs to another cluster, which may have been
// created before the API reserved the name.
func (s *scope) isTaken() bool {
	return s.readSet != nil && s.readSet.Labels[naming.LabelCluster] != s.Cluster.Name
}

func hasConditionReason(cluster *mysqlv1.MySQLCluster, reason mysqlv1.Reason) bool {
	return slices.ContainsFunc(cluster.Status.Conditions, func(c metav1.Condition) bool { return c.Reason == string(reason) })
}
