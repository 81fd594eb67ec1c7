// SPDX-License-Identifier: Apache-2.0

package tenant

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

const (
	// checkInterval is how often the labels of the tenants' namespaces are read. The operator may not watch namespaces.
	checkInterval = 15 * time.Second
	// warnAfter keeps the restart of an instance from causing a warning.
	warnAfter   = 2 * time.Minute
	concurrency = 4
	// instanceTimeout limits the request that ends the sessions on one instance.
	instanceTimeout = 5 * time.Second
)

// Setup adds the controller to the manager.
func Setup(mgr ctrl.Manager, shared sqlobject.Dependencies) error {
	b := ctrl.NewControllerManagedBy(mgr).Named("tenant").For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(sqlobject.PrimaryChanged()))
	options := controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}
	return leader.Complete(mgr, b, options, &reconciler{Dependencies: shared})
}

type reconciler struct {
	sqlobject.Dependencies
	// applied maps the key of a cluster with tenants to when it was last checked without an error.
	applied sync.Map
}

// Reconcile checks the tenants of one cluster. A cluster that has none and allows none is checked again only when its
// spec or its primary changes, which includes a restore.
func (r *reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster := &mysqlv1.MySQLCluster{}
	if err := r.Client.Get(ctx, request.NamespacedName, cluster); err != nil {
		r.applied.Delete(request)
		return kube.From(client.IgnoreNotFound(err)).Result()
	}
	tenants, err := r.restrict(ctx, cluster)
	_, unavailable := errors.AsType[*sqlobject.NotReadyError](err)
	shared := tenants > 0 || len(cluster.Spec.AllowedNamespaces) > 0
	switch {
	case unavailable, !shared && (err == nil || status.Code(err) == codes.Unimplemented):
		r.applied.Delete(request)
		return ctrl.Result{}, nil
	case err == nil:
		r.applied.Store(request, r.Clock.Now())
	case shared:
		r.applied.LoadOrStore(request, r.Clock.Now())
	}
	if last, ok := r.applied.Load(request); ok && err != nil {
		r.warn(cluster, last, err)
	}
	return ctrl.Result{RequeueAfter: kube.Jitter(checkInterval)}, nil
}

func (r *reconciler) warn(cluster *mysqlv1.MySQLCluster, applied any, err error) {
	if last, _ := applied.(time.Time); r.Clock.Since(last) < warnAfter {
		return
	}
	cause := err.Error()
	if status.Code(err) == codes.Unimplemented {
		cause = "an instance runs the instance manager of an earlier release; run kubectl mysql restart " + cluster.Name
	}
	r.Events.Publish(cluster, []events.Event{events.TenantNotRestricted(cause)})
}

// restrict returns the number of namespaces that have taken names.
func (r *reconciler) restrict(ctx context.Context, cluster *mysqlv1.MySQLCluster) (int, error) {
	primary, err := r.PrimaryOf(cluster.Name, cluster)
	if err != nil {
		return 0, err
	}
	call, cancel := context.WithTimeout(ctx, sqlobject.RequestTimeout)
	defer cancel()
	request := &wire.TenantsRequest{Term: primary.Term}
	found, err := primary.Accounts.ListTenants(call, request)
	if len(found.GetNamespaces()) == 0 {
		return 0, err
	}
	err = r.WithLatestPermissions(call, cluster, func(latest *mysqlv1.MySQLCluster) error {
		unread := r.addPermissions(call, latest, found.GetNamespaces(), request)
		reply, err := primary.Accounts.RestrictTenants(call, request)
		if changes := reply.GetChanges(); len(changes) > 0 {
			r.Events.Publish(cluster, []events.Event{events.TenantRestricted(changes)})
		}
		return cmp.Or(err, unread)
	})
	return len(found.GetNamespaces()), cmp.Or(err, r.endSessions(ctx, cluster, request.GetWithdrawn()))
}

// addPermissions adds what each namespace may do to a request. A namespace that cannot be read is left out.
func (r *reconciler) addPermissions(ctx context.Context, cluster *mysqlv1.MySQLCluster, namespaces []string, request *wire.TenantsRequest) (unread error) {
	for _, namespace := range namespaces {
		switch requester, err := r.RequesterOf(ctx, cluster, namespace); {
		case err != nil:
			unread = err
		case requester == nil:
			request.Withdrawn = append(request.Withdrawn, namespace)
		case requester.GetTenant():
			request.Allowed = append(request.Allowed, requester)
		}
	}
	return unread
}

// endSessions is repeated at each check, because a replica admits a locked account until it has applied the lock. An
// instance whose mysqld is not running has no sessions, and the cluster's status reports one that cannot be reached.
func (r *reconciler) endSessions(ctx context.Context, cluster *mysqlv1.MySQLCluster, withdrawn []string) error {
	ctx, cancel := context.WithTimeout(ctx, instanceTimeout)
	defer cancel()
	names := sqlobject.InstanceNames(cluster)
	errs := make([]error, len(names))
	var calls sync.WaitGroup
	for i, name := range names {
		calls.Go(func() {
			accounts, err := r.Instances.Accounts(instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: name})
			if err == nil {
				_, err = accounts.EndTenantSessions(ctx, &wire.TenantsRequest{Withdrawn: withdrawn})
			}
			if code := status.Code(err); err != nil && code != codes.Unavailable {
				errs[i] = fmt.Errorf("end sessions on %s: %w", name, err)
			}
		})
	}
	calls.Wait()
	return cmp.Or(errs...)
}
