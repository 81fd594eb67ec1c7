// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/advice"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlclusters,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlclusters/status,verbs=patch

const (
	concurrency = 4
	// stepInterval is the requeue delay while pods are being changed, and waitInterval while they cannot be.
	stepInterval, waitInterval = time.Second, 5 * time.Second
	// connectGrace is how long after its start the controller waits for the connections to the instances. Without it, a
	// restart of the operator would drop recommendations and end a verification without samples.
	// Connecting to a thousand clusters takes about a minute.
	connectGrace = 3 * time.Minute
	// haQuiet is how long after an HA decision nothing is written, because that could make the next one conflict.
	haQuiet = 2 * time.Second
)

// Instances reaches the instance managers. It is implemented by the pool that the cluster controller maintains.
type Instances interface {
	Get(key instances.Key) (instances.Observation, bool)
	ReadSignals(ctx context.Context, key instances.Key, s signals.Settings) (signals.Report, error)
	AcknowledgeKills(ctx context.Context, key instances.Key, kills []signals.Kill) error
	ApplySettings(ctx context.Context, key instances.Key, request *wire.SettingsRequest) (*wire.SettingsReply, error)
}

// Reconciler runs the autopilot of every cluster. All of its state is in the clusters' status and on their pods.
type Reconciler struct {
	Client    client.Client
	Uncached  client.Reader
	Instances Instances
	Events    *events.Recorder
	Audit     *audit.Recorder
	Metrics   *metrics.Autopilot
	Clock     clock.PassiveClock

	first   sync.Once
	started time.Time
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	b := ctrl.NewControllerManagedBy(mgr).
		Named("autopilot").
		For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(predicate.Funcs{UpdateFunc: clusterChanged}))
	return leader.Complete(mgr, b, controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}, r)
}

// clusterChanged reports whether the spec changed, or an instance may have started and need the applied values.
func clusterChanged(e event.UpdateEvent) bool {
	digest := func(object client.Object) string {
		c, ok := object.(*mysqlv1.MySQLCluster)
		if !ok {
			return ""
		}
		states := make([]mysqlv1.ReadReplicaState, 0, len(c.Status.ReadReplicas))
		for _, replica := range c.Status.ReadReplicas {
			states = append(states, replica.State)
		}
		return fmt.Sprint(c.Generation, c.DeletionTimestamp, isPaused(c), c.Status.Primary, c.Status.ReadyReplicas,
			isTrue(c, mysqlv1.ConditionReady), isTrue(c, mysqlv1.ConditionUpToDate), states)
	}
	return digest(e.ObjectOld) != digest(e.ObjectNew)
}

func isPaused(c *mysqlv1.MySQLCluster) bool { return c.Annotations[naming.AnnotationPaused] == "true" }

func isTrue(c *mysqlv1.MySQLCluster, condition mysqlv1.ConditionType) bool {
	return meta.IsStatusConditionTrue(c.Status.Conditions, string(condition))
}

// Reconcile takes one step for one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	r.first.Do(func() { r.started = r.Clock.Now() })
	cluster := &mysqlv1.MySQLCluster{}
	err := r.Client.Get(ctx, request.NamespacedName, cluster)
	if client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, fmt.Errorf("get MySQLCluster: %w", err)
	}
	if err != nil || isIdle(cluster) {
		r.Metrics.Forget(metrics.Cluster{Namespace: request.Namespace, Name: request.Name})
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if wait := haQuietTime(cluster, r.Clock.Now()); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	wait, err := r.run(ctx, cluster)
	switch {
	case apierrors.IsConflict(err):
		wait = stepInterval
	case err != nil:
		// The backoff for errors grows to minutes, which is longer than a verification or the guard's permission may last.
		ctrl.LoggerFrom(ctx).Error(err, "Running the autopilot")
		wait = waitInterval
	}
	return ctrl.Result{RequeueAfter: wait}, nil
}

// isIdle reports whether the autopilot leaves a cluster alone until it changes.
func isIdle(c *mysqlv1.MySQLCluster) bool {
	return c.DeletionTimestamp != nil || isPaused(c) || c.Status.HA == nil || !c.Status.HA.Bootstrapped ||
		isTrue(c, mysqlv1.ConditionHibernated)
}

// haQuietTime returns how long to wait because a failover or a switchover may be under way. One that is overdue does
// not count, because instances that keep running out of memory may be the cause.
func haQuietTime(c *mysqlv1.MySQLCluster, now time.Time) time.Duration {
	if ha := c.Status.HA; ha.Step != "" && ha.StepDeadline != nil && now.Before(ha.StepDeadline.Time) {
		return haQuiet
	}
	return clusterstate.HAQuietTime(c, now)
}

// run returns the time until the next step.
func (r *Reconciler) run(ctx context.Context, cluster *mysqlv1.MySQLCluster) (time.Duration, error) {
	s := newScope(cluster, r.Clock.Now())
	var pods corev1.PodList
	err := r.Client.List(ctx, &pods, client.InNamespace(cluster.Namespace), client.MatchingLabels{naming.LabelCluster: cluster.Name})
	if err != nil {
		return 0, fmt.Errorf("list pods: %w", err)
	}
	r.observe(ctx, s, pods.Items)
	if !s.complete() && s.now.Sub(r.started) < connectGrace && s.connecting() {
		// The interval grows, because polling every cluster each second would slow down the connections.
		return max(stepInterval, s.now.Sub(r.started)/2), nil
	}
	facts := s.facts()
	if facts.Pods, err = r.converge(ctx, s); err != nil {
		return 0, err
	}
	if facts.Action, err = r.carryOut(ctx, s, facts.Pods); err != nil {
		return 0, err
	}
	if s.correcting, err = r.correct(ctx, s); err != nil {
		return 0, err
	}
	decision := rules.Propose(facts, s.policy, s.state, s.now)
	findings := advice.Evaluate(advice.Input{Cluster: cluster, Reports: s.reports(), Complete: s.complete(), Now: s.now})
	if err := r.report(ctx, s, decision, findings); err != nil {
		return 0, err
	}
	r.acknowledgeKills(ctx, s)
	return s.interval(facts, decision), nil
}

// interval returns the time until the next step. Outside Auto, nothing depends on a prompt reaction.
func (s *scope) interval(facts rules.Cluster, d rules.Decision) time.Duration {
	const looksInAuto, looksOtherwise = 5, 2
	wait := s.policy.Window / looksOtherwise
	if s.policy.Auto {
		wait = s.policy.Window / looksInAuto
	}
	switch a := d.State.Action; {
	case d.Started || d.Reverting || s.changing || s.correcting || s.awaitsPod():
		return stepInterval
	case facts.Pods.Pending != "" || a != nil && a.Phase != rules.Verifying:
		return min(wait, waitInterval)
	case a != nil:
		return min(wait, max(a.Deadline.Sub(s.now), stepInterval))
	}
	return wait
}
