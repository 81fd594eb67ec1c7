// SPDX-License-Identifier: Apache-2.0

package upgradecheck

import (
	"context"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rehearsal"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// maxMessage is the length of status.rehearsal.message.
const maxMessage = 1024

// Reconciler runs one rehearsal at a time for each cluster.
type Reconciler struct {
	Tasks    taskpod.Runner
	Platform resources.Platform
	Clock    clock.PassiveClock
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	b := ctrl.NewControllerManagedBy(mgr).Named("upgradecheck").For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged()))
	return leader.Complete(mgr, b, controller.Options{ReconciliationTimeout: kube.ReconcileTimeout}, r)
}

// Reconcile takes one step for one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	c, now := &mysqlv1.MySQLCluster{}, r.Clock.Now()
	if err := r.Tasks.Client.Get(ctx, request.NamespacedName, c); err != nil || c.DeletionTimestamp != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if wait := clusterstate.HAQuietTime(c, now); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	next, err := r.step(ctx, c, now)
	if err != nil || next == nil {
		return ctrl.Result{}, err
	}
	updated := c.DeepCopy()
	updated.Status.Rehearsal = next.DeepCopy()
	updated.Status.Rehearsal.Message = kube.Truncate(next.Message, maxMessage)
	switch err := kube.StoreStatus(ctx, r.Tasks.Client, naming.OwnerRehearsal, c, updated); {
	case apierrors.IsConflict(err):
	case err != nil:
		return ctrl.Result{}, err
	case !next.Active(): // this also releases the volume of the copy
		return ctrl.Result{}, r.Tasks.DeleteJobs(ctx, c, "", task.KindRehearsal)
	}
	return ctrl.Result{RequeueAfter: taskpod.PollInterval}, nil
}

// step returns the next status, which is nil if the cluster has never had a rehearsal.
func (r *Reconciler) step(ctx context.Context, c *mysqlv1.MySQLCluster, now time.Time) (*mysqlv1.RehearsalStatus, error) {
	if answer := rehearsal.Answer(c, now); answer != nil {
		return answer, nil
	}
	if !c.Status.Rehearsal.Active() {
		return c.Status.Rehearsal, nil
	}
	s := *c.Status.Rehearsal
	plan, whyStop := rehearsal.Continue(c, now)
	if whyStop != "" {
		return rehearsal.Failed(s, "it was stopped, because "+whyStop, now), nil
	}
	attempt := taskpod.AttemptOf(c, task.KindRehearsal, 0, string(c.UID), s.Request, s.Basis, strconv.FormatInt(s.StartTime.Unix(), 10))
	attempt.Stored = s.Phase == mysqlv1.RehearsalRunning
	waits := false
	attempt.Build = func() (backuppod.Pod, error) {
		if why := rehearsal.WhyWait(c); why != "" {
			waits = true
			return backuppod.Pod{}, taskpod.NotStarted(taskpod.Observation{Waiting: why})
		}
		return r.pod(c, plan)
	}
	o, err := r.Tasks.Run(ctx, attempt, now)
	if !waits {
		s.Phase = mysqlv1.RehearsalRunning
	}
	return observed(s, o, now), err
}

func (r *Reconciler) pod(c *mysqlv1.MySQLCluster, plan rehearsal.Plan) (backuppod.Pod, error) {
	pod, err := backuppod.ForCluster(resources.Input{Cluster: c, Platform: r.Platform}, "", task.KindRehearsal)
	work := &task.Rehearsal{Before: task.ServerSettings(plan.Before), After: task.ServerSettings(plan.After)}
	for _, replica := range c.Status.ReadReplicas {
		work.ReadReplicas = append(work.ReadReplicas, backuppod.Instance(c, replica.Name))
	}
	pod.Task.Rehearsal, pod.Deadline = work, rehearsal.Timeout
	pod.UpgradeImage = resources.Input{Cluster: plan.Target, Platform: r.Platform}.Image()
	return pod, err
}
