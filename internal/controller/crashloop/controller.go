// SPDX-License-Identifier: Apache-2.0

package crashloop

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis/collect"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

const (
	concurrency = 2
	// observeInterval applies while an instance is not healthy. An exit of mysqld changes no Kubernetes object.
	observeInterval = 10 * time.Second
)

// Snapshots provides what the instance managers have reported.
type Snapshots interface {
	Get(key instances.Key) (instances.Observation, bool)
}

// Reconciler writes diagnosis reports.
type Reconciler struct {
	taskpod.Runner

	Collector collect.Collector
	Instances Snapshots
	Platform  resources.Platform
	Events    *events.Recorder
	Clock     clock.PassiveClock

	// histories maps the key of a cluster to its history.
	histories sync.Map
}

// history holds the crashes of a cluster's instances, by name.
type history struct {
	cluster types.UID
	loops   map[string]diagnosis.Loop
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	instancesChanged := predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(*mysqlv1.MySQLCluster)
		after, also := e.ObjectNew.(*mysqlv1.MySQLCluster)
		return ok && also && !equality.Semantic.DeepEqual(before.Status.Instances, after.Status.Instances)
	}}
	b := ctrl.NewControllerManagedBy(mgr).Named("crashloop").
		For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(predicate.Or[client.Object](kube.ClusterChanged(), instancesChanged))).
		Watches(&corev1.Pod{}, kube.ToCluster(), builder.WithPredicates(kube.Changed()))
	leader.Of(mgr).OnChange(r.histories.Clear) // another leader may have written reports
	return leader.Complete(mgr, b, controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}, r)
}

// Reconcile observes the instances of one cluster, and writes or delivers a report if one is due.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster := &mysqlv1.MySQLCluster{}
	err := r.Client.Get(ctx, request.NamespacedName, cluster)
	if client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, fmt.Errorf("get MySQLCluster: %w", err)
	}
	if err != nil || cluster.DeletionTimestamp != nil || cluster.Annotations[naming.AnnotationPaused] == "true" {
		r.histories.Delete(request.NamespacedName)
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	return r.run(ctx, cluster).Result()
}

func (r *Reconciler) run(ctx context.Context, cluster *mysqlv1.MySQLCluster) kube.Outcome {
	s, err := r.load(ctx, cluster)
	if err != nil {
		return kube.Retry(err)
	}
	loops, healthy, err := r.observe(ctx, cluster, s.Reported)
	if err != nil {
		return kube.Retry(err)
	}
	s.Reported = slices.DeleteFunc(s.Reported, func(name string) bool { return !loops[name].IsOpen() })
	if due := s.dueInstances(r.Clock.Now(), loops); len(due) > 0 {
		if err := r.write(ctx, s, due, loops); err != nil {
			return kube.Retry(err)
		}
	}
	if err := r.save(ctx, s); err != nil {
		return kube.Retry(err)
	}
	switch {
	case s.Pending != nil:
		return r.deliver(ctx, s)
	case !healthy:
		return kube.Wait(observeInterval, mysqlv1.ReasonContainerFailing)
	}
	return kube.Done()
}

// observe updates the history of a cluster, and reports whether there is no reason to observe it again.
func (r *Reconciler) observe(ctx context.Context, cluster *mysqlv1.MySQLCluster, reported []string) (map[string]diagnosis.Loop, bool, error) {
	var list corev1.PodList
	if err := r.Client.List(ctx, &list, client.InNamespace(cluster.Namespace), client.MatchingLabels(resources.Selector(cluster))); err != nil {
		return nil, false, fmt.Errorf("list pods: %w", err)
	}
	now, healthy := r.Clock.Now(), true
	loops := r.loopsOf(cluster, reported)
	pods := map[string]*corev1.Pod{}
	for i := range list.Items {
		if pod := &list.Items[i]; pod.DeletionTimestamp == nil && isInstance(pod) {
			pods[pod.Name], healthy = pod, healthy && diagnosis.IsReady(pod)
		}
	}
	names := slices.Concat(slices.Collect(maps.Keys(pods)), slices.Collect(maps.Keys(loops)))
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		loops[name] = loops[name].Observe(now, pods[name], r.server(cluster, name))
		healthy = healthy && !loops[name].IsOpen()
	}
	return loops, healthy, nil
}

func isInstance(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == naming.ContainerMySQL })
}

// loopsOf returns the history of a cluster. A new history continues the incidents that have been reported.
func (r *Reconciler) loopsOf(cluster *mysqlv1.MySQLCluster, reported []string) map[string]diagnosis.Loop {
	key := client.ObjectKeyFromObject(cluster)
	known, _ := r.histories.Load(key)
	h, _ := known.(history)
	if h.cluster != cluster.UID {
		h = history{cluster: cluster.UID, loops: map[string]diagnosis.Loop{}}
		for _, name := range reported {
			h.loops[name] = diagnosis.Reported(r.Clock.Now())
		}
		r.histories.Store(key, h)
	}
	return h.loops
}

func (r *Reconciler) server(cluster *mysqlv1.MySQLCluster, instance string) diagnosis.Server {
	o, _ := r.Instances.Get(instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: instance})
	if !o.Connected {
		return diagnosis.Server{}
	}
	s := o.Snapshot
	return diagnosis.Server{Manager: s.GetManagerId(), Exits: s.GetMysqldExits(), Down: s.GetState() == wire.State_STATE_DOWN}
}
