// SPDX-License-Identifier: Apache-2.0

package sqlobject

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

const (
	// dropTimeout is how long a deleted object waits for a cluster that cannot run its DROP statement. It is counted from
	// the first failed attempt, so that a deletion during an outage of the operator is still carried out.
	dropTimeout = 2 * time.Minute
	// recordTimeout is how much longer it waits if the deletion cannot be recorded.
	recordTimeout = 30 * time.Second
	// dropInterval is the delay between attempts.
	dropInterval = 2 * time.Second
)

// finalizerChange adds or removes a finalizer, and reports whether that changed the object.
type finalizerChange func(client.Object, string) bool

// finalizerFor keeps the finalizer only where deletion has something to do.
func finalizerFor(policy mysqlv1.DropPolicy, older string) finalizerChange {
	if policy == mysqlv1.DropPolicyDelete && older == "" {
		return controllerutil.AddFinalizer
	}
	return controllerutil.RemoveFinalizer
}

// patchFinalizer leaves object as it is, because the response would replace the status that is being computed.
func (r *Reconciler[T]) patchFinalizer(ctx context.Context, object T, change finalizerChange) error {
	after := r.clone(object)
	if !change(after, naming.Finalizer) {
		return nil
	}
	return kube.PatchExact(ctx, r.Client, object, after, naming.OwnerAccounts)
}

// finalize carries out deletionPolicy Delete.
func (r *Reconciler[T]) finalize(ctx context.Context, s *scope[T]) (ctrl.Result, error) {
	if !controllerutil.ContainsFinalizer(s.object, naming.Finalizer) {
		return ctrl.Result{}, nil
	}
	if s.Policy != mysqlv1.DropPolicyDelete {
		return r.release(ctx, s)
	}
	if !s.Managed { // the finalizer is set before the first request, which may never have succeeded
		return r.release(ctx, s, events.NotDropped(s.Name, "this object was never applied"))
	}
	if current, err := r.isCurrent(ctx, s.object); err != nil {
		return ctrl.Result{}, err
	} else if !current {
		return ctrl.Result{RequeueAfter: dropInterval}, nil
	}
	return r.dropAndRelease(ctx, s)
}

// isCurrent reports whether the API server has this version of the object. The cache can still hold an object that has
// been released, and a second attempt could drop what the first one retained.
func (r *Reconciler[T]) isCurrent(ctx context.Context, object T) (bool, error) {
	live := r.Kind.New()
	if err := r.Uncached.Get(ctx, client.ObjectKeyFromObject(object), live); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get %T: %w", live, err)
	}
	return live.GetResourceVersion() == object.GetResourceVersion(), nil
}

func (r *Reconciler[T]) dropAndRelease(ctx context.Context, s *scope[T]) (ctrl.Result, error) {
	cause, err := r.bulkDeletionCause(ctx, s.object)
	if err != nil {
		return ctrl.Result{}, err
	}
	if cause != "" {
		return r.release(ctx, s, events.NotDropped(s.Name, cause))
	}
	// The cache may not show yet that the cluster was deleted together with this object.
	if err := r.findCluster(ctx, r.Uncached, s); err != nil {
		return ctrl.Result{}, err
	}
	outcome, pending := r.drop(ctx, s)
	if pending != nil {
		return r.awaitDrop(ctx, s, pending)
	}
	if err := r.Kind.DeleteChildren(ctx, s.object); err != nil {
		return ctrl.Result{}, err
	}
	return r.release(ctx, s, outcome)
}

// bulkDeletionCause returns why the object is deleted as part of something larger, or "". The cluster's volumes may
// outlive an uninstallation or a namespace, and must then keep their content.
func (r *Reconciler[T]) bulkDeletionCause(ctx context.Context, object T) (string, error) {
	namespace := &corev1.Namespace{}
	if err := r.Uncached.Get(ctx, client.ObjectKey{Name: object.GetNamespace()}, namespace); err != nil {
		return "", fmt.Errorf("get Namespace %s: %w", object.GetNamespace(), err)
	}
	if namespace.DeletionTimestamp != nil {
		return "the namespace is being deleted", nil
	}
	return kube.UninstallCause(ctx, r.Uncached, object, "mysqldatabases", "mysqlusers")
}

// retentionCause returns why no DROP statement is attempted, or "".
func (r *Reconciler[T]) retentionCause(s *scope[T]) string {
	if other := heir(s.self, s.others); other != "" {
		return "the object " + other + " also claims it"
	}
	if s.requester == nil {
		return r.notAllowed(s)
	}
	// An invalid spec must not keep an account valid. The primary refuses the names that must not be dropped.
	if _, isAccount := r.Kind.(Recorder[T]); isAccount {
		return ""
	}
	if err := r.Kind.Validate(s.object, s.cluster); err != nil {
		return err.Error()
	}
	return ""
}

// attempt is the result of one attempt to drop.
type attempt struct {
	// outcome is the event to report if the object is released now.
	outcome events.Event
	// failure is nil if no other attempt is needed. wait is true if the object stays for one.
	failure *NotReadyError
	wait    bool
	// timeline is the data in which the attempt has taken effect, or "".
	timeline string
}

// isRecordable reports whether to record the deletion now. It then no longer needs its object, which therefore waits
// only for a primary that should respond.
func (a attempt) isRecordable(hasPrimary bool) bool {
	return a.timeline != "" || a.failure != nil && (!a.wait || !hasPrimary)
}

// drop returns the final outcome, or the state to report until the next attempt.
func (r *Reconciler[T]) drop(ctx context.Context, s *scope[T]) (outcome events.Event, pending *NotReadyError) {
	if cause := r.retentionCause(s); cause != "" {
		return events.NotDropped(s.Name, cause), nil
	}
	a := r.tryDrop(ctx, s)
	if recorder, ok := r.Kind.(Recorder[T]); ok && a.isRecordable(unavailable(s.Cluster.Name, s.cluster) == "") {
		switch recorded, err := recorder.RecordDeletion(ctx, s.object, a.timeline); {
		case recorded && a.timeline == "":
			return events.DropPostponed(s.Name, a.failure.Message), nil
		case err != nil && r.failingFor(s.object, err) < dropTimeout+recordTimeout:
			return outcome, &NotReadyError{mysqlv1.ReasonApplyFailed, "record the deletion: " + err.Error()}
		}
	}
	if a.wait {
		return outcome, a.failure
	}
	return a.outcome, nil
}

func (r *Reconciler[T]) tryDrop(ctx context.Context, s *scope[T]) attempt {
	if s.cluster == nil || s.cluster.DeletionTimestamp != nil {
		cause := unavailable(s.Cluster.Name, s.cluster)
		return attempt{outcome: events.NotDropped(s.Name, cause), failure: &NotReadyError{mysqlv1.ReasonWaitingForCluster, cause}}
	}
	primary, err := r.primary(s)
	if err == nil {
		err = r.Kind.Drop(ctx, s.object, primary)
	}
	if err == nil {
		return attempt{outcome: events.Dropped(s.Name), timeline: primary.Term.GetClusterUid()}
	}
	if retained, ok := errors.AsType[*RetainedError](err); ok {
		return attempt{outcome: events.NotDropped(s.Name, retained.Cause), timeline: primary.Term.GetClusterUid()}
	}
	failure, _ := explain(err, s.Cluster.Name)
	if failure == nil {
		failure = &NotReadyError{mysqlv1.ReasonApplyFailed, err.Error()}
	}
	if failure.Reason == mysqlv1.ReasonNameTaken {
		return attempt{outcome: events.NotDropped(s.Name, "it does not belong to this namespace")}
	}
	return attempt{
		outcome: events.NotDropped(s.Name, failure.Message+"; drop it with SQL"), failure: failure, wait: r.failingFor(s.object, err) < dropTimeout,
	}
}

func (r *Reconciler[T]) awaitDrop(ctx context.Context, s *scope[T], state *NotReadyError) (ctrl.Result, error) {
	stored := r.clone(s.object)
	r.setReady(s, metav1.ConditionFalse, mysqlv1.ReasonDeleting, fmt.Sprintf(
		"cannot drop %s yet: %s. After %s of failed attempts, not counting time during which a database is being dropped, "+
			"this object is deleted anyway", s.Name, state.Message, dropTimeout))
	return ctrl.Result{RequeueAfter: dropInterval}, r.writeStatus(ctx, stored, s.object)
}

func (r *Reconciler[T]) release(ctx context.Context, s *scope[T], outcome ...events.Event) (ctrl.Result, error) {
	r.Events.Publish(s.object, outcome)
	return kube.From(client.IgnoreNotFound(r.patchFinalizer(ctx, s.object, controllerutil.RemoveFinalizer))).Result()
}
