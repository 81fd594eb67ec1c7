// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/go-logr/logr"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

const (
	// scalingInterval is how often a step is checked for its timeouts, which trigger no event.
	scalingInterval = time.Second
	// refusalInterval is how often a refusal is checked again. StorageClasses are not watched.
	refusalInterval = 30 * time.Second
)

// reconcileScaling executes the next step of internal/cluster/scaling. It runs after the planner, so that no HA state
// is stored after its write in the same reconcile: haCache would combine that state with an older status.scaling.
func (r *Reconciler) reconcileScaling(ctx context.Context, s *scope) kube.Outcome {
	view := scalingView(s, observedView(s))
	var err error
	if view.ClassMissing, err = r.isClassMissing(ctx, view); err != nil {
		return kube.Retry(err)
	}
	next := scaling.Next(view)
	if view.FlushesFirst(next) && r.flushAll(ctx, s) {
		next = scaling.WhileFlushing()
	}
	s.found.scaling = next
	if err := scaling.Check(view, next); err != nil {
		return kube.Retry(fmt.Errorf("check step %s: %w", next.Action, err))
	}
	return kube.From(r.executeScaling(ctx, s, next)).Merge(scalingRequeue(next))
}

// flushAll makes the members and the read replicas write their dirty pages, and reports whether any is still doing so.
func (r *Reconciler) flushAll(ctx context.Context, s *scope) (wait bool) {
	actor := r.actor(s)
	actor.State.Observations = maps.Clone(s.observations)
	for name := range s.readPods {
		actor.State.Observations[name] = r.Instances.Observe(actor.State.Key(name))
	}
	for name := range actor.State.Observations {
		wait = actor.Flush(ctx, name) || wait
	}
	return wait
}

func (r *Reconciler) executeScaling(ctx context.Context, s *scope, next scaling.Step) error {
	switch next.Action {
	case scaling.ActionStore:
		return r.storeScaling(ctx, s, next)
	case scaling.ActionDeleteVolume:
		return r.deleteRemovedPVC(ctx, s)
	case scaling.ActionRetainVolume:
		return r.retainRemovedPVC(ctx, s)
	case scaling.ActionReplaceVolume:
		return r.replacePVC(ctx, s)
	case scaling.ActionNone:
	}
	return nil
}

func scalingRequeue(next scaling.Step) kube.Outcome {
	reason := mysqlv1.Reason(next.Reason)
	switch {
	case reason == "" || next.Reason == scaling.ReasonHibernated:
		return kube.Done()
	case next.Reason == scaling.ReasonStorageChangeRefused || next.Reason == scaling.ReasonHibernationBlocked:
		return kube.Wait(refusalInterval, reason)
	}
	return kube.Wait(scalingInterval, reason)
}

// isClassMissing looks up the StorageClass before a volume is replaced, because a PVC of a mistyped class never binds.
func (r *Reconciler) isClassMissing(ctx context.Context, view scaling.View) (bool, error) {
	if view.State.Phase != scaling.Idle || !view.State.Storage.ClassChanged || view.Storage.Class == "" || len(view.Outdated()) == 0 {
		return false, nil
	}
	err := r.Uncached.Get(ctx, client.ObjectKey{Name: view.Storage.Class}, &storagev1.StorageClass{})
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get StorageClass %s: %w", view.Storage.Class, err)
	}
	return apierrors.IsNotFound(err), nil
}

// storeScaling writes status.scaling, and fails if the spec or the status has changed since the decision.
func (r *Reconciler) storeScaling(ctx context.Context, s *scope, next scaling.Step) error {
	before, updated := s.scalingState(), s.cluster.DeepCopy()
	updated.Status.Scaling = convert.ScalingFromState(next.State)
	if next.HA != nil {
		kube.SetHA(&updated.Status, convert.HAFromPlanner(*next.HA))
	}
	if err := kube.StoreStatus(ctx, r.Client, naming.OwnerScaling, s.cluster, updated); err != nil {
		return err
	}
	s.cluster = updated
	if next.State.Phase != before.Phase {
		logr.FromContextOrDiscard(ctx).Info("Stored scaling step", naming.LogKind, next.State.Phase, naming.LogInstance, next.State.Instance)
		s.found.events = append(s.found.events, scalingEvents(next.State)...)
	}
	return nil
}

// scalingEvents returns the event for the start of a phase, if it has one.
func scalingEvents(state scaling.State) []events.Event {
	switch state.Phase {
	case scaling.Removing:
		return []events.Event{events.InstanceRemoved(state.Instance)}
	case scaling.Replacing:
		return []events.Event{events.VolumeReplaced(state.Instance)}
	case scaling.Closing:
		return []events.Event{events.Hibernating()}
	case scaling.Hibernated:
		return []events.Event{events.Hibernated()}
	case scaling.Waking:
		return []events.Event{events.Waking()}
	case scaling.Idle, scaling.Evacuating, scaling.Fencing, scaling.Stopping:
	}
	return nil
}

func (r *Reconciler) deleteRemovedPVC(ctx context.Context, s *scope) error {
	_, err := kube.DeleteExact(ctx, r.Client, s.claims[s.scalingState().Instance])
	return err
}

func (r *Reconciler) retainRemovedPVC(ctx context.Context, s *scope) error {
	state := s.scalingState()
	claim := s.claims[state.Instance]
	why := cmp.Or(state.Retain, "its PVC was replaced during the scale-in")
	marked := claim.DeepCopy()
	metav1.SetMetaDataAnnotation(&marked.ObjectMeta, naming.AnnotationRetained, why)
	if err := kube.PatchExact(ctx, r.Client, claim, marked, naming.OwnerCluster); err != nil {
		return err
	}
	s.found.events = append(s.found.events, events.VolumeRetained(state.Instance, claim.Name, why))
	return nil
}

// holdForHibernation takes the planner's place while the primary closes and while the instances are stopped or
// starting. The instances keep their roles, so the cluster resumes with the same primary and in-sync set.
func (r *Reconciler) holdForHibernation(ctx context.Context, s *scope) (out kube.Outcome, held bool) {
	state := s.scalingState()
	if !state.Hibernates() && state.Phase != scaling.Waking {
		return kube.Done(), false
	}
	view := scalingView(s, observedView(s))
	s.view = scaling.Adjust(view)
	var orders []planner.Order
	if held = view.HoldsPlanner(); state.Phase == scaling.Closing && !s.paused {
		orders, held = drainOrders(s.view)
	}
	if !held {
		return kube.Done(), false
	}
	next := scaling.Next(view)
	if view.FlushesFirst(next) {
		next = scaling.WhileFlushing()
	}
	s.found.decision, s.found.planned = planner.Decision{
		Reason: planner.Reason(hibernationReason(state)), Because: []string{next.Message}, Orders: orders,
		Available: planner.Of(false), Progressing: state.Phase != scaling.Hibernated,
	}, true
	if len(orders) > 0 {
		return r.order(ctx, s), true
	}
	return kube.Done(), true
}
