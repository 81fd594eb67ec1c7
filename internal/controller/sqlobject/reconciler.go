// SPDX-License-Identifier: Apache-2.0

package sqlobject

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"k8s.io/utils/keymutex"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

const (
	// RequestTimeout limits one request to the primary.
	RequestTimeout = 20 * time.Second
	// checkInterval is how often MySQL is compared with an object.
	checkInterval = 30 * time.Second
	// retryInterval is the shortest delay after a failure. It grows to checkInterval while the failure lasts.
	retryInterval = time.Second
	// outageTolerance is how long an object stays Ready while the primary does not accept requests. Without it, each
	// restart of the operator would rewrite the status of every object twice.
	outageTolerance = 30 * time.Second
	// maxDrift is the length limit of status.lastDrift in the API's validation markers.
	maxDrift = 1024
)

// Dependencies are what the reconcilers of both kinds need.
type Dependencies struct {
	Client    *kube.Client
	Uncached  client.Reader
	Instances Instances
	Events    *events.Recorder
	Clock     clock.PassiveClock
	// Namespaces are those that the operator watches. Empty means all.
	Namespaces []string
	// Permissions is shared by all controllers. See WithLatestPermissions.
	Permissions keymutex.KeyMutex
}

// Reconciler reconciles the objects of one kind.
type Reconciler[T client.Object] struct {
	Dependencies
	Kind Kind[T]

	// failures maps the key of an object to its current failure.
	failures sync.Map
}

// failure records since when one generation of an object has been failing. Deletion starts a new generation.
type failure struct {
	generation int64
	// since is moved forward by time that does not count. last is the latest attempt.
	since, last time.Time
}

// scope is the input of one reconcile.
type scope[T client.Object] struct {
	Description
	object T
	// cluster is nil if it does not exist.
	cluster *mysqlv1.MySQLCluster
	// requester is nil if the object's namespace may not use the cluster.
	requester *wire.Requester
	self      claimant
	others    []claimant
}

// Reconcile reconciles one object.
func (r *Reconciler[T]) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	object := r.Kind.New()
	if err := r.Client.Get(ctx, request.NamespacedName, object); apierrors.IsNotFound(err) {
		r.failures.Delete(request.NamespacedName)
		return ctrl.Result{}, nil
	} else if err != nil {
		return ctrl.Result{}, fmt.Errorf("get %T: %w", object, err)
	}
	s, err := r.load(ctx, object)
	if err != nil {
		return ctrl.Result{}, err
	}
	if object.GetDeletionTimestamp() != nil {
		return r.finalize(ctx, s)
	}
	stored := r.clone(object)
	changes, failed := r.apply(ctx, s)
	r.reportChanges(s, changes, failed)
	delay := r.reportResult(ctx, s, failed)
	return ctrl.Result{RequeueAfter: kube.Jitter(delay)}, r.writeStatus(ctx, stored, object)
}

func (r *Reconciler[T]) load(ctx context.Context, object T) (*scope[T], error) {
	s := &scope[T]{Description: r.Kind.Describe(object), object: object, self: r.claimant(object)}
	if err := r.findCluster(ctx, r.Client, s); err != nil {
		return nil, err
	}
	claimants, err := r.list(ctx, client.InNamespace(object.GetNamespace()), client.MatchingFields{byClaim: r.claimKey(object)})
	for _, other := range claimants {
		if other.GetName() != object.GetName() {
			s.others = append(s.others, r.claimant(other))
		}
	}
	return s, err
}

func (s *scope[T]) clusterKey() client.ObjectKey {
	return tenancy.Cluster(s.Cluster, s.object.GetNamespace())
}

// findCluster sets the cluster and the requester.
func (r *Reconciler[T]) findCluster(ctx context.Context, reader client.Reader, s *scope[T]) (err error) {
	key, namespace := s.clusterKey(), s.object.GetNamespace()
	s.cluster, s.requester = nil, nil
	if key.Namespace == namespace {
		s.requester = &wire.Requester{Namespace: namespace}
	}
	if !r.watches(key.Namespace) {
		return nil
	}
	cluster := &mysqlv1.MySQLCluster{}
	if err := reader.Get(ctx, key, cluster); apierrors.IsNotFound(err) {
		return nil
	} else if err != nil {
		return fmt.Errorf("get MySQLCluster %s: %w", key, err)
	}
	s.cluster = cluster
	s.requester, err = r.RequesterOf(ctx, cluster, namespace)
	return err
}

// notAllowed explains why there is no requester.
func (r *Reconciler[T]) notAllowed(s *scope[T]) string {
	if key := s.clusterKey(); !r.watches(key.Namespace) {
		return "this operator does not watch namespace " + key.Namespace + "; one operator must watch the namespaces of the cluster and of this object"
	}
	return tenancy.NotAllowed(s.clusterKey(), s.object.GetNamespace())
}

func (r *Reconciler[T]) claimant(object T) claimant {
	return claimant{
		name: object.GetName(), created: object.GetCreationTimestamp().Time,
		applied: r.Kind.Describe(object).Status.AppliedGeneration > 0, deleting: object.GetDeletionTimestamp() != nil,
	}
}

// apply sets the finalizer only on an object that manages its account or database. Otherwise deleting an object that
// never worked would drop what another object or an administrator has created.
func (r *Reconciler[T]) apply(ctx context.Context, s *scope[T]) ([]string, error) {
	older := rival(s.self, s.others)
	claim := sync.OnceValue(func() error {
		return r.patchFinalizer(ctx, s.object, finalizerFor(s.Policy, older))
	})
	if s.self.applied || older != "" || s.Policy != mysqlv1.DropPolicyDelete {
		if err := claim(); err != nil {
			return nil, err
		}
	}
	if older != "" {
		return nil, &NotReadyError{mysqlv1.ReasonAlreadyClaimed, fmt.Sprintf(
			"the older object %s already manages %s in MySQLCluster %s; delete one of the two", older, s.Name, s.Cluster.Name)}
	}
	if s.requester == nil {
		return nil, &NotReadyError{mysqlv1.ReasonNamespaceNotAllowed, r.notAllowed(s)}
	}
	if err := r.Kind.Validate(s.object, s.cluster); err != nil {
		return nil, &NotReadyError{mysqlv1.ReasonInvalidSpec, err.Error()}
	}
	primary, err := r.primary(s)
	if err != nil {
		return nil, err
	}
	return r.Kind.Apply(ctx, s.object, primary, claim)
}

func (r *Reconciler[T]) primary(s *scope[T]) (Primary, error) {
	primary, err := r.PrimaryOf(s.Cluster.Name, s.cluster)
	primary.Requester = s.requester
	return primary, err
}

// reportChanges reports a change as drift if this generation had been applied before, unless it follows from a change
// of what the cluster allows.
func (r *Reconciler[T]) reportChanges(s *scope[T], changes []string, failed error) {
	switch {
	case len(changes) == 0:
	case s.Status.AppliedGeneration != s.object.GetGeneration() || isOrWasRestricted(s.Status.Conditions, failed):
		r.Events.Publish(s.object, []events.Event{events.SQLApplied(changes)})
	default:
		r.Events.Publish(s.object, []events.Event{events.SQLDriftReverted(changes)})
		s.Status.LastDriftTime = new(metav1.NewTime(r.Clock.Now()))
		s.Status.LastDrift = kube.Truncate(strings.Join(changes, "; "), maxDrift)
	}
}

// reportResult sets the Ready condition, and returns the delay before the next reconcile.
func (r *Reconciler[T]) reportResult(ctx context.Context, s *scope[T], failed error) time.Duration {
	generation := s.object.GetGeneration()
	if failed == nil {
		r.failures.Delete(client.ObjectKeyFromObject(s.object))
		s.Status.AppliedGeneration = generation
		r.setReady(s, metav1.ConditionTrue, mysqlv1.ReasonApplied, "MySQL matches the spec")
		return checkDelay(s.Expires, r.Clock.Now())
	}
	state, temporary := explain(failed, s.Cluster.Name)
	if state == nil {
		ctrl.LoggerFrom(ctx).Error(failed, "Failed to apply the object")
		state, temporary = &NotReadyError{mysqlv1.ReasonApplyFailed, failed.Error()}, true
	}
	if state.Reason == mysqlv1.ReasonPasswordChangePending || state.Reason == mysqlv1.ReasonExpired {
		s.Status.AppliedGeneration = generation // the password is not part of the spec, and the lock is
	}
	lasted := r.failingFor(s.object, failed)
	wasReady := s.Status.ObservedGeneration == generation && meta.IsStatusConditionTrue(s.Status.Conditions, string(mysqlv1.ConditionReady))
	if !temporary || !wasReady || lasted >= outageTolerance {
		r.setReady(s, metav1.ConditionFalse, state.Reason, state.Message)
	}
	return retryDelay(lasted)
}

// checkDelay returns the delay before the next check of an object that is Ready.
func checkDelay(expires, now time.Time) time.Duration {
	if expires.IsZero() {
		return checkInterval
	}
	return min(max(expires.Sub(now), retryInterval), checkInterval)
}

// retryDelay grows with the duration of a failure.
func retryDelay(lasted time.Duration) time.Duration {
	const share = 4
	return min(max(lasted/share, retryInterval), checkInterval)
}

// failingFor records a failure, and returns how long the object has been failing. If the primary was busy, the time
// since the previous attempt is excluded.
func (r *Reconciler[T]) failingFor(object T, cause error) time.Duration {
	key, now := client.ObjectKeyFromObject(object), r.Clock.Now()
	value, _ := r.failures.Load(key)
	f, ok := value.(failure)
	if !ok || f.generation != object.GetGeneration() {
		f = failure{object.GetGeneration(), now, now}
	}
	if isBusy(cause) {
		f.since = f.since.Add(now.Sub(f.last))
	}
	f.last = now
	r.failures.Store(key, f)
	return now.Sub(f.since)
}

func (r *Reconciler[T]) setReady(s *scope[T], status metav1.ConditionStatus, reason mysqlv1.Reason, message string) {
	s.Status.Name, s.Status.ObservedGeneration = s.Name, s.object.GetGeneration()
	s.Status.Conditions = kube.SetCondition(s.Status.Conditions,
		kube.Condition{Type: mysqlv1.ConditionReady, Status: status, Reason: reason, Message: message}, s.object.GetGeneration(), r.Clock.Now())
}

func (r *Reconciler[T]) writeStatus(ctx context.Context, stored, object T) error {
	return client.IgnoreNotFound(kube.StoreStatus(ctx, r.Client, kube.DefaultOwner, stored, object))
}

func (r *Reconciler[T]) clone(object T) T {
	clone, _ := object.DeepCopyObject().(T)
	return clone
}
