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
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/metrics"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/resources"
)

// Reconciler brings MySQL clusters to what their specs ask for.
type Reconciler struct {
	// Client reads from the cache.
	Client *kube.Client
	// Uncached reads from the API server: for compare-and-swap, and for what the cache does not select.
	Uncached  client.Reader
	Instances Instances
	Platform  resources.Platform
	// Monitoring tells whether the API has PodMonitors now, and Alerting whether it has PrometheusRules.
	Monitoring, Alerting func() bool
	Events               *events.Recorder
	Metrics              *metrics.Operator
	Clock                clock.PassiveClock
	// Plan decides; it is planner.Plan but in tests.
	Plan func(planner.View) planner.Decision
	// Retries spaces the passes of a cluster for which something fails while something else waits. It is not the queue's own limiter,
	// which forgets a failure as soon as a pass returns no error.
	Retries workqueue.TypedRateLimiter[ctrl.Request]

	credentials credentials
	haCache     haCache
	firstSeen   firstSeen
}

// step is one step of a reconcile. Its name is the phase in the logs.
type step struct {
	name string
	run  func(context.Context, *scope) kube.Outcome
}

// children are the steps that write the cluster's objects, in the order in which a new cluster needs them: pods wait
// for Secrets and settings that do not exist, and have no names without the headless Service.
func (r *Reconciler) children() []step {
	return []step{
		{"certificates", r.reconcileCertificates},
		{"secrets", r.reconcileSecrets},
		{"config", r.reconcileConfig},
		{"services", r.reconcileServices},
		{"policies", r.reconcilePolicies},
		{"storage", r.reconcileStorage},
		{"statefulset", r.reconcileStatefulSet},
		{"monitoring", r.reconcileMonitoring},
	}
}

// topology are the steps that decide and act. They run even if a child failed.
func (r *Reconciler) topology() []step {
	return []step{
		{"traffic", r.reconcileTraffic},
		{"labels", r.reconcileLabels},
		{"pods", r.reconcilePods},
		{"request", r.clearAnsweredRequest},
		{"versions", r.pruneManagedFields},
	}
}

// Reconcile brings one cluster nearer to its spec.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	started := r.Clock.Now()
	ctx, requests := kube.WithRequests(ctx)
	s, err := r.load(ctx, request)
	if err != nil {
		return kube.Retry(err).Result()
	}
	if s == nil {
		return ctrl.Result{}, nil
	}
	out := r.run(ctx, s)
	out = out.Merge(r.report(ctx, s))
	r.Metrics.Reconciled(metrics.Reconcile{
		Outcome:  out.Name(),
		Duration: r.Clock.Since(started),
		Reads:    requests.Reads(),
		Writes:   requests.Writes(),
	})
	return r.requeue(ctx, request, out)
}

// run does everything between load and report.
func (r *Reconciler) run(ctx context.Context, s *scope) kube.Outcome {
	if err := r.observe(ctx, s); err != nil {
		return kube.Retry(err)
	}
	s.found.observed = true
	if s.cluster.DeletionTimestamp != nil {
		return r.finalize(inPhase(ctx, "delete"), s)
	}
	out := kube.Done()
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

// sequence returns what is done in which order. A new cluster needs its objects first. In one that serves clients they can wait,
// while a lost instance keeps commits waiting.
func (r *Reconciler) sequence(s *scope) []step {
	if s.ha().Bootstrapped {
		return []step{{"authority", r.loadCA}, {"instances", r.reconcileHA}, {"objects", r.writeChildren}}
	}
	return []step{{"objects", r.writeChildren}, {"instances", r.reconcileHA}}
}

// steer hears the instances, decides and acts.
func (r *Reconciler) reconcileHA(ctx context.Context, s *scope) kube.Outcome {
	if err := r.connect(s); err != nil {
		return kube.Retry(err)
	}
	if s.connecting() {
		s.found.connecting = true
		return kube.Wait(kube.SoonInterval, mysqlv1.ReasonPrimaryUnreachable)
	}
	out := r.planAndApply(ctx, s)
	if !s.paused && s.onFastPath() {
		s.found.fastPath = true
		return out.Merge(kube.Wait(fastPathWindow, mysqlv1.Reason(s.found.decision.Reason)))
	}
	return out
}

// maxPersistsPerPass bounds the states that one pass stores, so that decisions which go round in circles leave time for others.
const maxPersistsPerPass = 5

// pursue decides and acts until nothing more is to be stored. The orders that follow from a stored state are sent at
// once: clients wait for them when a primary is lost.
func (r *Reconciler) planAndApply(ctx context.Context, s *scope) kube.Outcome {
	out := kube.Done()
	for range maxPersistsPerPass {
		before := s.ha().Revision
		if err := r.decide(inPhase(ctx, "plan"), s); err != nil {
			return out.Merge(kube.Retry(err))
		}
		if s.paused {
			return out
		}
		acted, stored := r.act(inPhase(ctx, "act"), s), s.ha().Revision != before
		if stored || s.changesPrimary() {
			// A Service that cannot be written must not keep the orders from whom they are for.
			out = out.Merge(r.runSteps(ctx, s, []step{{"traffic", r.reconcileTraffic}}))
		}
		if !stored {
			return out.Merge(acted)
		}
	}
	return out.Merge(kube.Wait(kube.SoonInterval, mysqlv1.Reason(s.found.decision.Reason)))
}

// decide plans. A decision that leads to the first data is made a second time, from volume claims that no cache can be
// behind with.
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
	s.found.decision, s.found.planned = decision, true
	return nil
}

// writeChildren writes the objects, or only reads what the steps after it need of them.
func (r *Reconciler) writeChildren(ctx context.Context, s *scope) kube.Outcome {
	if !s.mayChange() {
		return r.loadCA(ctx, s).Merge(r.renewCertificates(ctx, s))
	}
	if s.ha().Bootstrapped {
		began := r.Clock.Now()
		ctx = kube.WritesBeginWhile(ctx, func() bool { return r.Clock.Since(began) < childWriteWindow })
	}
	return r.runSteps(ctx, s, r.children())
}

// childWriteWindow is for how long a pass begins to write the objects of a living cluster. Behind a webhook that hangs each write takes ten seconds:
// a primary that dies meanwhile waited for all of them. None is cut short, or a certificate would never be renewed there.
const childWriteWindow = 5 * time.Second

// mayChange tells whether the objects of the cluster may be written. A spec that cannot be carried out leaves them
// as they are, but the cluster is looked after.
func (s *scope) mayChange() bool { return !s.paused && s.invalid == nil }

// runSteps runs all steps, also those after one that failed, and remembers the failures for the report.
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
