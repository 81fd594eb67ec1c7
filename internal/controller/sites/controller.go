// SPDX-License-Identifier: Apache-2.0

package sites

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

const (
	// urgentInterval is short, because nothing accepts writes meanwhile. It applies for urgentTime.
	urgentInterval, urgentTime = 100 * time.Millisecond, 2 * time.Minute
	normalInterval             = time.Second
	// refreshInterval is how often the figures are stored and the Secrets are read.
	refreshInterval = 10 * time.Second
)

// Reconciler reconciles the site of one cluster at a time.
type Reconciler struct {
	Tasks    taskpod.Runner
	Platform resources.Platform
	Events   *events.Recorder
	Metrics  *metrics.Sites
	Clock    clock.PassiveClock
	// Observe returns the latest report of an instance.
	Observe func(instances.Key) clusterstate.Observation

	// memories maps the key of a cluster to its *memory.
	memories sync.Map
}

// memory is what one reconcile of a cluster leaves for the next. No decision depends on it.
type memory struct {
	stored, refreshed, reasonChanged time.Time
	passwords                        map[string]string
	// written identifies the input of the objects when they were last written, and unwritten is the error of that.
	written   string
	unwritten error
	// leftovers is the message of the last event about them.
	leftovers string
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	const concurrency = 16 // a switchover must not wait for the unreachable agents of other clusters
	b := ctrl.NewControllerManagedBy(mgr).Named("sites").For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged()))
	return leader.Complete(mgr, b, controller.Options{
		MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout, SkipNameValidation: new(true),
	}, r)
}

// Reconcile advances the site of a cluster. A stale object is harmless: the other site expects old states, and the
// status is written by compare-and-swap.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster, name := &mysqlv1.MySQLCluster{}, metrics.Cluster{Namespace: request.Namespace, Name: request.Name}
	if err := r.Tasks.Client.Get(ctx, request.NamespacedName, cluster); client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, err
	}
	if cluster.Spec.Sites == nil {
		r.Metrics.Forget(name)
		r.memories.Delete(request.NamespacedName)
		return ctrl.Result{}, r.leave(ctx, cluster)
	}
	value, _ := r.memories.LoadOrStore(request.NamespacedName, &memory{reasonChanged: r.Clock.Now()})
	m, _ := value.(*memory)
	facts := r.observe(ctx, cluster, m)
	status := site.Advance(cluster, facts)
	switch err := r.store(ctx, cluster, status, m); {
	case apierrors.IsConflict(err):
		return ctrl.Result{RequeueAfter: urgentInterval}, nil
	case err != nil: // the work queue's backoff could leave both sites closed for minutes
		logr.FromContextOrDiscard(ctx).Error(err, "Failed to advance the site")
	default:
		if message := site.UnreadArchive(cluster.Status.Sites, status.Sites, facts.Report); message != "" {
			r.Events.Publish(cluster, []events.Event{events.PromotedWithoutArchive(message)})
		}
		r.announceLeftovers(cluster, site.Leftovers(status.Sites, facts.Report), m)
		r.Metrics.Observe(name, metrics.SiteState{
			Role: string(status.Sites.Role), Reason: site.Condition(status).Reason, Term: status.Sites.Primary.Term, Delay: delay(cluster),
			LagSeconds: ptr.Deref(status.Sites.LagSeconds, -1), Missing: ptr.Deref(status.Sites.MissingTransactions, -1),
		})
	}
	if r.isUrgent(status, m) {
		return ctrl.Result{RequeueAfter: urgentInterval}, nil
	}
	return ctrl.Result{RequeueAfter: normalInterval}, nil
}

func (r *Reconciler) announceLeftovers(cluster *mysqlv1.MySQLCluster, message string, m *memory) {
	if message != "" && message != m.leftovers {
		m.leftovers = message
		r.Events.Publish(cluster, []events.Event{events.PromotionLeftovers(message)})
	}
}

func (r *Reconciler) isUrgent(status mysqlv1.MySQLClusterStatus, m *memory) bool {
	reason := mysqlv1.Reason(site.Condition(status).Reason)
	return (reason == mysqlv1.ReasonSwitchingSites || reason == mysqlv1.ReasonSiteSwitchoverWaiting) && r.Clock.Since(m.reasonChanged) < urgentTime
}

func (r *Reconciler) store(ctx context.Context, cluster *mysqlv1.MySQLCluster, status mysqlv1.MySQLClusterStatus, m *memory) error {
	if equality.Semantic.DeepEqual(cluster.Status, status) || r.Clock.Since(m.stored) < refreshInterval && site.OnlyFiguresDiffer(cluster.Status, status) {
		return nil
	}
	if err := r.write(ctx, cluster, status); err != nil {
		return err
	}
	m.stored = r.Clock.Now()
	before, now, role := ptr.Deref(cluster.Status.Sites, mysqlv1.SitesStatus{}), site.Condition(status), status.Sites.Role
	if now.Reason != site.Condition(cluster.Status).Reason || role != before.Role {
		m.reasonChanged = m.stored
		logr.FromContextOrDiscard(ctx).Info("Site changed", "role", role, "term", status.Sites.Primary.Term, "reason", now.Reason, "message", now.Message)
		note := fmt.Sprintf("%s in term %d: %s", role, status.Sites.Primary.Term, now.Message)
		r.Events.Publish(cluster, []events.Event{events.Sites(mysqlv1.Reason(now.Reason), note)})
	}
	return nil
}

func (r *Reconciler) write(ctx context.Context, cluster *mysqlv1.MySQLCluster, status mysqlv1.MySQLClusterStatus) error {
	updated := cluster.DeepCopy()
	updated.Status = status
	return kube.StoreStatus(ctx, r.Tasks.Client, naming.OwnerSites, cluster, updated)
}
