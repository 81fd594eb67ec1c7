// SPDX-License-Identifier: Apache-2.0

package mysqluser

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// This file drops the accounts of recorded deletions once their cluster has a primary, and again after a restore.

// The delays between attempts. An account works from the opening of a primary until the next one.
const (
	openingInterval = 100 * time.Millisecond
	dropInterval    = 2 * time.Second
)

func setupDropper(mgr ctrl.Manager, k kind) error {
	const concurrency = 4
	toCluster := handler.EnqueueRequestsFromMapFunc(func(_ context.Context, secret client.Object) []ctrl.Request {
		name, internal := strings.CutSuffix(secret.GetName(), naming.SecretInternal(""))
		if !internal || secret.GetAnnotations()[naming.AnnotationDeletedUsers] == "" {
			return nil
		}
		return []ctrl.Request{{Namespace: secret.GetNamespace(), Name: name}}
	})
	changed := predicate.Or(sqlobject.PrimaryChanged(), predicate.Predicate(predicate.Funcs{UpdateFunc: openingChanged}))
	b := ctrl.NewControllerManagedBy(mgr).Named("deleteduser").
		For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(changed)).Watches(&corev1.Secret{}, toCluster)
	return leader.Complete(mgr, b, controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}, dropper{k})
}

// dropper reconciles the record of one cluster.
type dropper struct{ kind }

// Reconcile implements reconcile.Reconciler.
func (d dropper) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster := &mysqlv1.MySQLCluster{}
	if err := d.Client.Get(ctx, request.NamespacedName, cluster); err != nil || cluster.DeletionTimestamp != nil {
		return kube.From(client.IgnoreNotFound(err)).Result()
	}
	if !isOpening(cluster) {
		return ctrl.Result{}, nil
	}
	err := d.updateRecord(ctx, request.NamespacedName, func(r record) (deletions, error) {
		if !slices.ContainsFunc(r.deletions, func(one deletion) bool { return one.isDue(cluster.Status.HA.ClusterUID) }) {
			return r.deletions, nil
		}
		primary, err := d.RecordedPrimary(cluster)
		if err != nil {
			return r.deletions, err
		}
		return d.dropAll(ctx, primary, r.deletions)
	})
	if err == nil {
		return ctrl.Result{}, nil
	}
	ctrl.LoggerFrom(ctx).V(1).Info("Retrying to drop the accounts of deleted MySQLUsers", "err", err.Error())
	if code := status.Code(err); code == codes.FailedPrecondition || code == codes.Unavailable {
		return ctrl.Result{RequeueAfter: openingInterval}, nil
	}
	return ctrl.Result{RequeueAfter: dropInterval}, nil
}

// isOpening reports whether the primary accepts writes or is about to. Other account changes also wait until the status
// shows that, and until a cluster has woken or is restored, which can take minutes.
func isOpening(c *mysqlv1.MySQLCluster) bool {
	stays := operation.Of(c, time.Time{}).Has(operation.Hibernation, operation.Following)
	return c.Status.HA != nil && c.Status.HA.Opened && !stays && c.Annotations[naming.AnnotationPaused] != "true"
}

func openingChanged(e event.UpdateEvent) bool {
	before, known := e.ObjectOld.(*mysqlv1.MySQLCluster)
	after, alsoKnown := e.ObjectNew.(*mysqlv1.MySQLCluster)
	return known && alsoKnown && isOpening(before) != isOpening(after)
}

// dropAll returns the updated list. It begins with the newest deletions, whose accounts a restore has most likely
// brought back. An account that MySQL refuses to drop does not spare the others.
func (k kind) dropAll(ctx context.Context, primary sqlobject.Primary, list deletions) (_ deletions, first error) {
	ctx, cancel := context.WithTimeout(ctx, sqlobject.RequestTimeout)
	defer cancel()
	list, timeline := slices.Clone(list), primary.Term.GetClusterUid()
	for i, one := range slices.Backward(list) {
		if !one.isDue(timeline) {
			continue
		}
		err := k.dropDeleted(ctx, primary, one)
		if first = cmp.Or(first, err); err == nil {
			list[i].Timeline = timeline
		} else if status.Code(err) != codes.Aborted {
			break
		}
	}
	return list, first
}

// dropDeleted returns nil if another attempt would change nothing.
func (k kind) dropDeleted(ctx context.Context, primary sqlobject.Primary, d deletion) error {
	cluster := primary.Cluster
	requester := &wire.Requester{Namespace: d.Namespace, Tenant: d.Namespace != cluster.Namespace}
	reply, err := primary.Accounts.DropUser(ctx, &wire.UserRequest{
		Term: primary.Term, Requester: requester, Name: d.Name, Host: d.Host, DeletedAt: d.Time.Unix(),
	})
	name := d.Name + "@" + d.Host
	switch code := status.Code(err); {
	case code == codes.AlreadyExists || code == codes.InvalidArgument:
		return nil // the name now belongs to another namespace, or to the application
	case code == codes.Aborted:
		k.Events.Publish(cluster, []events.Event{events.DropPostponed(name, status.Convert(err).Message())})
	case len(reply.GetFailures()) > 0:
		k.Events.Publish(cluster, []events.Event{events.NotDropped(name, strings.Join(reply.GetFailures(), "; "))})
	case reply.GetDropped():
		k.Events.Publish(cluster, []events.Event{events.Dropped(name)})
	}
	return err
}

// forgetDeletion removes the record of an earlier MySQLUser of the same account. That account is dropped first, because
// adopting it would keep its sessions, and its password for the grace period.
func (k kind) forgetDeletion(ctx context.Context, user *mysqlv1.MySQLUser, primary sqlobject.Primary) error {
	a := accountOf(user)
	if r, err := k.readRecord(ctx, clusterOf(user)); err != nil || r.index(a) < 0 {
		return err
	}
	return k.updateRecord(ctx, clusterOf(user), func(r record) (deletions, error) {
		if at := r.index(a); at >= 0 {
			if _, err := k.dropAll(ctx, primary, r.deletions[at:at+1]); err != nil {
				return r.deletions, err
			}
		}
		return r.without(a), nil
	})
}
