// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/certificates"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/endpoints"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/inspect"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/retained"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/settle"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// Reconciler reconciles MySQLCluster objects.
type Reconciler struct {
	// Client reads from the cache.
	Client *kube.Client
	// Uncached reads from the API server, for compare-and-swap and for objects that the cache does not select.
	Uncached  client.Reader
	Instances Instances
	Platform  resources.Platform
	// Monitoring reports whether the PodMonitor API is installed, and Alerting whether the PrometheusRule API is.
	Monitoring, Alerting func() bool
	Events               *events.Recorder
	Metrics              *metrics.Operator
	Clock                clock.PassiveClock
	// Plan is planner.Plan, except in tests.
	Plan func(planner.View) planner.Decision
	// Retries provides the backoff for a reconcile that both failed and has a requeue due. The work queue's own limiter
	// cannot be used, because it resets as soon as a reconcile returns no error.
	Retries workqueue.TypedRateLimiter[ctrl.Request]
	// Switchovers delays automatic switchovers until kube-proxy is idle.
	Switchovers *settle.Timer

	credentials credentials
	haCache     haCache
	firstSeen   firstSeen
	endpoints   endpoints.Checker
	drift       recordedDrift
	preflights  inspect.Cache
	triage      triage
	rightOfWay  rightOfWay
	userSecrets certificates.UserSecrets
}

// step is one step of a reconcile. Its name is the phase in the logs.
type step struct {
	name string
	run  func(context.Context, *scope) kube.Outcome
}

// children returns the steps that write the cluster's child objects, in the order that a new cluster needs: pods cannot
// start without their Secrets, and have no DNS names without the headless Service.
func (r *Reconciler) children() []step {
	return []step{
		{"revision", r.selectRevision},
		{"certificates", r.reconcileCertificates},
		{"secrets", r.reconcileSecrets},
		{"services", r.reconcileServices},
		{"policies", r.reconcilePolicies},
		{"storage", r.reconcileStorage},
		{"refusals", r.findRefusedPods},
		{"statefulset", r.reconcileStatefulSet},
		{"monitoring", r.reconcileMonitoring},
		{"metadata", r.reconcileMetadata},
	}
}

// topology returns the steps that follow the HA decision. They run even if a child object could not be written.
func (r *Reconciler) topology() []step {
	return []step{
		{"traffic", r.reconcileTraffic},
		{"labels", r.reconcileLabels},
		{"consumers", routeConsumers(r)},
		{"volumes", r.reconcilePVCMetadata},
		{"scaling", r.reconcileScaling},
		{"upgrade", r.reconcileVersions},
		{"pods", r.reconcilePods},
		{"drift", r.reportDrift},
		{"request", r.clearAnsweredRequest},
		{"versions", r.pruneManagedFields},
	}
}

// Reconcile reconciles one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	started := r.Clock.Now()
	ctx, requests := kube.WithRequests(ctx)
	r.triage.begin(request.NamespacedName)
	if r.triage.priority(request.NamespacedName) >= priorityUrgent {
		ctx = kube.Urgent(ctx)
	}
	defer r.routePostponed(request.NamespacedName)
	s, err := r.load(ctx, request)
	if err != nil {
		return kube.Retry(err).Result()
	}
	if s == nil {
		return ctrl.Result{}, nil
	}
	out := r.run(ctx, s)
	out = out.Merge(r.report(ctx, s))
	r.exportFailure(s, out)
	r.triage.record(s, out)
	r.Metrics.Reconciled(metrics.Reconcile{
		Outcome:  out.Name(),
		Duration: r.Clock.Since(started),
		Reads:    requests.Reads(),
		Writes:   requests.Writes(),
	})
	return r.requeue(ctx, request, out)
}

// run performs all steps between load and report.
func (r *Reconciler) run(ctx context.Context, s *scope) kube.Outcome {
	if err := r.observe(ctx, s); err != nil {
		return kube.Retry(err)
	}
	s.found.observed = true
	out := kube.Done()
	if s.cluster.DeletionTimestamp != nil {
		var done bool
		if out, done = r.reconcileDeletion(inPhase(ctx, "delete"), s); done {
			return out
		}
	}
	if s.awaitsCheck() {
		s.found.decision, s.found.planned = importing(s.cluster), true
		return out
	}
	for _, step := range r.sequence(s) {
		if out = out.Merge(step.run(ctx, s)); s.found.fastPath {
			return out
		}
	}
	if s.invalid != nil {
		out = out.Merge(kube.Stop(s.invalid, mysqlv1.ReasonInvalidSpec))
	}
	if s.paused || s.found.connecting {
		return out
	}
	return out.Merge(r.runSteps(ctx, s, r.topology()))
}

// sequence returns the main steps in order. A new cluster needs its child objects first. In a bootstrapped cluster HA
// comes first, because a failed instance blocks commits.
func (r *Reconciler) sequence(s *scope) []step {
	if s.ha().Bootstrapped {
		return []step{{"authority", r.loadCA}, {"instances", r.reconcileHA}, {"objects", r.writeChildren}}
	}
	return []step{{"objects", r.writeChildren}, {"instances", r.reconcileHA}}
}

// reconcileHA reads the state of the instances, runs the planner and executes its decision.
func (r *Reconciler) reconcileHA(ctx context.Context, s *scope) kube.Outcome {
	if err := r.connect(s); err != nil {
		return kube.Retry(err)
	}
	if s.connecting() {
		s.found.connecting = true
		return kube.Wait(checkInterval, mysqlv1.ReasonPrimaryUnreachable) // each result triggers a reconcile
	}
	if out, held := r.holdForRestore(ctx, s); held {
		return out
	}
	if out, held := r.holdForHibernation(ctx, s); held {
		return out
	}
	out := r.planAndApply(ctx, s)
	if !s.paused && s.onFastPath() {
		s.found.fastPath = true
		return out.Merge(kube.Wait(fastPathWindow, mysqlv1.Reason(s.found.decision.Reason)))
	}
	return out
}

// maxPersistsPerPass limits the HA states that one reconcile stores, so that a planner loop cannot monopolize a worker.
const maxPersistsPerPass = 5

// planAndApply plans and acts until there is no new state to store. The orders that follow from a stored state are sent
// in the same reconcile, because clients are waiting for them during a failover.
func (r *Reconciler) planAndApply(ctx context.Context, s *scope) kube.Outcome {
	out := kube.Done()
	for range maxPersistsPerPass {
		before := s.ha().Revision
		if err := r.decide(inPhase(ctx, "plan"), s); err != nil {
			return out.Merge(kube.Retry(err))
		}
		if !s.mayAct() {
			return out
		}
		if delay := r.Switchovers.Delay(s.state(), s.view, s.found.decision); delay > 0 {
			s.found.fastPath = true
			return out.Merge(kube.Wait(delay, mysqlv1.Reason(s.found.decision.Reason)))
		}
		acted, stored := r.act(inPhase(ctx, "act"), s), s.ha().Revision != before
		if stored || s.changesPrimary() {
			// A failure to write the Service must not stop the orders from being sent.
			out = out.Merge(r.runSteps(ctx, s, []step{{"traffic", r.reconcileTraffic}}))
		}
		if !stored {
			return out.Merge(acted)
		}
	}
	return out.Merge(kube.Wait(kube.SoonInterval, mysqlv1.Reason(s.found.decision.Reason)))
}

// decide runs the planner. A decision to initialize a data directory is made again with PVCs read from the API server,
// because the cache may be stale.
func (r *Reconciler) decide(ctx context.Context, s *scope) error {
	s.view = buildView(s)
	decision := r.Plan(s.view)
	if initializesData(s, decision) && !s.paused {
		if err := r.refreshPVCs(ctx, s); err != nil {
			return err
		}
		s.view = buildView(s)
		decision = r.Plan(s.view)
	}
	s.found.decision, s.found.planned = retained.Hold(s.state(), awaitRestoredData(s.cluster, decision)), true
	return nil
}

// writeChildren writes the child objects. If they must not change, it only loads the CA and renews certificates.
func (r *Reconciler) writeChildren(ctx context.Context, s *scope) kube.Outcome {
	if s.found.connecting && r.triage.get(client.ObjectKeyFromObject(s.cluster)).isNew() {
		return kube.Done() // connect to the other clusters first
	}
	if !s.mayChange() {
		return r.loadCA(ctx, s).Merge(certificates.Renew(ctx, r.certificateInput(s), &s.certificates))
	}
	if s.ha().Bootstrapped {
		return r.updateChildren(ctx, s)
	}
	return r.runSteps(ctx, s, r.children())
}

// childWriteWindow limits how long one reconcile keeps starting writes to the child objects of a bootstrapped cluster.
// Behind a hanging admission webhook each write takes ten seconds, and a failover would wait for all of them. A write
// in progress is not canceled; otherwise certificates could never be renewed behind such a webhook.
const childWriteWindow = 5 * time.Second

// mayChange reports whether the child objects may be written. With an invalid spec they are left unchanged, but HA is
// still reconciled.
func (s *scope) mayChange() bool { return !s.paused && s.invalid == nil }

// runSteps runs all steps, even after one fails, and records the failures for the status.
func (r *Reconciler) runSteps(ctx context.Context, s *scope, steps []step) kube.Outcome {
	out := kube.Done()
	for _, step := range steps {
		o := step.run(inPhase(ctx, step.name), s)
		if o.Err() != nil && !errors.Is(o.Err(), context.Canceled) {
			s.found.failed = append(s.found.failed, fmt.Sprintf("%s: %v", step.name, o.Err()))
		}
		out = out.Merge(o)
	}
	return out
}

func inPhase(ctx context.Context, name string) context.Context {
	return logr.NewContext(ctx, logr.FromContextOrDiscard(ctx).WithValues(naming.LogPhase, name))
}
